import type { QueryMeta } from '@lictor/protocol/internal';
import { CONSISTENCY_LEVELS } from '../reply/reply.ts';

/** The metadata of a read as fields of the body, for the routes at which Consul answers with its RPC type. */
export function queryMetaJson(meta: QueryMeta): object {
  return {
    Index: meta.index,
    LastContact: Math.trunc(meta.lastContactMs),
    KnownLeader: meta.knownLeader,
    ConsistencyLevel: CONSISTENCY_LEVELS[meta.consistency],
    NotModified: false,
    Backend: 0,
    ResultsFilteredByACLs: meta.resultsFilteredByAcls,
  };
}
