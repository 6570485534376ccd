import { readdirSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import { runToEnd } from '@lictor/base';
import { type KvOperation, raftIndex } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeMsgpack } from '../../msgpack/codec.ts';
import { MAX_ENTRY_VALUES } from '../../msgpack/measure.ts';
import { StateStore } from '../../state/store.ts';
import { ALL_TABLES } from '../../state/tables/index.ts';
import { kvTable } from '../../state/tables/kv.ts';
import { createTestStore, type TestStore } from '../../testing/index.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { COMMAND_HANDLERS } from '../commands/index.ts';
import { SnapshotDecoder } from './decode.ts';
import { encodeSnapshot } from './encode.ts';
import { endRecord, MAX_RECORD_BYTES, RECORD_TYPES, SNAPSHOT_FORMAT, SNAPSHOT_VERSION } from './format.ts';

const kvWrite = fc.record({
  operation: fc.constantFrom<KvOperation>('set', 'delete', 'delete-tree', 'cas'),
  key: fc.constantFrom('a', 'a/b', 'a/c', 'b', ''),
  flags: fc.oneof(fc.nat(), fc.bigInt({ min: 2n ** 53n, max: 2n ** 64n - 1n })),
  value: fc.uint8Array({ maxLength: 4 }),
});
type KvStep = (typeof kvWrite)['generate'] extends (...args: never) => { value: infer Step } ? Step : never;

function encode(store: StateStore): Buffer {
  return Buffer.concat([...encodeSnapshot(store.snapshot())]);
}

function restored(bytes: Uint8Array): StateStore {
  const store = new StateStore();
  const { tables, lastIndex } = decodeSnapshotNow(bytes);
  store.replace(tables, lastIndex);
  return store;
}

function run(steps: readonly KvStep[], test: TestStore = createTestStore()): TestStore {
  for (const { operation, key, flags, value } of steps) {
    test.apply('kv.apply', { operation, entry: { Key: key, Value: value, Flags: flags, Session: '', ModifyIndex: 0 } });
  }
  return test;
}

describe('FSM snapshot', () => {
  it('has the same bytes for the same log, and restores an equal state', () => {
    fc.assert(
      fc.property(fc.array(kvWrite, { maxLength: 40 }), fc.array(kvWrite, { maxLength: 5 }), (steps, more) => {
        const first = run(steps);
        const bytes = encode(first.store);
        expect(encode(run(steps).store).equals(bytes)).toBe(true);
        const second = restored(bytes);
        expect(encode(second).equals(bytes)).toBe(true);
        for (const prefix of ['', 'a', 'a/', 'x']) {
          const [before, after] = [first.store.reader(), second.reader()];
          expect(after.scan(kvTable, prefix)).toEqual(before.scan(kvTable, prefix));
          expect(after.resultIndex()).toBe(before.resultIndex());
        }
        expect(encode(run(more, createTestStore(COMMAND_HANDLERS, second)).store)).toEqual(encode(run(more, first).store));
      }),
      { numRuns: 100 },
    );
  });

  it('keeps the index of a bucket whose last change was a removal', () => {
    const test = createTestStore();
    for (const Key of ['a', 'b']) test.write((txn) => txn.put(kvTable, { ...EMPTY, Key, Session: 's' }));
    test.write((txn) => txn.remove(kvTable, 'a'));
    test.write((txn) => txn.put(kvTable, { ...EMPTY, Key: 'c', Session: 't' }));
    test.write((txn) => txn.remove(kvTable, 'c'));
    for (const session of ['s', 't']) {
      const [before, after] = [test.store.reader(), restored(encode(test.store)).reader()];
      expect(after.find(kvTable, 'session', session)).toEqual(before.find(kvTable, 'session', session));
      expect(after.resultIndex()).toBe(before.resultIndex());
    }
  });

  it('is rejected with a LictorError when any byte is damaged', () => {
    const bytes = encode(run([{ operation: 'set', key: 'a', flags: 1, value: Uint8Array.of(1, 2, 3) }]).store);
    for (let at = 0; at < bytes.length; at++) {
      const flipped = Buffer.from(bytes);
      flipped[at] = (flipped[at] ?? 0) ^ 0x01;
      expect(() => decodeSnapshotNow(flipped), `byte ${at}`).toThrow(/^failed to restore snapshot/);
      expect(() => decodeSnapshotNow(bytes.subarray(0, at)), `cut at ${at}`).toThrow(/^failed to restore snapshot/);
    }
  });

  it('can be decoded from pieces of any size without buffering more than a record', () => {
    const keys = ['a', 'a/b', 'a/c', 'b', 'a'] as const;
    const steps = keys.map((key, at) => ({ operation: 'set' as const, key, flags: at, value: Uint8Array.of(at) }));
    const bytes = encode(run(steps).store);
    fc.assert(
      fc.property(fc.infiniteStream(fc.integer({ min: 0, max: 200 })), (sizes) => {
        const decoder = new SnapshotDecoder(ALL_TABLES);
        for (let at = 0; at < bytes.length; ) {
          const size = sizes.next().value;
          decoder.push(bytes.subarray(at, at + size));
          at += size;
        }
        const { tables, lastIndex } = runToEnd(decoder.finish());
        const store = new StateStore();
        store.replace(tables, lastIndex);
        expect(encode(store).equals(bytes)).toBe(true);
      }),
      { numRuns: 50 },
    );
  });

  it('keeps the records of an index with long values within what released servers read', () => {
    const test = createTestStore();
    const row = (Key: string, Session: string) => ({
      Key,
      Session,
      Value: Buffer.of(),
      Flags: 0,
      LockIndex: 0,
      CreateIndex: 0,
      ModifyIndex: 0,
    });
    for (let name = 0; name < 100; name++) {
      test.write((txn) => ['a', 'b'].map((key) => txn.put(kvTable, row(`${key}${name}`, String(name).padEnd(100_000)))));
      test.write((txn) => txn.remove(kvTable, `b${name}`));
    }
    expect(Math.max(...[...encodeSnapshot(test.store.snapshot())].map(({ length }) => length))).toBeLessThan(8 * 1024 * 1024);
  });

  it('restores a row with more values than a log entry has, as a check has with the tags of its service', () => {
    const test = createTestStore();
    const Tags = Array.from({ length: MAX_ENTRY_VALUES }, () => '');
    const row = { Key: 'a', Session: '', Value: Buffer.of(), Flags: 0, LockIndex: 0, CreateIndex: 0, ModifyIndex: 0, Tags };
    test.write((txn) => txn.put(kvTable, row));
    expect(restored(encode(test.store)).reader().count(kvTable)).toBe(1);
  });

  it('does not make the decoder buffer a forged length', () => {
    const decoder = new SnapshotDecoder(ALL_TABLES);
    const announced = Buffer.from([0xde, 0x00, 0x01, 0xa1, 0x61, 0xc6, 0x7f, 0xff, 0xff, 0xff]);
    expect(() => {
      decoder.push(announced);
      for (let halves = 0; halves < 3; halves++) decoder.push(Buffer.alloc(MAX_RECORD_BYTES / 2));
    }).toThrow('a record is too large');
  });

  it('starts like Consul’s snapshots, with a msgpack map that has LastIndex', () => {
    const store = new StateStore();
    store.apply(7, 0, () => true);
    const bytes = encode(store);
    expect(bytes[0]).toBe(0xde);
    expect(bytes.subarray(3, 13).toString('latin1')).toBe('\xa9LastIndex');
  });
});

describe('the table registry', () => {
  it('lists every table that state/tables declares', async () => {
    const folder = new URL('../../state/tables/', import.meta.url);
    const files = readdirSync(folder).filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts') && name !== 'index.ts');
    const declared: unknown[] = [];
    for (const name of files) {
      const exported = (await import(new URL(name, folder).href)) as Record<string, unknown>;
      declared.push(
        ...Object.entries(exported)
          .filter(([symbol]) => symbol.endsWith('Table'))
          .map(([, table]) => table),
      );
    }
    expect(new Set(ALL_TABLES)).toEqual(new Set(declared));
    expect(new Set(ALL_TABLES.map((table) => table.name)).size).toBe(ALL_TABLES.length);
  });
});

const EMPTY = { LockIndex: 0, Flags: 0, Value: Buffer.alloc(0), CreateIndex: 0, ModifyIndex: 0 };

describe('a snapshot with a valid checksum', () => {
  const good = { Key: 'a', Value: new Uint8Array(1), Flags: 0, Session: '', LockIndex: 0, CreateIndex: 1, ModifyIndex: 1 };
  const kvTableRecord = { Record: 'table', Table: 'kv', Index: 1, Extinctions: {} };
  const sealed = (...records: readonly (readonly [type: number, record: object])[]): Buffer => {
    const header = encodeMsgpack({ LastIndex: 1, Format: SNAPSHOT_FORMAT, Version: SNAPSHOT_VERSION });
    const body = Buffer.concat([header, ...records.flatMap(([type, record]) => [Buffer.of(type), encodeMsgpack(record)])]);
    return Buffer.concat([body, Buffer.of(RECORD_TYPES.index), encodeMsgpack(endRecord(crc32(body)))]);
  };

  it('is accepted when its rows are valid', () => {
    const bytes = sealed([RECORD_TYPES.index, kvTableRecord], [RECORD_TYPES.row('kv'), good]);
    expect(restored(bytes).reader().get(kvTable, 'a')).toMatchObject({ Key: 'a', Value: Buffer.alloc(1) });
  });

  it.each<[what: string, change: object]>([
    ['no key', { Key: undefined }],
    ['a key that is no text', { Key: null }],
    ['a value that is no bytes', { Value: 'text' }],
    ['flags below 0', { Flags: -1 }],
    ['no session', { Session: 7 }],
    ['an index that is no number', { ModifyIndex: '1' }],
  ])('is rejected for a row with %s', (_what, change) => {
    const bytes = sealed([RECORD_TYPES.index, kvTableRecord], [RECORD_TYPES.row('kv'), { ...good, ...change }]);
    expect(() => restored(bytes)).toThrow(/^failed to restore snapshot: a row /);
  });

  it('is rejected for a config entry that cannot be decoded or has an unknown kind', () => {
    const table = { ...kvTableRecord, Table: 'config-entries' };
    const entry = { Kind: 'service-defaults', Name: 'db', Protocol: 'http', CreateIndex: 1, ModifyIndex: 1 };
    const write = (row: object): Buffer => sealed([RECORD_TYPES.index, table], [RECORD_TYPES.row('config-entries'), row]);
    expect(() => restored(write(entry))).not.toThrow();
    expect(() => restored(write({ ...entry, Protocol: ['http'] }))).toThrow('a row of table "config-entries" is malformed');
    expect(() => restored(write({ ...entry, Kind: 'service-default' }))).toThrow('a row of table "config-entries" is malformed');
  });

  it('is rejected for a table record without its fields', () => {
    const { Extinctions: _extinctions, ...rest } = kvTableRecord;
    expect(() => restored(sealed([RECORD_TYPES.index, rest]))).toThrow('a table without a name or an index');
  });

  it('is rejected without a format version', () => {
    const header = encodeMsgpack({ LastIndex: 1, Format: SNAPSHOT_FORMAT });
    const bytes = Buffer.concat([header, Buffer.of(RECORD_TYPES.index), encodeMsgpack(endRecord(crc32(header)))]);
    expect(() => restored(bytes)).toThrow('failed to restore snapshot: no format version');
  });

  it('can be checked, because the rows of every table are described', () => {
    const undescribed = ALL_TABLES.filter((table) => Object.keys(table.schema.fields).length <= Object.keys(raftIndex).length);
    expect(undescribed.map(({ name }) => name)).toEqual([]);
  });
});
