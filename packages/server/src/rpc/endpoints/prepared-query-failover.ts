import type { Clock, Logger } from '@lictor/base';
import {
  LictorError,
  type PreparedQuery,
  type PreparedQueryRemoteRequest,
  type PreparedQueryResult,
  type PreparedQueryService,
} from '@lictor/protocol/internal';

/**
 * The time limits for one remote datacenter and for all together. They are short because the client is waiting, and DNS clients give up
 * soon.
 */
const REMOTE_TIMEOUT_MS = 5_000;
const TOTAL_TIMEOUT_MS = 15_000;

export interface FailoverDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** All known datacenters except this one, nearest first. */
  readonly otherDatacenters: () => readonly string[];
  readonly execute: (datacenter: string, request: PreparedQueryRemoteRequest, signal: AbortSignal) => Promise<PreparedQueryResult>;
  /** Executes the query on this server, over the services that were imported from the query's peer. */
  readonly executeImported: (request: PreparedQueryRemoteRequest) => Promise<PreparedQueryResult>;
}

/**
 * Executes the query in other datacenters and peers, one after another and each once, until one returns instances. Datacenters that do not answer are
 * skipped.
 * @param local the result of this datacenter, which is returned when no other datacenter is asked
 */
export async function failOver(
  query: PreparedQuery,
  options: Pick<PreparedQueryRemoteRequest, 'limit' | 'connect'>,
  local: PreparedQueryResult,
  deps: FailoverDeps,
): Promise<PreparedQueryResult> {
  const { clock, logger } = deps;
  const deadlineMs = clock.monotonic() + TOTAL_TIMEOUT_MS;
  let result = local;
  for (const { Peer, Datacenter: datacenter } of failoverTargets(query.Service, deps.otherDatacenters(), logger)) {
    const remainingMs = deadlineMs - clock.monotonic();
    if (remainingMs <= 0) {
      logger.warn('failover of a prepared query timed out before all datacenters were asked', { service: query.Service.Service });
      break;
    }
    const failovers = result.Failovers + 1;
    try {
      const request = { query: { ...query, Service: { ...query.Service, Peer } }, ...options };
      const ask = (signal: AbortSignal) => (Peer === '' ? deps.execute(datacenter, request, signal) : deps.executeImported(request));
      const found = await withTimeout(clock, Math.min(remainingMs, REMOTE_TIMEOUT_MS), ask);
      // The remote datacenter does not know how many others were asked before it.
      result = { ...found, Failovers: failovers };
    } catch (thrown) {
      const error = LictorError.from(thrown).message;
      logger.warn('Failed querying for service in datacenter', { service: query.Service.Service, datacenter, error });
      result = { ...result, Nodes: [], Failovers: failovers };
    }
    if (result.Nodes.length > 0) break;
  }
  return result;
}

/** The nearest datacenters, then the listed targets, without duplicates and unknown datacenters. */
function failoverTargets({ Failover: failover }: PreparedQueryService, known: readonly string[], logger: Logger) {
  const nearest = known.slice(0, Math.max(0, failover.NearestN)).map((Datacenter) => ({ Peer: '', Datacenter }));
  const chosen = new Map<string, (typeof nearest)[number]>();
  for (const target of [...nearest, ...targetsOf(failover)]) {
    const { Peer: peer, Datacenter: datacenter } = target;
    if (peer !== '' || known.includes(datacenter)) chosen.set(`${peer}/${datacenter}`, target);
    else logger.debug('Skipping unknown datacenter in prepared query', { datacenter });
  }
  return chosen.values();
}

function targetsOf({ Datacenters: datacenters, Targets: targets }: PreparedQueryService['Failover']) {
  if (datacenters !== null && datacenters.length > 0) return datacenters.map((datacenter) => ({ Peer: '', Datacenter: datacenter }));
  return targets ?? [];
}

/** @throws LictorError `deadline-exceeded`, and what `run` throws */
async function withTimeout<Value>(clock: Clock, timeoutMs: number, run: (signal: AbortSignal) => Promise<Value>): Promise<Value> {
  const controller = new AbortController();
  const { promise: timeout, reject } = Promise.withResolvers<never>();
  const timer = clock.setTimer(timeoutMs, () => {
    const error = new LictorError('deadline-exceeded', `no answer within ${timeoutMs} ms`);
    reject(error);
    controller.abort(error);
  });
  try {
    return await Promise.race([run(controller.signal), timeout]);
  } finally {
    timer.cancel();
  }
}
