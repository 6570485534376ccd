import {
  type PreparedQuery,
  type PreparedQueryDefinition,
  preparedQueryDefinition,
  type PreparedQueryExecuteRequest,
  type PreparedQueryRemoteRequest,
  type PreparedQueryResult,
} from '../../api/index.ts';
import { boolean, guard, integer, object, string } from '../../schema/index.ts';
import { checked } from '../acl-rule.ts';
import { byId, type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

/** The RPC methods of prepared queries. */
export interface PreparedQueryContract {
  /** Returns the id of the new query. */
  'PreparedQuery.Create': Write<PreparedQueryDefinition, string>;
  /** `ID` selects the query. */
  'PreparedQuery.Update': Write<PreparedQueryDefinition, void>;
  'PreparedQuery.Delete': Write<{ readonly id: string }, void>;
  /** @throws LictorError `not-found` */
  'PreparedQuery.Get': Read<{ readonly id: string }, PreparedQuery>;
  'PreparedQuery.List': Read<object, readonly PreparedQuery[]>;
  /** Returns the query that would be executed, rendered if it is a template. It does not block. @throws LictorError `not-found` */
  'PreparedQuery.Explain': Read<PreparedQueryExecuteRequest, PreparedQuery>;
  /** It does not block. @throws LictorError `not-found` */
  'PreparedQuery.Execute': Read<PreparedQueryExecuteRequest, PreparedQueryResult>;
  /** Executes a query for another datacenter, without failover. */
  'PreparedQuery.ExecuteRemote': Read<PreparedQueryRemoteRequest, PreparedQueryResult>;
}

const executeRequest = guard(
  object({
    idOrName: string(),
    limit: integer(),
    connect: boolean(),
    near: string(),
    ip: string(),
    agent: object({ node: string(), datacenter: string(), segment: string() }),
  }),
);

export const PREPARED_QUERY_METHODS: MethodTable<PreparedQueryContract> = {
  'PreparedQuery.Create': {
    ...WRITE,
    isRequest: guard(preparedQueryDefinition),
    acl: checked('query:write for the name; a query without one needs no permission'),
  },
  'PreparedQuery.Update': {
    ...WRITE,
    isRequest: guard(preparedQueryDefinition),
    acl: checked('query:write for the old and the new name; a query without one needs no permission'),
  },
  'PreparedQuery.Delete': { ...WRITE, isRequest: byId, acl: checked('query:write for the name; a query without one needs no permission') },
  'PreparedQuery.Get': { ...READ, isRequest: byId, acl: checked('query:read for the name; tokens are shown only with acl:write') },
  'PreparedQuery.List': { ...READ, isRequest: nothing, acl: checked('queries without query:read for their name are left out') },
  'PreparedQuery.Explain': { ...READ, isRequest: executeRequest, acl: checked('query:read for the name') },
  'PreparedQuery.Execute': {
    ...READ,
    isRequest: executeRequest,
    acl: checked("instances are filtered by the query's token, or by the caller's"),
  },
  'PreparedQuery.ExecuteRemote': {
    ...READ,
    isRequest: guard(object({ query: preparedQueryDefinition, limit: integer(), connect: boolean() })),
    acl: checked("instances are filtered by the query's token, or by the caller's"),
  },
};
