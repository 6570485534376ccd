import { once } from 'node:events';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import type { CaRoots, IssuedCert } from '@lictor/protocol';
import { freePorts } from '@lictor/protocol/testing';
import { envoyArguments, findEnvoy, until } from '@lictor/test-kit';
import { loadHttp, requestBytes } from '../load/http-load.ts';
import { loadHttp2 } from '../load/http2-load.ts';
import { compareRates, measureRate, type Rate, type RateOptions } from '../load/rate.ts';
import type { Row } from '../row.ts';
import { BASELINE, type DevAgent, type Target } from '../targets/target.ts';
import { withAgent } from './agent.ts';
import { shareMeasurement } from './shared-measurement.ts';

const REQUEST = requestBytes('GET', '/items/42?view=full');
const BODY = 'x'.repeat(256);
const RESPONSE = Buffer.from(`HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ncontent-length: ${BODY.length}\r\n\r\n${BODY}`);

/** An HTTP version that the client, the sidecars and the application all speak. */
interface HttpVersion {
  readonly name: string;
  /** The `Protocol` of the service. */
  readonly protocol: string;
  readonly send: typeof loadHttp;
  readonly createApplication: () => Server;
}

const HTTP1: HttpVersion = {
  name: 'HTTP',
  protocol: 'http',
  send: loadHttp,
  // The application answers every chunk without parsing it, so that it takes little processor time from the sidecars.
  createApplication: () =>
    createServer({ noDelay: true }, (socket) => socket.on('error', () => undefined).on('data', () => socket.write(RESPONSE))),
};

const HTTP2: HttpVersion = {
  name: 'HTTP/2',
  protocol: 'http2',
  send: loadHttp2,
  createApplication: () =>
    createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
      stream.on('error', () => undefined).respond({ 'content-type': 'text/plain' });
      stream.end(BODY);
    }),
};

interface Measured extends Rate {
  readonly p99Ms: number;
}

/** Measurements of HTTP through two sidecars. Consul's built-in proxy does not parse HTTP, so its figures are for relaying bytes. */
export const proxyHttpRows: readonly Row[] = [
  {
    name: 'L7: HTTP through two sidecars, 32 connections',
    unit: 'req/s',
    better: 'more',
    goal: { ratio: 0.7 },
    measure: (target) => withApplication(target, HTTP1, async (agent, port) => measureRate(await startSidecars(agent, port, HTTP1))),
  },
  ...envoyRows(),
  ...(BASELINE === undefined ? [] : [baselineRow(BASELINE, HTTP1), baselineRow(BASELINE, HTTP2)]),
];

/** A row with the rate as a percentage of another build's. The goal allows for the few percent by which two runs of one build differ. */
function baselineRow(baseline: Target, version: HttpVersion): Row {
  return {
    name: `L7 against the baseline: ${version.name} through two sidecars`,
    unit: '%',
    better: 'more',
    goal: { atLeast: 95 },
    only: 'lictor',
    measure: (target) =>
      withApplication(target, version, (agent, port) =>
        withAgent(baseline, async (other) => {
          const [own, former] = await compareRates(await startSidecars(agent, port, version), await startSidecars(other, port, version));
          return (own.perSecond / former.perSecond) * 100;
        }),
      ),
  };
}

/** The rows that compare the built-in proxy with Envoy. There are none until scripts/fetch-envoy.sh has been run. */
function envoyRows(): Row[] {
  const program = findEnvoy();
  if (program === undefined) return [];
  const read = shareMeasurement((target) =>
    withApplication(target, HTTP1, (own, port) =>
      withAgent(target, async (other) => compare(await startSidecars(own, port, HTTP1), await startEnvoys(program, other, port))),
    ),
  );
  const rate = { only: 'lictor', unit: 'req/s', better: 'more', goal: { ratio: 1 } } as const;
  const time = { ...rate, unit: 'ms', better: 'less' } as const;
  const name = 'L7 beside Envoy';
  return [
    { ...rate, name: `${name}: two built-in sidecars`, measure: read(([own]) => own) },
    { ...rate, name: `${name}: two Envoys`, measure: read(([, envoy]) => envoy) },
    {
      ...rate,
      name: `${name}: rate against Envoy's`,
      unit: '%',
      goal: { atLeast: 70 },
      measure: read(([own, envoy]) => (own.perSecond / envoy.perSecond) * 100),
    },
    { ...time, name: `${name}: p99 of two built-in sidecars`, measure: read(([own]) => own.p99Ms) },
    {
      ...time,
      name: `${name}: p99 against Envoy's`,
      unit: '%',
      goal: { atMost: 150 },
      measure: read(([own, envoy]) => (own.p99Ms / envoy.p99Ms) * 100),
    },
  ];
}

async function compare(own: RateOptions, envoy: RateOptions): Promise<readonly [Measured, Measured]> {
  const latencies: [number[], number[]] = [[], []];
  const rates = await compareRates({ ...own, latenciesMs: latencies[0] }, { ...envoy, latenciesMs: latencies[1] });
  const measured = (side: 0 | 1): Measured => {
    const sorted = Float64Array.from(latencies[side]).sort();
    return { ...rates[side], p99Ms: sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN };
  };
  return [measured(0), measured(1)];
}

async function withApplication<T>(
  target: Target,
  version: HttpVersion,
  measure: (agent: DevAgent, port: number) => Promise<T>,
): Promise<T> {
  const server = version.createApplication();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return withAgent(target, (agent) => measure(agent, (server.address() as AddressInfo).port)).finally(() => server.close());
}

async function startSidecars(agent: DevAgent, applicationPort: number, version: HttpVersion): Promise<RateOptions> {
  // The sidecars' ports are explicit, because two agents would otherwise both assign the first port of the sidecar range.
  const [port = 0, apiPort = 0, webPort = 0] = await freePorts(3);
  const Proxy = { Upstreams: [{ DestinationName: 'api', LocalBindPort: port }] };
  await agent.api('PUT', '/v1/config', { Kind: 'service-defaults', Name: 'api', Protocol: version.protocol });
  await agent.api('PUT', '/v1/agent/service/register', {
    Name: 'api',
    Port: applicationPort,
    Connect: { SidecarService: { Port: apiPort } },
  });
  await agent.api('PUT', '/v1/agent/service/register', { Name: 'web', Connect: { SidecarService: { Port: webPort, Proxy } } });
  for (const name of ['api', 'web']) agent.spawn('connect', 'proxy', '-sidecar-for', name, '-log-level', 'error');
  return loadThrough(agent, port, version);
}

async function startEnvoys(envoy: string, agent: DevAgent, applicationPort: number): Promise<RateOptions> {
  const [port = 0, publicPort = 0] = await freePorts(2);
  const read = async <T>(path: string): Promise<T> => (await (await agent.api('GET', `/v1/agent/connect/ca/${path}`)).json()) as T;
  const [api, web] = await Promise.all([read<IssuedCert>('leaf/api'), read<IssuedCert>('leaf/web')]);
  const rootPem = (await read<CaRoots>('roots')).Roots[0]?.RootCert ?? '';
  agent.spawnProgram(envoy, envoyArguments({ direction: 'inbound', port: publicPort, targetPort: applicationPort, leaf: api, rootPem }));
  agent.spawnProgram(envoy, envoyArguments({ direction: 'upstream', port, targetPort: publicPort, leaf: web, rootPem }));
  return loadThrough(agent, port, HTTP1);
}

async function loadThrough(agent: DevAgent, port: number, { send }: HttpVersion): Promise<RateOptions> {
  const load = { host: '127.0.0.1', port, connections: 32, request: () => REQUEST };
  const carriesRequests = (): Promise<boolean> =>
    send({ ...load, durationMs: 50 }).then(
      ({ completed, errors }) => completed > 0 && errors === 0,
      () => false,
    );
  await until(carriesRequests, 'the sidecars carry requests');
  return { ...load, send, warmUpMs: 4000, durationMs: 8000, processorMs: () => agent.othersProcessorMs() };
}
