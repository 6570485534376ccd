import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { oneAtATime } from '@lictor/base';
import type { Caller, CreateCaller } from '../load/callers.ts';
import { OpenLoop } from '../load/open-loop.ts';
import { GRPC, GRPC_CALL, type SizedProtocol, TCP, withResponsesOf } from '../load/protocols.ts';
import type { Load, Sample } from '../load/sample.ts';
import type { Goal, Row } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import type { Scope } from '../targets/scope.ts';
import { createProxy, registerService, type Sidecars, startDestination, startSidecars, untilReachable } from '../targets/sidecars.ts';
import type { Target } from '../targets/target.ts';
import { costRow, sharedRows } from './define.ts';

const RESPONSE_BYTES = 2048;
const COLD_MS = 5000;
const WARM_MS = 10_000;
/** Before the warm rounds, the sidecars get as many requests as in 45 s at 200 a second. A higher rate would warm up lanes instead. */
const WARM_UP = { perSecond: 1000, durationMs: 9000 };
const OPEN_CONNECTIONS = 10_000;
const OUTAGE = { durationMs: 40_000, intervalMs: 20, deadlineMs: 1000 };

const PEERS = { peer: 'envoy', hasFloor: true } as const;
const LEVEL: Goal = { ratio: 1 };
const WITHIN_15_PERCENT: Goal = { processorRatio: 1 / 1.15 };
const UNMETERED = { processorMs: () => 0 };

/** Measurements of two sidecars that are mostly idle, so that every request has to wake them. */
export const ordinaryLoadRows: readonly Row[] = [
  ...[200, 1000].flatMap((perSecond) => (['tcp', 'http', 'http2'] as const).flatMap((name) => latencyRows(name, perSecond))),
  warmRow('tcp, 200/s, 256 KiB', withResponsesOf('tcp', 256 * 1024), 200, WITHIN_15_PERCENT),
  ...sharedRows('ordinary load: tcp, many open connections,', { ...PEERS, rounds: 1 }, measureOpenConnections, [
    ['memory of one', 'KiB', ({ kibEach }) => kibEach, LEVEL],
    ['p99', 'ms', ({ p99Ms }) => Number(p99Ms)],
  ]),
  {
    ...costRow('ordinary load: failed gRPC calls while one of two instances is silent', '%', { atMost: 5 }, failedPercent),
    peer: 'none',
    rounds: 1,
  },
];

function latencyRows(name: SizedProtocol['name'], perSecond: number): Row[] {
  const protocol = withResponsesOf(name, RESPONSE_BYTES);
  const load = `${name}, ${perSecond}/s`;
  return [coldRow(load, protocol, perSecond), warmRow(load, protocol, perSecond, { ...LEVEL, ...WITHIN_15_PERCENT })];
}

function coldRow(load: string, protocol: SizedProtocol, perSecond: number): Row {
  const measure = async (target: Target, scope: Scope): Promise<number> => {
    // The client and the application warm up first, so that only the sidecars are cold.
    await protocol.load(await scope.listen(protocol.createApplication()), { callers: 8, program: UNMETERED })(scope.timed(300));
    const sidecars = await startSidecars(target, scope, [protocol]);
    using loop = new OpenLoop(protocol.callersOf(sidecars.port));
    return Number((await loop.load(perSecond, sidecars)(scope.timed(COLD_MS))).p99Ms);
  };
  return { ...PEERS, ...costRow(`ordinary load: cold p99, ${load}`, 'ms', { ratio: 0.5 }, measure) };
}

/** All programs run at once and take short turns, because a shared host's speed changes more in a minute than the programs differ. */
function warmRow(load: string, protocol: SizedProtocol, perSecond: number, goal: Goal): Row {
  const inTurn = oneAtATime();
  const start = async (target: Target, scope: Scope): Promise<Load> => {
    const sidecars = await startSidecars(target, scope, [protocol]);
    return inTurn(() => warmUp(protocol.callersOf(sidecars.port), perSecond, sidecars, scope));
  };
  return { ...PEERS, name: `ordinary load: warm p50, ${load}`, unit: 'ms', better: 'less', goal, start };
}

async function warmUp(createCaller: CreateCaller, perSecond: number, sidecars: Sidecars, scope: Scope): Promise<Load> {
  const loop = new OpenLoop(createCaller);
  scope.defer(() => loop[Symbol.dispose]());
  await loop.load(WARM_UP.perSecond, sidecars)(scope.timed(WARM_UP.durationMs));
  return loop.load(perSecond, sidecars);
}

/** Each connection carries one request, and then stays open while others carry the load. */
async function measureOpenConnections(target: Target, scope: Scope): Promise<Sample & { kibEach: number }> {
  const protocol = withResponsesOf('tcp', RESPONSE_BYTES);
  const sidecars = await startSidecars(target, scope, [protocol]);
  const createCaller = protocol.callersOf(sidecars.port);
  // A connection takes two descriptors in every process.
  const descriptors = Number(execFileSync('sh', ['-c', 'ulimit -n'], { encoding: 'utf8' })) || Infinity;
  const count = Math.min(scope.sized(OPEN_CONNECTIONS), descriptors / 2 - 250);
  const beforeMib = sidecars.rssMib();
  const callers: Caller[] = [];
  scope.defer(() => callers.forEach((caller) => caller.close()));
  const open = (): Promise<void> =>
    new Promise((onAnswer, onError) => {
      callers.push(createCaller({ onAnswer, onError }, callers.length));
      callers.at(-1)?.call();
    });
  while (callers.length < count) await Promise.all([open(), open()]);
  const load = await warmUp(createCaller, 200, sidecars, scope);
  const sample = await load(scope.timed(WARM_MS));
  return { ...sample, kibEach: ((sidecars.rssMib() - beforeMib) * 1024) / callers.length };
}

/** One sidecar is frozen. Its kernel still accepts connections, so its health check passes. */
async function failedPercent(target: Target, scope: Scope): Promise<number> {
  const agent = await DevAgent.start(target, scope);
  const [first, second] = [await startDestination(scope, 'api', GRPC), await startDestination(scope, 'api', GRPC)];
  await registerService(agent, first, [], 'first');
  await registerService(agent, second, [], 'second');
  await registerService(agent, await startDestination(scope, 'web', TCP), [first]);
  const sidecarOf = (id: string) => createProxy(scope, agent, ['-sidecar-for', id]);
  const frozen = sidecarOf('first');
  const proxies = [frozen, sidecarOf('second'), sidecarOf('web')];
  for (const proxy of proxies) proxy.start();
  await untilReachable(first, proxies);
  await GRPC.load(first.upstreamPort, { callers: 2, pauseMs: OUTAGE.intervalMs, program: UNMETERED })(3000);

  const session = connect(`http://127.0.0.1:${first.upstreamPort}`);
  const fails = async (): Promise<boolean> => {
    const { headers, body } = GRPC_CALL.request;
    const stream = session.request({ ...headers }, { signal: AbortSignal.timeout(OUTAGE.deadlineMs) });
    let status: unknown;
    stream.on('trailers', (trailers) => (status = trailers['grpc-status']));
    await once(stream.end(body).resume(), 'close').catch(() => undefined);
    return status !== '0';
  };
  process.kill(frozen.pid, 'SIGSTOP');
  scope.defer(() => void process.kill(frozen.pid, 'SIGCONT'));
  scope.defer(() => session.destroy());
  const calls: Promise<boolean>[] = [];
  for (const endMs = performance.now() + scope.timed(OUTAGE.durationMs); performance.now() < endMs; await sleep(OUTAGE.intervalMs))
    calls.push(fails());
  return (100 * (await Promise.all(calls)).filter(Boolean).length) / calls.length;
}
