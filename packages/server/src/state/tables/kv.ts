import { type KvEntry, kvEntry } from '@lictor/protocol/internal';
import type { Table } from '../types.ts';

/** KV entries by key; locked ones also by the session that holds the lock. */
export const kvTable: Table<KvEntry> = {
  name: 'kv',
  schema: kvEntry,
  key: (entry) => entry.Key,
  indexes: { session: (entry) => (entry.Session === '' ? NO_SESSION : [entry.Session]) },
};

const NO_SESSION: readonly string[] = [];
