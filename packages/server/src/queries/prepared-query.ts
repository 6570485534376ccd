import { messageOf } from '@lictor/base';
import { type Authorizer, permissionDeniedById, unobserved } from '@lictor/mesh/internal';
import { LictorError, type PreparedQuery, type PreparedQueryDefinition, rejected } from '@lictor/protocol/internal';
import { isUuid, MAX_NAME_LENGTH } from '../fsm/prepared-query/guards.ts';
import { isTemplate, templateOf } from '../fsm/prepared-query/template.ts';
import { foldName } from '../state/tables/keys.ts';
import { preparedQueriesTable, preparedQueryKey } from '../state/tables/prepared-queries.ts';
import type { StateReader } from '../state/types.ts';

/**
 * Finds a query by id, by its full name, or as the template with the longest matching name prefix. Templates are returned rendered.
 * @param segment the network segment of the requesting agent
 * @throws LictorError `rejected`, `not-found`
 */
export function resolveQuery(reader: StateReader, idOrName: string, segment: string): PreparedQuery {
  if (idOrName === '') throw rejected('Missing Query ID');
  if (idOrName.length > MAX_NAME_LENGTH) throw queryNotFound();
  const byId = isUuid(idOrName) ? reader.get(preparedQueriesTable, preparedQueryKey(idOrName)) : undefined;
  if (byId !== undefined && isTemplate(byId)) {
    throw rejected('prepared query templates can only be resolved up by name, not by ID');
  }
  const found = byId ?? findByName(reader, foldName(idOrName));
  if (found === undefined) throw queryNotFound();
  return isTemplate(found) ? render(found, idOrName, segment) : found;
}

export function queryNotFound(): LictorError {
  return new LictorError('not-found', 'Query not found');
}

function findByName(reader: StateReader, name: string): PreparedQuery | undefined {
  return only(reader.find(preparedQueriesTable, 'name', name)) ?? findTemplate(reader, name);
}

/** Tries every prefix, longest first. The limit for names bounds the number of lookups. */
function findTemplate(reader: StateReader, name: string): PreparedQuery | undefined {
  for (let length = name.length; length >= 0; length--) {
    const template = only(reader.find(preparedQueriesTable, 'template', name.slice(0, length)));
    if (template !== undefined) return template;
  }
  return undefined;
}

function only<Row>(rows: Iterable<Row>): Row | undefined {
  for (const row of rows) return row;
  return undefined;
}

function render(query: PreparedQuery, name: string, segment: string): PreparedQuery {
  try {
    return { ...query, Service: templateOf(query).render(name, segment) };
  } catch (thrown) {
    throw rejected(messageOf(thrown), { cause: thrown });
  }
}

/**
 * The name to which ACL rules for the query apply. Undefined for a query without a name: any caller that knows its id may read and change
 * it.
 */
export function aclName({ Name: name, Template: template }: Pick<PreparedQueryDefinition, 'Name' | 'Template'>): string | undefined {
  return name !== '' || template.Type !== '' ? name : undefined;
}

/** Callers with acl:write may see all queries and their tokens. */
export function isManagement(authorizer: Authorizer): boolean {
  return unobserved(authorizer).allows('acl', '', 'write');
}

/** Whether a list shows the query: it has a name, and the caller may read it. */
export function isVisible(authorizer: Authorizer, query: PreparedQuery): boolean {
  if (isManagement(authorizer)) return true;
  const name = aclName(query);
  return name !== undefined && authorizer.allows('query', name, 'read');
}

/** The error for a caller that may not see the query. */
export function hiddenQuery(authorizer: Authorizer, query: PreparedQuery): LictorError {
  return permissionDeniedById(authorizer, aclName(query) === undefined ? 'acl:write' : 'query:read', 'this query');
}

export function redact(authorizer: Authorizer, query: PreparedQuery): PreparedQuery {
  return query.Token === '' || isManagement(authorizer) ? query : { ...query, Token: REDACTED_TOKEN };
}

/** Replaces the token in answers to callers that may not see it. */
export const REDACTED_TOKEN = '<hidden>';
