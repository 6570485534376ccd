import type { KvEntry } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createTestStore } from '../testing/store.ts';
import type { StateStore } from './store.ts';
import { kvTable } from './tables/kv.ts';
import type { StateReader } from './types.ts';

const entry = (Key: string, Session = ''): KvEntry => ({
  Key,
  Session,
  Value: new Uint8Array(),
  Flags: 0,
  LockIndex: 0,
  CreateIndex: 0,
  ModifyIndex: 0,
});

function stampOf(store: StateStore, query: (reader: StateReader) => unknown) {
  const reader = store.reader();
  query(reader);
  return store.changeClock.stamp(reader.dependencies());
}

describe('a stamp of the change clock', () => {
  it('is outdated by every change that wakes a blocked query', () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'b', '/', '\0'), maxLength: 4 });
    const queries = fc.oneof(
      name.map((key) => (reader: StateReader) => reader.get(kvTable, key)),
      name.map((prefix) => (reader: StateReader) => reader.scan(kvTable, prefix)),
      fc.constantFrom('s', 't').map((session) => (reader: StateReader) => reader.find(kvTable, 'session', session)),
      fc.constant((reader: StateReader) => reader.count(kvTable)),
    );
    const changes = fc.array(fc.tuple(name, fc.constantFrom('', 's', 't', undefined)), { maxLength: 12 });
    fc.assert(
      fc.property(queries, changes, (query, written) => {
        const state = createTestStore();
        const { store } = state;
        for (const [key, session] of written) {
          const reader = store.reader();
          query(reader);
          const stamp = store.changeClock.stamp(reader.dependencies());
          const waiter = store.notifier.wait(reader.dependencies(), () => undefined);
          expect(store.changeClock.isCurrent(stamp)).toBe(true);
          state.write((txn) => (session === undefined ? txn.remove(kvTable, key) : txn.put(kvTable, entry(key, session))));
          if (!waiter.isArmed) expect(store.changeClock.isCurrent(stamp)).toBe(false);
        }
      }),
    );
  });

  it('outlasts changes of other keys and folders', () => {
    const state = createTestStore();
    const { store } = state;
    const stamps = [stampOf(store, (reader) => reader.get(kvTable, 'web/color')), stampOf(store, (reader) => reader.scan(kvTable, 'web/'))];
    for (let count = 0; count < 40; count++) state.write((txn) => txn.put(kvTable, entry(`db/${count}`)));
    expect(stamps.map((stamp) => store.changeClock.isCurrent(stamp))).toEqual([true, true]);
  });

  it('is never current when it was taken in the middle of a batch that changes its data', () => {
    const { store } = createTestStore();
    store.apply(1, 0, (txn) => Boolean(txn.put(kvTable, entry('a'))));
    const stamp = stampOf(store, (reader) => reader.get(kvTable, 'a'));
    store.commit();
    expect(store.changeClock.isCurrent(stamp)).toBe(false);
  });

  it('is outdated when the state is replaced, unlike later ones', () => {
    const { store } = createTestStore();
    const read = (reader: StateReader): unknown => reader.get(kvTable, 'a');
    const before = stampOf(store, read);
    store.replace(new Map(), 7);
    expect([before, stampOf(store, read)].map((stamp) => store.changeClock.isCurrent(stamp))).toEqual([false, true]);
  });
});
