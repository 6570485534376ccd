import type { KvEntry, TxnError, TxnOperation, TxnReply, TxnResult } from '@lictor/protocol/internal';
import { kvTable } from '../../state/tables/kv.ts';
import type { StateTxn } from '../../state/types.ts';
import { txnCheck, txnNode, txnService } from '../catalog/txn.ts';
import { CommandFailure, type CommandHandlers, Rollback } from '../command.ts';
import { isKvWrite, isLockDelayed, kvCas, kvDelete, kvDeleteCas, kvDeleteTree, kvLock, kvSet, kvUnlock } from './kv.ts';

export const TXN_APPLY = 'txn.apply';
/** Consul's limit for one transaction. */
export const MAX_TXN_OPERATIONS = 128;
/** Earlier versions fail at about this size of a tree, so a log entry that reads a larger one has to fail on every server. */
const MAX_TREE_KEYS = 125_000;

export interface TxnApplyBody {
  readonly operations: readonly TxnOperation[];
}

export const txnCommands = { [TXN_APPLY]: applyTxn } satisfies CommandHandlers;

const KINDS: ReadonlySet<string> = new Set(['KV', 'Node', 'Service', 'Check']);

export type TxnKvOperation = Extract<TxnOperation, { readonly KV: object }>['KV'];

function applyTxn(txn: StateTxn, body: TxnApplyBody): TxnReply | Rollback<TxnReply> | CommandFailure {
  if (!Array.isArray(body?.operations) || body.operations.length > MAX_TXN_OPERATIONS) {
    return new CommandFailure('invalid-argument', `malformed command ${TXN_APPLY}`);
  }
  const reply = runTxn(txn, body.operations, MAX_TREE_KEYS);
  return reply.Errors.length > 0 ? new Rollback(reply) : reply;
}

/** Runs every operation, even after one failed, so that the reply reports all errors at once, as in Consul. */
export function runTxn(txn: StateTxn, operations: readonly TxnOperation[], maxTreeKeys = Infinity): TxnReply {
  const results: TxnResult[] = [];
  const errors: TxnError[] = [];
  operations.forEach((operation, position) => {
    const outcome = runOperation(txn, operation);
    if (typeof outcome === 'string') errors.push({ OpIndex: position, What: outcome });
    else if (outcome.length > maxTreeKeys) errors.push({ OpIndex: position, What: treeTooLarge(maxTreeKeys) });
    else for (const result of outcome) results.push(result);
  });
  return errors.length > 0 ? { Results: [], Errors: errors } : { Results: results, Errors: [] };
}

export function treeTooLarge(maxKeys: number): string {
  return `a transaction that writes can read a tree of at most ${maxKeys} keys`;
}

function runOperation(txn: StateTxn, operation: TxnOperation): readonly TxnResult[] | string {
  if (!isOperation(operation)) return 'unknown operation type';
  if ('KV' in operation) return isKvWrite(operation.KV) ? txnKv(txn, operation.KV) : 'malformed KV operation';
  const outcome = runCatalogOperation(txn, operation);
  if (typeof outcome === 'string') return outcome;
  return outcome === undefined ? [] : [outcome];
}

function runCatalogOperation(txn: StateTxn, operation: Exclude<TxnOperation, { readonly KV: object }>): TxnResult | undefined | string {
  if ('Node' in operation) return txnNode(txn, operation.Node);
  if ('Service' in operation) return txnService(txn, operation.Service);
  return txnCheck(txn, operation.Check);
}

/** An operation has exactly one member, and its value is an object. */
function isOperation(value: unknown): value is TxnOperation {
  if (typeof value !== 'object' || value === null) return false;
  const members = Object.entries(value);
  return members.length === 1 && members.every(([kind, member]) => KINDS.has(kind) && typeof member === 'object' && member !== null);
}

/** Runs one KV operation of a transaction. A returned string is the error for which the transaction must roll back. */
function txnKv(txn: StateTxn, operation: TxnKvOperation): readonly TxnResult[] | string {
  switch (operation.Verb) {
    case 'get':
    case 'get-or-empty':
    case 'get-tree':
      return readKv(txn, operation);
    case 'check-index':
    case 'check-session':
    case 'check-not-exists':
      return checkKv(txn, operation);
    default:
      return writeKv(txn, operation);
  }
}

function readKv(txn: StateTxn, { Verb, Key, Flags, Session }: TxnKvOperation): readonly TxnResult[] | string {
  if (Verb === 'get-tree') return [...txn.scan(kvTable, Key)].map((entry) => ({ KV: entry }));
  const entry = txn.get(kvTable, Key);
  if (entry !== undefined) return [{ KV: entry }];
  if (Verb === 'get') return `key ${JSON.stringify(Key)} doesn't exist`;
  return [{ KV: { LockIndex: 0, Key, Flags, Value: null, Session, CreateIndex: 0, ModifyIndex: 0 } }];
}

function checkKv(txn: StateTxn, { Verb, Key, ModifyIndex, Session }: TxnKvOperation): readonly TxnResult[] | string {
  const entry = txn.get(kvTable, Key);
  const key = JSON.stringify(Key);
  if (Verb === 'check-not-exists') return entry === undefined ? [] : `key ${key} exists`;
  const subject = Verb === 'check-index' ? 'index' : 'session';
  if (entry === undefined) return `failed to check ${subject}, key ${key} doesn't exist`;
  if (Verb === 'check-index' && entry.ModifyIndex !== ModifyIndex) {
    return `failed index check for key ${key}, current modify index ${entry.ModifyIndex} != ${ModifyIndex}`;
  }
  if (Verb === 'check-session' && entry.Session !== Session) {
    return `failed session check for key ${key}, current session ${JSON.stringify(entry.Session)} != ${JSON.stringify(Session)}`;
  }
  return withoutValue(entry);
}

function writeKv(txn: StateTxn, operation: TxnKvOperation): readonly TxnResult[] | string {
  const key = JSON.stringify(operation.Key);
  switch (operation.Verb) {
    case 'set':
      return withoutValue(kvSet(txn, operation));
    case 'cas':
      return resultOf(kvCas(txn, operation), `failed to set key ${key}, index is stale`);
    case 'lock':
      if (isLockDelayed(txn, operation.Key, txn.timeMs)) return `failed to lock key ${key} due to lock delay`;
      return resultOf(kvLock(txn, operation), `failed to lock key ${key}, lock is already held`);
    case 'unlock':
      return resultOf(kvUnlock(txn, operation), `failed to unlock key ${key}, lock isn't held, or is held by another session`);
    case 'delete':
      kvDelete(txn, operation.Key);
      return [];
    case 'delete-cas':
      return kvDeleteCas(txn, operation.Key, operation.ModifyIndex) ? [] : `failed to delete key ${key}, index is stale`;
    case 'delete-tree':
      kvDeleteTree(txn, operation.Key);
      return [];
    default:
      return `unknown KV verb ${JSON.stringify(operation.Verb)}`;
  }
}

function resultOf(written: KvEntry | undefined | CommandFailure, refusal: string): readonly TxnResult[] | string {
  if (written instanceof CommandFailure) return written.message;
  return written === undefined ? refusal : withoutValue(written);
}

/** The results of writes omit the value, as in Consul. */
function withoutValue(entry: KvEntry): readonly TxnResult[] {
  return [{ KV: { ...entry, Value: null } }];
}
