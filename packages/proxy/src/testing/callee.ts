import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type RequestListener,
  type RequestOptions,
} from 'node:http';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { silentMetrics } from '@lictor/base';
import { systemRandom } from '@lictor/base/system';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { compileChain, intentionsOfEntry, parseConfigEntry } from '@lictor/mesh/internal';
import type { InboundSnapshot, Intention, ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol/internal';
import { onTestFinished } from 'vitest';
import type { AccessRecord } from '../observe/access-log.ts';
import type { ProxyOptions } from '../options.ts';
import { ServiceProxy } from '../service-proxy.ts';
import { Harness, publicListener } from './harness.ts';
import { rawClient, type RawOptions } from './raw-client.ts';

export interface Answer {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export type CallOptions = RequestOptions & { readonly body?: string; readonly from?: string };

export interface ApiPlan {
  readonly protocol?: string;
  readonly config?: UpstreamSnapshot['Config'];
  readonly destination?: object;
}

const OPEN_HTTP: InboundSnapshot = {
  Protocol: 'http',
  Config: {},
  IsPermissive: false,
  Intentions: [],
  DefaultAllow: true,
  JwtProviders: [],
  ServiceDefaults: null,
};

/** The HTTP service `api` with its sidecar, whose snapshots and clock the test controls. It ends with the test. */
export class Callee {
  readonly clock = new FakeClock(Date.now() + 10_000);
  readonly log = new MemoryLogger('proxy');
  /** The requests that have reached the application. */
  readonly seen: IncomingMessage[] = [];
  readonly accessRecords: AccessRecord[] = [];
  readonly harness: Harness;
  readonly runtime: ServiceProxy;
  readonly server = createServer((incoming, response) => {
    this.seen.push(incoming);
    this.respond(incoming, response);
  });
  respond: RequestListener = (incoming, response) => void incoming.pipe(response);
  onConnection = (socket: Socket): unknown => this.server.emit('connection', socket);
  readonly #ready = Promise.withResolvers<void>();
  #snapshot: ProxySnapshot;

  static async start(inbound: Partial<InboundSnapshot> = {}, options: Partial<ProxyOptions> = {}): Promise<Callee> {
    const harness = await Harness.create();
    const { root, trustDomain } = harness.authority;
    const callee = new Callee(harness, options, {
      Service: 'api',
      Datacenter: 'dc1',
      Locality: null,
      Registration: null,
      Roots: { ActiveRootID: root.ID, TrustDomain: trustDomain, Roots: [root] },
      Leaf: await harness.authority.issue({ service: 'api' }),
      Inbound: OPEN_HTTP,
      Mesh: null,
      ProxyDefaults: null,
      Upstreams: {},
    });
    onTestFinished(() => {
      callee.runtime.close();
      return harness.close();
    });
    callee.moveApplication(await harness.application((socket) => void callee.onConnection(socket)));
    callee.set(inbound);
    await callee.#ready.promise;
    return callee;
  }

  private constructor(harness: Harness, options: Partial<ProxyOptions>, snapshot: ProxySnapshot) {
    this.harness = harness;
    this.#snapshot = snapshot;
    this.runtime = new ServiceProxy(
      'api',
      { source: { kind: 'agent', proxyId: 'api-sidecar-proxy' }, ...options },
      {
        controlPlane: harness.mesh.controlPlane(),
        clock: this.clock,
        random: systemRandom,
        logger: this.log,
        metrics: silentMetrics,
        accessLog: (record) => void this.accessRecords.push(record),
      },
      { onReady: this.#ready.resolve, onFatal: this.#ready.reject },
    );
  }

  get port(): number {
    return this.runtime.inboundListeners.port ?? 0;
  }

  moveApplication(port: number): void {
    this.runtime.apply({ service: 'api', upstreams: [], publicListener: publicListener(port) });
  }

  set(inbound: Partial<InboundSnapshot>): void {
    this.update({ Inbound: { ...this.#snapshot.Inbound, ...inbound } });
  }

  setMesh(fields: object): void {
    this.update({ Mesh: parseConfigEntry({ Kind: 'mesh', ...fields }) });
  }

  update(change: Partial<ProxySnapshot>): void {
    this.#snapshot = { ...this.#snapshot, ...change };
    this.runtime.update(this.#snapshot);
  }

  async connect(service = 'web', options: RawOptions = {}): Promise<TLSSocket> {
    const socket = await rawClient(this.port, await this.harness.authority.issue({ service }), options);
    return socket.on('error', () => undefined);
  }

  /** Sends a request on a connection of its own, by default as `web`. */
  async call(path: string, options: CallOptions = {}): Promise<Answer> {
    return send(await this.connect(options.from, { ALPNProtocols: ['http/1.1'] }), path, options);
  }

  /** Sends a request, and resolves when the head of its response has arrived. */
  async open(path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return begin(await this.connect(options.from), path, options);
  }
}

export async function send(socket: Socket, path: string, options: CallOptions = {}): Promise<Answer> {
  const response = await begin(socket, path, options);
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

function begin(socket: Socket, path: string, { body, ...options }: CallOptions): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request({ ...options, path, createConnection: () => socket }, resolve)
      .on('error', reject)
      .end(body);
  });
}

/** Sends a HEAD request and leaves the connection open. Returns the head of the response. */
export async function probe(socket: Socket, path = '/'): Promise<string> {
  socket.write(`HEAD ${path} HTTP/1.1\r\nhost: api\r\n\r\n`);
  return String(await once(socket, 'data'));
}

/** The intention from `web` to `api`. */
export function fromWeb(source: object, entry: object = {}): Intention[] {
  return intentionsOfEntry(parseConfigEntry({ Kind: 'service-intentions', Name: 'api', Sources: [{ Name: 'web', ...source }], ...entry }));
}

export function denyWeb(HTTP: object): Intention[] {
  return fromWeb({ Permissions: [{ Action: 'deny', HTTP }] });
}

export function apiUpstreamOf({ protocol = 'http', config = {}, destination }: ApiPlan, callee: Callee): UpstreamSnapshot {
  const entries = [
    { Kind: 'service-defaults', Protocol: protocol },
    ...(destination === undefined ? [] : [{ Kind: 'service-router', Routes: [{ Destination: destination }] }]),
  ].map((entry) => parseConfigEntry({ Name: 'api', ...entry }));
  const { trustDomain } = callee.harness.authority;
  const Chain = compileChain({
    service: 'api',
    datacenter: 'dc1',
    trustDomain,
    lookUp: (kind) => entries.find(({ Kind }) => Kind === kind),
  });
  const endpoint = { ID: 'api', Host: '127.0.0.1', Port: callee.port, Service: 'api', Datacenter: 'dc1', Weight: 1 };
  return { Chain, Endpoints: { 'api.default.default.dc1': [endpoint] }, Config: config, Mirror: '', Error: '' };
}

/** Connects to a port on loopback until the test ends. */
export async function dialForTest(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket;
}
