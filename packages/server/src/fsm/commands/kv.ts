import { isObject } from '@lictor/base';
import { KV_OPERATIONS, type KvEntry, type KvOperation, type KvWrite } from '@lictor/protocol/internal';
import { kvTable, lockDelaysTable, MAX_LOCK_DELAY_MS, sessionsTable } from '../../state/tables/kv.ts';
import type { StateReader, StateTxn } from '../../state/types.ts';
import { CommandFailure, type CommandHandlers } from '../command.ts';

export const KV_APPLY = 'kv.apply';

export interface KvApplyBody {
  readonly operation: KvOperation;
  readonly entry: KvWrite;
}

export const kvCommands = { [KV_APPLY]: applyKv } satisfies CommandHandlers;

/** Returns false when a compare-and-set, lock or unlock did not apply. */
function applyKv(txn: StateTxn, body: KvApplyBody, timeMs: number): boolean | CommandFailure {
  if (!isKvOperation(body?.operation) || !isKvWrite(body.entry)) {
    return new CommandFailure('invalid-argument', `malformed command ${KV_APPLY}`);
  }
  const { operation, entry } = body;
  switch (operation) {
    case 'set':
      kvSet(txn, entry);
      return true;
    case 'cas':
      return kvCas(txn, entry) !== undefined;
    case 'delete':
      kvDelete(txn, entry.Key);
      return true;
    case 'delete-cas':
      return kvDeleteCas(txn, entry.Key, entry.ModifyIndex);
    case 'delete-tree':
      kvDeleteTree(txn, entry.Key);
      return true;
    case 'lock':
      return isLockDelayed(txn, entry.Key, timeMs) ? false : applied(kvLock(txn, entry));
    case 'unlock':
      return applied(kvUnlock(txn, entry));
  }
}

function applied(written: object | undefined | CommandFailure): boolean | CommandFailure {
  return written instanceof CommandFailure ? written : written !== undefined;
}

/** Writes the value and flags and keeps the lock. A write that changes nothing keeps the ModifyIndex and wakes no blocking query. */
export function kvSet(txn: StateTxn, write: KvWrite): KvEntry {
  const existing = txn.peek(kvTable, write.Key);
  return store(txn, existing, write, existing?.Session ?? '', existing?.LockIndex ?? 0);
}

/** Returns undefined when `ModifyIndex` is not the current index. Index 0 requires that the key does not exist. */
export function kvCas(txn: StateTxn, write: KvWrite): KvEntry | undefined {
  const existing = txn.peek(kvTable, write.Key);
  return (existing?.ModifyIndex ?? 0) === write.ModifyIndex ? kvSet(txn, write) : undefined;
}

export function kvDelete(txn: StateTxn, key: string): void {
  txn.remove(kvTable, key);
}

/** Also returns true when there is no such key. */
export function kvDeleteCas(txn: StateTxn, key: string, modifyIndex: number): boolean {
  const existing = txn.peek(kvTable, key);
  if (existing !== undefined && existing.ModifyIndex !== modifyIndex) return false;
  txn.remove(kvTable, key);
  return true;
}

export function kvDeleteTree(txn: StateTxn, prefix: string): void {
  for (const entry of txn.scan(kvTable, prefix)) txn.remove(kvTable, entry.Key);
}

/** Returns undefined when another session holds the lock. */
export function kvLock(txn: StateTxn, write: KvWrite): KvEntry | undefined | CommandFailure {
  if (write.Session === '') return new CommandFailure('rejected', 'missing session');
  if (txn.peek(sessionsTable, write.Session) === undefined) {
    return new CommandFailure('rejected', `invalid session ${JSON.stringify(write.Session)}`);
  }
  const existing = txn.peek(kvTable, write.Key);
  if (existing !== undefined && existing.Session !== '' && existing.Session !== write.Session) return undefined;
  txn.remove(lockDelaysTable, write.Key);
  const acquires = existing?.Session === write.Session ? 0 : 1;
  return store(txn, existing, write, write.Session, (existing?.LockIndex ?? 0) + acquires);
}

/** Returns undefined when the session does not hold the lock. */
export function kvUnlock(txn: StateTxn, write: KvWrite): KvEntry | undefined | CommandFailure {
  if (write.Session === '') return new CommandFailure('rejected', 'missing session');
  const existing = txn.peek(kvTable, write.Key);
  if (existing?.Session !== write.Session) return undefined;
  return store(txn, existing, write, '', existing.LockIndex);
}

/** Whether the key's lock delay is still running, so that no session may acquire the lock. */
export function isLockDelayed(reader: StateReader, key: string, timeMs: number): boolean {
  const delay = reader.peek(lockDelaysTable, key);
  if (delay === undefined) return false;
  const remainingMs = delay.ExpiresMs - timeMs;
  return remainingMs > 0 && remainingMs <= MAX_LOCK_DELAY_MS;
}

function store(txn: StateTxn, existing: KvEntry | undefined, write: KvWrite, session: string, lockIndex: number): KvEntry {
  const next: KvEntry = {
    LockIndex: lockIndex,
    Key: write.Key,
    Flags: write.Flags,
    Value: write.Value,
    Session: session,
    CreateIndex: 0,
    ModifyIndex: 0,
  };
  return existing !== undefined && isSame(existing, next) ? existing : txn.put(kvTable, next);
}

function isSame(left: KvEntry, right: KvEntry): boolean {
  return (
    left.Session === right.Session &&
    left.LockIndex === right.LockIndex &&
    left.Flags === right.Flags &&
    Buffer.compare(left.Value, right.Value) === 0
  );
}

/**
 * Checks the types of a log entry's fields before it changes the KV table: entries of another version or a faulty leader may have others.
 *
 * It is written by hand because KV writes are the most frequent commands: `schema.guard(kvWrite)`, its simple form, takes several times as long.
 */
export function isKvWrite(value: unknown): value is KvWrite {
  if (!isObject(value)) return false;
  const { Key, Value, Flags, Session, ModifyIndex } = value;
  return (
    typeof Key === 'string' &&
    Value instanceof Uint8Array &&
    isFlags(Flags) &&
    typeof Session === 'string' &&
    typeof ModifyIndex === 'number' &&
    Number.isSafeInteger(ModifyIndex)
  );
}

export function isKvOperation(value: unknown): value is KvOperation {
  return KV_OPERATIONS.some((operation) => operation === value);
}

function isFlags(value: unknown): boolean {
  if (typeof value === 'bigint') return value >= 0n && value < 2n ** 64n;
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}
