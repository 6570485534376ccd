import type { HealthCheck, Session } from '@lictor/protocol/internal';
import { checksTable, sessionChecksKey } from '../state/tables/catalog.ts';
import { compositeKey, rowKey } from '../state/tables/keys.ts';
import { kvTable, lockDelaysTable, MAX_LOCK_DELAY_MS, sessionsTable } from '../state/tables/kv.ts';
import { preparedQueriesTable, preparedQueryKey } from '../state/tables/prepared-queries.ts';
import type { StateTxn } from '../state/types.ts';

/** Invalidates all sessions of a node that is being removed. */
export function invalidateSessionsForNode(txn: StateTxn, node: string): void {
  for (const session of txn.find(sessionsTable, 'node', rowKey(node))) destroySession(txn, session);
}

/** Invalidates all sessions that depend on a check which turned critical or is being removed. */
export function invalidateSessionsForCheck(txn: StateTxn, node: string, checkId: string): void {
  for (const session of txn.find(sessionsTable, 'check', compositeKey(node, checkId))) destroySession(txn, session);
}

/**
 * Invalidates a session. Checks of type `session` that follow it turn critical, which invalidates the sessions that depend on them, and so
 * on. It uses a list instead of recursion, because clients control the length of such a chain.
 */
export function destroySession(txn: StateTxn, session: Session): void {
  const ending = [session];
  for (let next = ending.pop(); next !== undefined; next = ending.pop()) {
    if (txn.peek(sessionsTable, next.ID) === undefined) continue;
    removeSession(txn, next);
    for (const check of failSessionChecks(txn, next)) {
      for (const other of txn.find(sessionsTable, 'check', compositeKey(check.Node, check.CheckID))) ending.push(other);
    }
  }
}

/**
 * Removes the session and its prepared queries. Keys that it had locked are released or deleted, and cannot be locked again during the
 * session's lock delay.
 */
function removeSession(txn: StateTxn, session: Session): void {
  txn.remove(sessionsTable, session.ID);
  for (const query of txn.find(preparedQueriesTable, 'session', session.ID)) txn.remove(preparedQueriesTable, preparedQueryKey(query.ID));
  const delayMs = Math.min(session.LockDelay, MAX_LOCK_DELAY_MS);
  for (const entry of txn.find(kvTable, 'session', session.ID)) {
    if (session.Behavior === 'delete') txn.remove(kvTable, entry.Key);
    else txn.put(kvTable, { ...entry, Session: '' });
    if (delayMs > 0) txn.put(lockDelaysTable, { Key: entry.Key, ExpiresMs: txn.timeMs + delayMs, CreateIndex: 0, ModifyIndex: 0 });
  }
}

/** Sets the checks of type `session` that follow this session's name on its node to passing. */
export function passSessionChecks(txn: StateTxn, session: Session): void {
  for (const check of checksOf(txn, session)) setStatus(txn, check, 'passing', `Session '${session.ID}' in force`);
}

/**
 * Sets the checks that followed a removed session to critical and returns them. When the node has another session of that name, the checks
 * follow that one instead.
 */
export function failSessionChecks(txn: StateTxn, removed: Session): readonly HealthCheck[] {
  const checks = checksOf(txn, removed);
  if (checks.length === 0) return [];
  for (const other of txn.find(sessionsTable, 'node', rowKey(removed.Node))) {
    if (other.Name !== removed.Name) continue;
    passSessionChecks(txn, other);
    return [];
  }
  for (const check of checks) setStatus(txn, check, 'critical', `Session '${removed.ID}' is invalid`);
  return checks;
}

function checksOf(txn: StateTxn, session: Session): readonly HealthCheck[] {
  if (session.Name === '') return [];
  const found = [...txn.find(checksTable, 'session', sessionChecksKey(session.Node, session.Name))];
  return found.filter((check) => check.Definition.SessionName === session.Name);
}

function setStatus(txn: StateTxn, check: HealthCheck, status: HealthCheck['Status'], output: string): void {
  if (check.Status === status && check.Output === output) return;
  txn.put(checksTable, { ...check, Status: status, Output: output });
}
