import { sleep } from '@lictor/base';
import { type CheckServiceNode, LictorError, type QueryMeta } from '@lictor/protocol/internal';
import type { ApiDeps } from '../../deps.ts';
import type { ApiRequest } from '../../request/api-request.ts';
import { parseReadParameters, readOptions } from '../../request/read-options.ts';

type Method = 'FederationState.Get' | 'FederationState.MeshGateways';

export interface DatacenterGateways {
  readonly datacenter: string;
  readonly gateways: readonly CheckServiceNode[];
  readonly meta: QueryMeta;
}

export interface FederationGateways {
  /** The datacenters that have answered, sorted by name. */
  readonly datacenters: readonly DatacenterGateways[];
  /** The index is the sum of their indexes, so it grows with a change in any of them. */
  readonly meta: QueryMeta;
}

/** How often a blocked query looks for datacenters that have joined or come back, which no blocking call reports. */
const RECHECK_MS = 30_000;
/** The pause after a blocking call has failed, so that a datacenter that fails only those is not asked in a busy loop. */
const FAILURE_PAUSE_MS = 1000;

/**
 * Asks the request's datacenter for its mesh gateways, and also all others or the one named `only`. A blocking query waits for the first
 * change in any of them. Another datacenter that fails, or that does not accept the token, is left out.
 */
export async function readFederation(method: Method, request: ApiRequest, deps: ApiDeps, only?: string): Promise<FederationGateways> {
  const { minIndex, maxWaitMs } = parseReadParameters(request);
  const deadlineMs = deps.clock.monotonic() + maxWaitMs;
  const first = await readAll(method, request, deps, only);
  let current = first;
  // An index that has fallen, because a datacenter is gone, also ends the wait.
  while (current.meta.index <= minIndex && current.meta.index === first.meta.index && deps.clock.monotonic() < deadlineMs) {
    await waitForAnyChange(method, current, Math.min(RECHECK_MS, deadlineMs - deps.clock.monotonic()), request, deps);
    request.signal.throwIfAborted();
    current = await readAll(method, request, deps, only);
  }
  return current;
}

async function readAll(
  method: Method,
  request: ApiRequest,
  { server, logger }: ApiDeps,
  only: string | undefined,
): Promise<FederationGateways> {
  const { token, datacenter: home } = request;
  const query = { ...readOptions(request).query, minIndex: 0 };
  const own = await server.call(method, {}, { token, datacenter: home, query });
  const { value: names } = await server.call('Catalog.ListDatacenters', {}, { datacenter: home });
  let isRefused = false;
  const readOther = async (datacenter: string): Promise<DatacenterGateways[]> => {
    try {
      const { value, meta } = await server.call(method, {}, { token, datacenter, query: { consistency: own.meta.consistency } });
      return [{ datacenter, gateways: value, meta }];
    } catch (thrown) {
      const error = LictorError.from(thrown);
      isRefused ||= error.code === 'permission-denied';
      logger.debug('left a datacenter out of the federation states', { datacenter, error });
      return [];
    }
  };
  const others = await Promise.all(names.filter((name) => name !== home && name === (only ?? name)).map(readOther));
  const datacenters = [{ datacenter: home, gateways: own.value, meta: own.meta }, ...others.flat()];
  return {
    datacenters: datacenters.toSorted((a, b) => (a.datacenter < b.datacenter ? -1 : 1)),
    meta: {
      ...own.meta,
      index: datacenters.reduce((sum, { meta }) => sum + meta.index, 0),
      resultsFilteredByAcls: isRefused || datacenters.some(({ meta }) => meta.resultsFilteredByAcls),
    },
  };
}

async function waitForAnyChange(
  method: Method,
  known: FederationGateways,
  waitMs: number,
  request: ApiRequest,
  { server, clock }: ApiDeps,
): Promise<void> {
  const ended = new AbortController();
  const signal = AbortSignal.any([request.signal, ended.signal]);
  const pause = (): Promise<void> => sleep(clock, FAILURE_PAUSE_MS, signal).catch(() => undefined);
  await Promise.race(
    known.datacenters.map(({ datacenter, meta }) => {
      const query = { consistency: meta.consistency, minIndex: meta.index, maxWaitMs: Math.max(1, Math.ceil(waitMs)) };
      return server.call(method, {}, { token: request.token, datacenter, signal, query }).catch(pause);
    }),
  );
  ended.abort();
}
