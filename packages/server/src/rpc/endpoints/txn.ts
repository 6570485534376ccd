import { type Authorizer, requireAccess, requireAccessBelow } from '@lictor/mesh/internal';
import {
  LictorError,
  rejected,
  TXN_CATALOG_VERBS,
  TXN_KV_VERBS,
  type TxnError,
  type TxnOperation,
  type TxnReply,
  type TxnResult,
} from '@lictor/protocol/internal';
import { MAX_TXN_OPERATIONS, runTxn, treeTooLarge, TXN_APPLY } from '../../fsm/commands/txn.ts';
import { concernsNode, keyFilter, type ReadContext, requireNodeWrite } from '../../queries/acl.ts';
import { checkKey, checksTable, serviceKey, servicesTable } from '../../state/tables/catalog.ts';
import { kvTable } from '../../state/tables/kv.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import type { ReadEndpoints, WriteEndpoints } from '../types.ts';
import { normaliseCheck, normaliseInstance, withNormalisedSession } from './shared/normalise.ts';
import { assertCheck, assertNode, assertService, refusePeers } from './shared/validate.ts';
import { applyFailure, measure } from './shared/wrappers.ts';

/** The size at which earlier versions fail depends on their stack, so the leader keeps a margin below the limit of the state machine. */
const MAX_PROPOSED_TREE_KEYS = 120_000;

export const txnReads = {
  'Txn.Read': (reader, request, context) => {
    const operations = request.operations.map(normalise);
    const refused = checkOperations(operations, context.authorizer, reader);
    if (refused.length > 0) return { Results: [], Errors: refused };
    if (operations.some(isWrite)) throw new LictorError('invalid-argument', 'a read transaction must not write');
    const reply = runTxn(readOnly(reader, context), hideKeyExistence(operations, context.authorizer));
    const results = reply.Results.filter((result) => mayRead(context.authorizer, result));
    if (results.length < reply.Results.length) context.noteFiltered();
    return { Results: results, Errors: reply.Errors };
  },
} satisfies ReadEndpoints;

export const txnWrites = {
  'Txn.Apply': (request, context) =>
    measure(context, 'txn.apply', async () => {
      const reader = context.reader();
      // Results are filtered by the permissions that the operations were checked with: after the change the token may not exist any more.
      const { authorizer } = context;
      const operations = request.operations.map(normalise);
      const refused = checkOperations(operations, authorizer, reader);
      if (refused.length === 0) refused.push(...checkTreeSizes(operations, reader));
      if (refused.length > 0) return { index: reader.appliedIndex, value: { Results: [], Errors: refused } };
      const { index, result } = await context
        .propose<TxnReply>(TXN_APPLY, { operations: hideKeyExistence(operations, authorizer) })
        .catch(applyFailure('raft apply failed'));
      const results = result.Results.filter((each) => mayRead(authorizer, each));
      return { index, value: { Results: results, Errors: result.Errors } };
    }),
} satisfies WriteEndpoints;

function normalise(operation: TxnOperation): TxnOperation {
  if ('KV' in operation) return { ...operation, KV: withNormalisedSession(operation.KV) };
  if ('Service' in operation)
    return { ...operation, Service: { ...operation.Service, Service: normaliseInstance(operation.Service.Service) } };
  if ('Check' in operation) return { ...operation, Check: { ...operation.Check, Check: normaliseCheck(operation.Check.Check) } };
  return operation;
}

/** Checks verbs, arguments and permissions before anything is proposed; returns at most one error per operation. */
function checkOperations(operations: readonly TxnOperation[], authorizer: Authorizer, reader: StateReader): TxnError[] {
  if (operations.length > MAX_TXN_OPERATIONS) {
    throw new LictorError('too-large', `Transaction contains too many operations (${operations.length} > ${MAX_TXN_OPERATIONS})`);
  }
  const errors: TxnError[] = [];
  operations.forEach((operation, position) => {
    try {
      checkOperation(operation, authorizer, reader);
    } catch (thrown) {
      errors.push({ OpIndex: position, What: LictorError.from(thrown).message });
    }
  });
  return errors;
}

function checkTreeSizes(operations: readonly TxnOperation[], reader: StateReader): TxnError[] {
  if (reader.count(kvTable) <= MAX_PROPOSED_TREE_KEYS) return [];
  const OpIndex = operations.findIndex(
    (each) => 'KV' in each && each.KV.Verb === 'get-tree' && [...reader.scan(kvTable, each.KV.Key)].length > MAX_PROPOSED_TREE_KEYS,
  );
  return OpIndex < 0 ? [] : [{ OpIndex, What: treeTooLarge(MAX_PROPOSED_TREE_KEYS) }];
}

/** Transactions require the same permissions as all other writes (CVE-2021-38698). */
function checkOperation(operation: TxnOperation, authorizer: Authorizer, reader: StateReader): void {
  if ('KV' in operation) return checkKv(operation.KV, authorizer);
  if ('Node' in operation) {
    if (!requireCatalogVerb('node', operation.Node.Verb)) return;
    assertNode(operation.Node.Node);
    return requireNodeWrite(authorizer, reader, operation.Node.Node);
  }
  if ('Service' in operation) return checkService(operation.Service, authorizer, reader);
  if ('Check' in operation) return checkCheck(operation.Check, authorizer, reader);
  throw new LictorError('invalid-argument', 'unknown operation type');
}

type OperationOf<Kind extends string> = Extract<TxnOperation, { readonly [K in Kind]: object }>[Kind];

/**
 * Requires write permission for the named service and for the service that the instance id belongs to now, so that an id cannot bypass the
 * check of the name.
 */
function checkService({ Verb, Node, Service }: OperationOf<'Service'>, authorizer: Authorizer, reader: StateReader): void {
  if (!requireCatalogVerb('service', Verb)) return;
  // Removals must contain a valid service, too, as in Consul.
  assertService(Service);
  refusePeers([Service]);
  requireAccess(authorizer, 'service', Service.Service, 'write');
  if (Service.Kind === 'connect-proxy') requireAccess(authorizer, 'service', Service.Proxy.DestinationServiceName, 'write');
  const existing = reader.peek(servicesTable, serviceKey(Node, Service.ID));
  if (existing !== undefined) requireAccess(authorizer, 'service', existing.Service, 'write');
}

/**
 * Uses the service name of the instance, not the one in the check. Otherwise a caller could turn a service critical that it may not write.
 */
function checkCheck({ Verb, Check }: OperationOf<'Check'>, authorizer: Authorizer, reader: StateReader): void {
  if (!requireCatalogVerb('check', Verb)) return;
  assertCheck(Check);
  refusePeers([Check]);
  if (concernsNode(Check)) requireAccess(authorizer, 'node', Check.Node, 'write');
  const existing = reader.peek(checksTable, checkKey(Check.Node, Check.CheckID));
  for (const { ServiceID, ServiceName } of existing === undefined ? [Check] : [Check, existing]) {
    const service = ServiceID === '' ? undefined : reader.peek(servicesTable, serviceKey(Check.Node, ServiceID));
    if (ServiceID === '') requireAccess(authorizer, 'node', Check.Node, 'write');
    else requireAccess(authorizer, 'service', service?.Service ?? ServiceName, 'write');
  }
}

function checkKv(operation: OperationOf<'KV'>, authorizer: Authorizer): void {
  const { Verb, Key } = operation;
  if (Key === '' && Verb !== 'delete-tree') throw rejected('Must provide key');
  if (!TXN_KV_VERBS.includes(Verb)) throw rejected(`unknown KV operation: ${String(Verb)}`);
  // The results of reads are filtered afterwards, as in every list.
  if (Verb === 'get' || Verb === 'get-or-empty' || Verb === 'get-tree') return;
  if (Verb === 'check-session' || Verb === 'check-index') return requireAccess(authorizer, 'key', Key, 'read');
  (Verb === 'delete-tree' ? requireAccessBelow : requireAccess)(authorizer, 'key', Key, 'write');
}

/** Validates the verb and returns whether it writes. @throws LictorError `rejected` */
function requireCatalogVerb(kind: string, verb: (typeof TXN_CATALOG_VERBS)[number]): boolean {
  if (!TXN_CATALOG_VERBS.includes(verb)) throw rejected(`unknown ${kind} operation: ${String(verb)}`);
  return verb !== 'get';
}

function isWrite(operation: TxnOperation): boolean {
  if ('KV' in operation) return !READ_KV_VERBS.has(operation.KV.Verb);
  if ('Node' in operation) return operation.Node.Verb !== 'get';
  if ('Service' in operation) return operation.Service.Verb !== 'get';
  return operation.Check.Verb !== 'get';
}

const READ_KV_VERBS: ReadonlySet<string> = new Set(['get', 'get-or-empty', 'get-tree', 'check-index', 'check-session', 'check-not-exists']);

function mayRead(authorizer: Authorizer, result: TxnResult): boolean {
  if ('KV' in result) return authorizer.allows('key', result.KV.Key, 'read');
  if ('Node' in result) return authorizer.allows('node', result.Node.Node, 'read');
  if ('Service' in result) return authorizer.allows('service', result.Service.Service, 'read');
  const { Node, ServiceName } = result.Check;
  return ServiceName === '' ? authorizer.allows('node', Node, 'read') : authorizer.allows('service', ServiceName, 'read');
}

/**
 * Turns each `get` of a key that the caller may not read into `get-or-empty`. A `get` fails for a missing key, which would reveal whether
 * the key exists.
 */
function hideKeyExistence(operations: readonly TxnOperation[], authorizer: Authorizer): readonly TxnOperation[] {
  return operations.map((operation) => {
    const isProbe = 'KV' in operation && operation.KV.Verb === 'get' && !authorizer.allows('key', operation.KV.Key, 'read');
    return isProbe ? { KV: { ...operation.KV, Verb: 'get-or-empty' } } : operation;
  });
}

/** Wraps a reader as a transaction for operations that only read. Keys that the caller may not read appear not to exist. */
function readOnly(reader: StateReader, context: ReadContext): StateTxn {
  const refuse = (): never => {
    throw new LictorError('internal', 'a read transaction wrote');
  };
  return {
    index: reader.appliedIndex,
    timeMs: 0,
    appliedIndex: reader.appliedIndex,
    get: (table, key) =>
      table.name === kvTable.name && !context.authorizer.allows('key', key, 'read') ? undefined : reader.get(table, key),
    scan: (table, prefix = '') => reader.scan(table, prefix, table.name === kvTable.name ? keyFilter(context, prefix) : undefined),
    find: (table, index, value) => reader.find(table, index, value),
    count: (table) => reader.count(table),
    peek: (table, key) => reader.peek(table, key),
    resultIndex: () => reader.resultIndex(),
    dependencies: () => reader.dependencies(),
    put: refuse,
    remove: refuse,
    reapTombstones: refuse,
  };
}
