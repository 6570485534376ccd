import { randomUuid } from '@lictor/base';
import { requireAccess } from '@lictor/mesh/internal';
import {
  decode,
  DecodeError,
  LictorError,
  type PreparedQuery,
  type PreparedQueryDefinition,
  preparedQueryDefinition,
  rejected,
} from '@lictor/protocol/internal';
import {
  PREPARED_QUERY_DELETE,
  PREPARED_QUERY_SET,
  type PreparedQueryFields,
  type SetPreparedQueryBody,
} from '../../fsm/commands/prepared-query.ts';
import { visible } from '../../queries/acl.ts';
import { aclName, hiddenQuery, isVisible, queryNotFound, redact } from '../../queries/prepared-query.ts';
import { preparedQueriesTable, preparedQueryKey } from '../../state/tables/prepared-queries.ts';
import type { ReadEndpoints, WriteContext, WriteEndpoint, WriteEndpoints } from '../types.ts';
import { validateQuery } from './prepared-query-validate.ts';
import { withNormalisedSession } from './shared/normalise.ts';
import { assertLookupId } from './shared/validate.ts';
import { applyFailure, timed } from './shared/wrappers.ts';

export const preparedQueryReads = {
  'PreparedQuery.Get': (reader, { id }, { authorizer }) => {
    assertLookupId(id, 'rejected', 'failed prepared query lookup: index error: ');
    // Makes the answer carry the table's index, as in Consul.
    reader.count(preparedQueriesTable);
    const query = reader.get(preparedQueriesTable, preparedQueryKey(id));
    if (query === undefined) throw queryNotFound();
    if (aclName(query) !== undefined && !isVisible(authorizer, query)) throw hiddenQuery(authorizer, query);
    return redact(authorizer, query);
  },
  /** Queries without a name are visible only by id. Omitting them from the list does not count as filtering by ACLs. */
  'PreparedQuery.List': (reader, _request, context) => {
    const { authorizer } = context;
    const queries = [...reader.scan(preparedQueriesTable)];
    const named = queries.filter((query) => aclName(query) !== undefined || isVisible(authorizer, query));
    return visible(context, named, (query) => isVisible(authorizer, query)).map((query) => redact(authorizer, query));
  },
} satisfies ReadEndpoints;

const create: WriteEndpoint<'PreparedQuery.Create'> = async (sent, context) => {
  const query = decodeQuery(sent);
  if (query.ID !== '') throw rejected('ID must be empty when creating a new prepared query');
  const id = randomUuid(context.random);
  authorizeName(context, query);
  validateQuery(query);
  return { index: await propose(context, { query: fieldsOf(query, id), isUpdate: false }), value: id };
};

const update: WriteEndpoint<'PreparedQuery.Update'> = async (sent, context) => {
  const query = decodeQuery(sent);
  authorizeName(context, query);
  authorizeName(context, findExisting(context, query.ID));
  validateQuery(query);
  return { index: await propose(context, { query: fieldsOf(query, query.ID), isUpdate: true }), value: undefined };
};

const remove: WriteEndpoint<'PreparedQuery.Delete'> = async ({ id }, context) => {
  authorizeName(context, findExisting(context, id));
  const { index } = await context.propose(PREPARED_QUERY_DELETE, { id }).catch(applyFailure('raft apply failed'));
  return { index, value: undefined };
};

export const preparedQueryWrites = {
  'PreparedQuery.Create': timed<'PreparedQuery.Create'>('prepared-query.apply', create),
  'PreparedQuery.Update': timed<'PreparedQuery.Update'>('prepared-query.apply', update),
  'PreparedQuery.Delete': timed<'PreparedQuery.Delete'>('prepared-query.apply', remove),
} satisfies WriteEndpoints;

/** Requests from the network can have any type. @throws LictorError `invalid-argument` */
function decodeQuery(sent: unknown): PreparedQueryDefinition {
  try {
    return decode(preparedQueryDefinition, sent);
  } catch (thrown) {
    if (thrown instanceof DecodeError)
      throw new LictorError('invalid-argument', `not a prepared query: ${thrown.message}`, { cause: thrown });
    throw thrown;
  }
}

/**
 * Requires query:write for the query's name. An update calls it for the old and the new query, so renaming requires both.
 * @throws LictorError `permission-denied`
 */
function authorizeName({ authorizer, logger }: WriteContext, query: PreparedQueryDefinition | PreparedQuery): void {
  const name = aclName(query);
  if (name === undefined || authorizer.allows('query', name, 'write')) return;
  logger.warn('Operation on prepared query denied due to ACLs', { query: query.ID });
  requireAccess(authorizer, 'query', name, 'write');
}

function findExisting(context: WriteContext, id: string): PreparedQuery {
  assertLookupId(id, 'rejected', 'Prepared Query lookup failed: failed prepared query lookup: index error: ');
  const existing = context.reader().peek(preparedQueriesTable, preparedQueryKey(id));
  if (existing === undefined) throw rejected(`Cannot modify non-existent prepared query: '${id}'`);
  return existing;
}

function fieldsOf({ CreateIndex: _created, ModifyIndex: _modified, ...fields }: PreparedQueryDefinition, id: string): PreparedQueryFields {
  return { ...withNormalisedSession(fields), ID: id };
}

async function propose(context: WriteContext, body: SetPreparedQueryBody): Promise<number> {
  const { index } = await context.propose(PREPARED_QUERY_SET, body).catch(applyFailure('raft apply failed'));
  return index;
}
