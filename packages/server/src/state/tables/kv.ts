import { type KvEntry, kvEntry, raftIndex, schema, type Session, session } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { compositeKey, rowKey } from './keys.ts';

const { float, object, string } = schema;

/** KV entries by key; locked ones also by the session that holds the lock. */
export const kvTable: Table<KvEntry> = {
  name: 'kv',
  schema: kvEntry,
  key: (entry) => entry.Key,
  indexes: { session: (entry) => (entry.Session === '' ? NO_SESSION : [entry.Session]) },
};

const NO_SESSION: readonly string[] = [];

/** Sessions by id, indexed by node and by each health check that they depend on. */
export const sessionsTable: Table<Session> = {
  name: 'sessions',
  schema: session,
  key: (session) => session.ID,
  indexes: {
    node: (session) => [rowKey(session.Node)],
    check: (session) => sessionCheckIds(session).map((checkId) => compositeKey(session.Node, checkId)),
  },
};

/** The checks that invalidate the session when one of them turns critical. */
export function sessionCheckIds(session: Session): string[] {
  return [...session.NodeChecks, ...session.ServiceChecks.map((check) => check.ID)];
}

/**
 * A key whose lock was released because its session was invalidated. No session may lock it before `ExpiresMs`, so that the former holder
 * has time to notice the loss (Consul documentation: sessions, `lock-delay`).
 *
 * Consul keeps lock delays in each server's memory, by that server's clock. Here they are replicated: the expiry counts from the timestamp
 * of the entry that ended the session and is compared with the timestamp of the entry that locks, so every server decides the same, also
 * after a restart.
 */
const lockDelay = object({
  Key: string(),
  /** Milliseconds since the epoch, by the clocks of the leaders that proposed the entries. */
  ExpiresMs: float(),
  ...raftIndex,
});
export type LockDelay = schema.Immutable<schema.Infer<typeof lockDelay>>;

export const lockDelaysTable: Table<LockDelay> = { name: 'lock-delays', schema: lockDelay, key: (row) => row.Key, indexes: {} };

/** The longest lock delay. A longer remainder means that a leader's clock was set back; the delay then counts as expired. */
export const MAX_LOCK_DELAY_MS = 60_000;
