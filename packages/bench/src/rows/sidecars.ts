import { median } from '@lictor/test-kit';
import { GRPC, HTTP1, HTTP2, type Protocol, TCP, verifyGrpc } from '../load/protocols.ts';
import type { Load } from '../load/sample.ts';
import { connectionLoad, echoLoad, streamLoad, TcpApplication } from '../load/tcp-load.ts';
import type { Row } from '../row.ts';
import type { Scope } from '../targets/scope.ts';
import { type Sidecars, startSidecars } from '../targets/sidecars.ts';
import type { Target } from '../targets/target.ts';
import { costRow } from './define.ts';

const CALLERS = 32;
const MEMORY_LOAD_MS = 2000;

const memory = { unit: 'MiB', better: 'less', peer: 'envoy' } as const;

/** Measurements of built-in sidecars against Envoys on loopback. */
export const sidecarRows: readonly Row[] = [
  requestRow('sidecars: HTTP/1.1', 1.3, HTTP1),
  requestRow('sidecars: HTTP/2', 1, HTTP2),
  requestRow('sidecars: gRPC', 1, GRPC),
  requestRow('sidecars: TCP, 32 echoing connections', 1, TCP),
  streamRow('sidecars: TCP, one stream', 1),
  streamRow('sidecars: TCP, eight streams', 8),
  { ...memory, name: 'sidecars: memory of two for TCP after load', goal: { atMost: 140 }, measure: tcpMemoryMib },
  { ...memory, name: 'sidecars: memory of three for HTTP after load', goal: { atMost: 240 }, measure: httpMemoryMib },
];

/** Measurements of built-in sidecars against those of Consul. */
export const builtInSidecarRows: readonly Row[] = [
  costRow(
    'proxy: first echo of two sidecars',
    'ms',
    { atMost: 1500 },
    async (target, scope) => (await startSidecars(target, scope, [TCP])).startMs,
  ),
  {
    name: 'proxy: new connections',
    unit: 'conn/s',
    better: 'more',
    goal: { ratio: 3 },
    start: async (target, scope) => {
      const sidecars = await startSidecars(target, scope, [TCP]);
      return connectionLoad(sidecars.port, { callers: 8, program: sidecars });
    },
  },
  {
    name: 'proxy: echo p50',
    unit: 'us',
    better: 'less',
    goal: { ratio: 1 },
    start: async (target, scope) => {
      const sidecars = await startSidecars(target, scope, [TCP]);
      return echoLoad(sidecars.port, { callers: 1, program: sidecars, valueFrom: (latenciesMs) => median(latenciesMs) * 1000 });
    },
  },
];

function requestRow(name: string, ratio: number, protocol: Protocol): Row {
  return {
    name,
    unit: 'req/s',
    better: 'more',
    goal: { ratio },
    peer: 'envoy',
    warmUpMs: 2000,
    start: async (target, scope) => {
      const sidecars = await startSidecars(target, scope, [protocol]);
      if (protocol === GRPC) await verifyGrpc(sidecars.port);
      return protocol.load(sidecars.port, { callers: CALLERS, program: sidecars });
    },
  };
}

function streamRow(name: string, streams: number): Row {
  const start = async (target: Target, scope: Scope): Promise<Load> => (await startStreams(target, scope, streams)).load;
  return { name, unit: 'Gbit/s', better: 'more', goal: { ratio: 0.9 }, peer: 'envoy', start };
}

async function startStreams(target: Target, scope: Scope, streams: number): Promise<{ sidecars: Sidecars; load: Load }> {
  const application = new TcpApplication();
  const sidecars = await startSidecars(target, scope, [{ ...TCP, createApplication: () => application.server }]);
  return { sidecars, load: streamLoad(sidecars.port, streams, application, sidecars) };
}

/** Measures after echoes on 32 connections and then eight streams. */
async function tcpMemoryMib(target: Target, scope: Scope): Promise<number> {
  const { sidecars, load } = await startStreams(target, scope, 8);
  await echoLoad(sidecars.port, { callers: CALLERS, program: sidecars })(scope.timed(MEMORY_LOAD_MS));
  await load(scope.timed(MEMORY_LOAD_MS / 2));
  return sidecars.rssMib();
}

/** Measures a caller with two destinations, after a load of HTTP/1.1 to one and of HTTP/2 to the other. */
async function httpMemoryMib(target: Target, scope: Scope): Promise<number> {
  const sidecars = await startSidecars(target, scope, [HTTP1, HTTP2]);
  for (const { protocol, upstreamPort } of sidecars.destinations) {
    await protocol.load(upstreamPort, { callers: CALLERS, program: sidecars })(scope.timed(MEMORY_LOAD_MS));
  }
  return sidecars.rssMib();
}
