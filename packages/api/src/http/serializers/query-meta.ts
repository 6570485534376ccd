import type { QueryMeta } from '@lictor/protocol/internal';

const LEVELS = { default: 'leader', consistent: 'consistent', stale: 'stale' } as const;

/** The metadata of a read as fields of the body, for the routes at which Consul answers with its RPC type. */
export function queryMetaJson(meta: QueryMeta): object {
  return {
    Index: meta.index,
    LastContact: Math.trunc(meta.lastContactMs),
    KnownLeader: meta.knownLeader,
    ConsistencyLevel: LEVELS[meta.consistency],
    NotModified: false,
    Backend: 0,
    ResultsFilteredByACLs: meta.resultsFilteredByAcls,
  };
}
