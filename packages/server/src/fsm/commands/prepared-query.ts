import { isObject, messageOf } from '@lictor/base';
import type { PreparedQueryDefinition } from '@lictor/protocol/internal';
import { foldName, rowKey } from '../../state/tables/keys.ts';
import { sessionsTable } from '../../state/tables/kv.ts';
import { preparedQueriesTable, preparedQueryKey } from '../../state/tables/prepared-queries.ts';
import type { StateTxn } from '../../state/types.ts';
import { isPreparedQueryFields, isUuid, MAX_QUERIES } from '../prepared-query/guards.ts';
import { compileTemplate, isTemplate } from '../prepared-query/template.ts';
import { CommandFailure, type CommandHandlers, nonThrowingHandler } from '../command.ts';

export const PREPARED_QUERY_SET = 'prepared-query.set';
export const PREPARED_QUERY_DELETE = 'prepared-query.delete';

export type PreparedQueryFields = Omit<PreparedQueryDefinition, 'CreateIndex' | 'ModifyIndex'>;

export interface SetPreparedQueryBody {
  readonly query: PreparedQueryFields;
  /** True when the query must exist already, false when it must not exist. */
  readonly isUpdate: boolean;
}

export const preparedQueryCommands = {
  [PREPARED_QUERY_SET]: nonThrowingHandler(PREPARED_QUERY_SET, isSetBody, setQuery),
  [PREPARED_QUERY_DELETE]: nonThrowingHandler(PREPARED_QUERY_DELETE, isDeleteBody, deleteQuery),
} satisfies CommandHandlers;

function setQuery(txn: StateTxn, { query, isUpdate }: SetPreparedQueryBody): null | CommandFailure {
  const existing = txn.peek(preparedQueriesTable, preparedQueryKey(query.ID));
  if (isUpdate && existing === undefined) return refusal(`Cannot modify non-existent prepared query: '${query.ID}'`);
  if (!isUpdate && existing !== undefined) return refusal(`a prepared query with the id '${query.ID}' already exists`);
  if (!isUpdate && txn.count(preparedQueriesTable) >= MAX_QUERIES) return refusal(`there are ${MAX_QUERIES} prepared queries already`);
  const problem = nameProblem(txn, query) ?? sessionProblem(txn, query) ?? templateProblem(query);
  if (problem !== undefined) return refusal(problem);
  txn.put(preparedQueriesTable, rowOf(query));
  return null;
}

/**
 * Queries are looked up by id or by name. A name that equals the id or name of another query could take the place of a query that its
 * author may not change.
 */
function nameProblem(txn: StateTxn, query: PreparedQueryFields): string | undefined {
  const isOther = (index: 'name' | 'template'): boolean =>
    [...txn.find(preparedQueriesTable, index, foldName(query.Name))].some(
      (row) => rowKey(row.Name) === rowKey(query.Name) && preparedQueryKey(row.ID) !== preparedQueryKey(query.ID),
    );
  if (query.Name !== '' && isOther('name')) return `name '${query.Name}' aliases an existing query name`;
  if (query.Name === '' && isTemplate(query) && isOther('template')) return 'a query template with an empty name already exists';
  const isId = isUuid(query.Name) && txn.peek(preparedQueriesTable, preparedQueryKey(query.Name)) !== undefined;
  return isId ? `name '${query.Name}' aliases an existing query ID` : undefined;
}

function sessionProblem(txn: StateTxn, { Session: session }: PreparedQueryFields): string | undefined {
  if (session === '' || txn.peek(sessionsTable, session) !== undefined) return undefined;
  return `invalid session ${JSON.stringify(session)}`;
}

function templateProblem(query: PreparedQueryFields): string | undefined {
  if (!isTemplate(query)) return undefined;
  try {
    compileTemplate(query);
    return undefined;
  } catch (thrown) {
    return `failed compiling template: ${messageOf(thrown)}`;
  }
}

/** Copies known fields only, so that unknown fields of a command never enter the state. */
function rowOf({ ID, Name, Session, Token, Template, Service, DNS }: PreparedQueryFields) {
  const { Type, Regexp, RemoveEmptyTags } = Template;
  const { NearestN, Datacenters, Targets } = Service.Failover;
  const targets = Targets?.map(({ Peer, Datacenter }) => ({ Peer, Datacenter })) ?? null;
  return {
    ID,
    Name,
    Session,
    Token,
    Template: { Type, Regexp, RemoveEmptyTags },
    Service: {
      Service: Service.Service,
      SamenessGroup: Service.SamenessGroup,
      Failover: { NearestN, Datacenters, Targets: targets },
      OnlyPassing: Service.OnlyPassing,
      IgnoreCheckIDs: Service.IgnoreCheckIDs,
      Near: Service.Near,
      Tags: Service.Tags,
      NodeMeta: Service.NodeMeta,
      ServiceMeta: Service.ServiceMeta,
      Connect: Service.Connect,
      Peer: Service.Peer,
    },
    DNS: { TTL: DNS.TTL },
    CreateIndex: 0,
    ModifyIndex: 0,
  };
}

/** Returns false when there was no such query, which is not an error. */
function deleteQuery(txn: StateTxn, { id }: { readonly id: string }): boolean {
  return txn.remove(preparedQueriesTable, preparedQueryKey(id));
}

function refusal(message: string): CommandFailure {
  return new CommandFailure('rejected', message);
}

function isSetBody(value: unknown): value is SetPreparedQueryBody {
  return isObject(value) && typeof value.isUpdate === 'boolean' && isPreparedQueryFields(value.query);
}

function isDeleteBody(value: unknown): value is { readonly id: string } {
  return isObject(value) && typeof value.id === 'string';
}
