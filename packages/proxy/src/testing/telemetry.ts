import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { seededRandom } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { ConfigEntry } from '@lictor/protocol/internal';
import {
  type AuthenticatedPeer,
  type BodySink,
  type Caller,
  DISCARD,
  type HttpHandler,
  type HttpRequest,
  RequestNotes,
} from '@lictor/traffic/internal';
import { onTestFinished } from 'vitest';
import type { AccessRecord } from '../observe/access-log.ts';
import { prometheusText } from '../observe/admin-endpoint.ts';
import type { Direction } from '../observe/observed-exchange.ts';
import type { Environment } from '../observe/otlp-settings.ts';
import { Telemetry } from '../observe/telemetry.ts';

/** The telemetry of the service `web` with the upstream `api`, together with the logs and records that it writes. */
export class TestTelemetry {
  readonly clock = new FakeClock();
  readonly logger = new MemoryLogger();
  readonly records: AccessRecord[] = [];
  readonly stdout: string[] = [];
  readonly stderr: string[] = [];
  readonly telemetry: Telemetry;

  constructor(environment: Environment = {}) {
    const { clock, logger } = this;
    const standardStreams = { stdout: (line: string) => this.stdout.push(line), stderr: (line: string) => this.stderr.push(line) };
    const accessLog = (record: AccessRecord): number => this.records.push(record);
    this.telemetry = new Telemetry({ clock, logger, random: seededRandom(1), standardStreams, accessLog }, { environment });
    this.configure({});
  }

  configure(Config: Record<string, unknown>, AccessLogs?: object): this {
    const ProxyDefaults = { Kind: 'proxy-defaults', Name: 'global', AccessLogs } as Partial<ConfigEntry> as ConfigEntry;
    this.telemetry.update({ Service: 'web', Datacenter: 'dc1', Inbound: { Config }, ProxyDefaults, Upstreams: {} });
    return this;
  }

  send(fields: Partial<HttpRequest> = {}, handler = answer(200), direction: Direction = 'upstream'): BodySink {
    const request: HttpRequest = {
      method: 'GET',
      target: '/',
      authority: 'api',
      headers: [],
      hasBody: false,
      upgrade: '',
      version: 'HTTP/1.1',
      caller: { host: '127.0.0.1', port: 5000, peer: undefined },
      notes: new RequestNotes(),
      ...fields,
    };
    return this.telemetry.layer(direction, 'api')(handler)(request, { ...DISCARD, head: () => undefined });
  }

  /** The values of the series of a metric that have all these labels. */
  async values(name: string, ...labels: readonly string[]): Promise<number[]> {
    const lines = (await text(prometheusText(this.telemetry.metrics(), systemClock))).split('\n');
    return lines
      .filter((line) => line.split(/[{ ]/, 1)[0] === name && labels.every((label) => line.includes(label)))
      .map((line) => Number(line.slice(line.lastIndexOf(' '))));
  }
}

export function answer(status: number, notes: Partial<RequestNotes> = {}): HttpHandler {
  return (request, response) => {
    Object.assign(
      request.notes,
      { cluster: 'api.default.dc1', service: 'api', datacenter: 'dc1', upstreamAddress: '192.0.2.1:21000' },
      notes,
    );
    response.head(status, ['server', 'api'], true);
    response.write(Buffer.from('hello'));
    response.end();
    return DISCARD;
  };
}

export function callerOf(service: string): Caller {
  return {
    host: '192.0.2.2',
    port: 4000,
    peer: { id: { kind: 'service', service }, uri: `spiffe://test/svc/${service}` } as AuthenticatedPeer,
  };
}

interface Export {
  readonly path: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: {
    readonly resourceSpans?: { resource: { attributes: unknown[] }; scopeSpans: { spans: Record<string, unknown>[] }[] }[];
    readonly resourceMetrics?: { scopeMetrics: { metrics: Record<string, unknown>[] }[] }[];
  };
}

/** An OTLP collector on loopback, which ends with the test. */
export class TestCollector {
  readonly exports: Export[] = [];
  url = '';
  /** The status with which the collector answers. With undefined it leaves requests unanswered. */
  status: number | undefined = 200;

  static async start(): Promise<TestCollector> {
    const collector = new TestCollector();
    const server = createServer((request, response) => {
      const take = (body: string): void => {
        collector.exports.push({ path: request.url, headers: request.headers, body: JSON.parse(body) });
        if (collector.status !== undefined) response.writeHead(collector.status).end('{}');
      };
      text(request).then(take, () => undefined);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    collector.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return collector;
  }

  get spans(): Record<string, unknown>[] {
    return this.exports.flatMap(({ body }) => body.resourceSpans?.[0]?.scopeSpans[0]?.spans ?? []);
  }

  get metrics(): Record<string, unknown>[] {
    return this.exports.flatMap(({ body }) => body.resourceMetrics?.[0]?.scopeMetrics[0]?.metrics ?? []);
  }
}
