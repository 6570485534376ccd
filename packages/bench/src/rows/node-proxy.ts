import { HTTP1 } from '../load/protocols.ts';
import { type Load, p99 } from '../load/sample.ts';
import { inTurns } from '../measure-row.ts';
import { type Row, summarize } from '../row.ts';
import { DevAgent } from '../targets/agent.ts';
import type { BenchProgram } from '../targets/bench-program.ts';
import type { Scope } from '../targets/scope.ts';
import { createProxy, type Destination, registerService, startDestination, untilReachable } from '../targets/sidecars.ts';
import type { Target } from '../targets/target.ts';
import { sharedRows } from './define.ts';

const SERVICES = 50;
const IDLE_MS = 2000;
const LOAD_MS = 1500;
/** The quiet service gets about 700 requests a second. */
const QUIET = { callers: 4, pauseMs: 5, valueFrom: p99 };

/** Measurements of one process that serves all sidecars of an agent. Each service speaks HTTP/1.1 and calls one other. */
export const nodeProxyRows: readonly Row[] = sharedRows('node proxy:', { peer: 'none', rounds: 1 }, measure, [
  ['memory with 50 services', 'MiB', ({ rssMib }) => rssMib, { atMost: 250 }],
  ['memory for each of 50 more idle services', 'MiB', ({ addedMibEach }) => addedMibEach, { atMost: 2 }],
  ['p99 of a quiet service alone', 'ms', ({ aloneMs }) => aloneMs],
  ['p99 of a quiet service beside a busy one', 'ms', ({ besideBusyMs }) => besideBusyMs],
]);

async function measure(target: Target, scope: Scope) {
  const agent = await DevAgent.start(target, scope);
  const proxy = createProxy(scope, agent, ['-all']);
  proxy.start();
  const services = await addServices(scope, agent, proxy, 'svc');
  const rssMib = proxy.rssMib();
  await addServices(scope, agent, proxy, 'added');
  const addedMibEach = (proxy.rssMib() - rssMib) / SERVICES;

  // These two are far apart in the ring, so that their requests share no sidecar.
  const quiet = HTTP1.load(services[0]?.upstreamPort ?? 0, { ...QUIET, program: proxy });
  const busy = HTTP1.load(services[SERVICES / 2]?.upstreamPort ?? 0, { callers: 32, program: proxy });
  const both: Load = async (durationMs) => (await Promise.all([quiet(durationMs), busy(durationMs)]))[0];
  await both(scope.timed(2 * LOAD_MS));
  const samples = await inTurns([quiet, both], scope.settings.rounds, (load) => load(scope.timed(LOAD_MS)));
  const [aloneMs = Number.NaN, besideBusyMs = Number.NaN] = samples.map((ofLoad) => summarize(ofLoad).value);
  return { rssMib, addedMibEach, aloneMs, besideBusyMs };
}

/** Registers a ring of services in which each calls the next, sends a request to each, and lets the proxy rest. */
async function addServices(scope: Scope, agent: DevAgent, proxy: BenchProgram, prefix: string): Promise<Destination[]> {
  const services = await Promise.all(
    Array.from({ length: SERVICES }, (_, position) => startDestination(scope, `${prefix}-${position}`, HTTP1)),
  );
  for (const [position, service] of services.entries()) {
    await registerService(agent, service, [services[(position + 1) % SERVICES] as Destination]);
  }
  for (const service of services) await untilReachable(service, [proxy]);
  await scope.pause(IDLE_MS);
  return services;
}
