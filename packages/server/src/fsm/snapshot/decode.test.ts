import { execFileSync } from 'node:child_process';
import { systemClock } from '@lictor/base/system';
import { beforeAll, describe, expect, it } from 'vitest';
import { ALL_TABLES } from '../../state/tables/index.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { readArchive } from './archive.ts';
import { guardRowsOf } from './decode.ts';

type Row = Readonly<Record<string, unknown>>;

const isRowOf = (name: string, row: unknown): boolean => {
  const table = ALL_TABLES.find((each) => each.name === name);
  return table !== undefined && guardRowsOf(table)(row);
};

const STORED = new URL('../../../../../test/stored/e472a30.tgz', import.meta.url);

describe('the rows that the first release stored', () => {
  const rows = new Map<string, readonly Row[]>();

  beforeAll(async () => {
    const archive = execFileSync('tar', ['-xzOf', STORED.pathname, './backup.snap'], { maxBuffer: 2 ** 24 });
    const { tables } = decodeSnapshotNow((await readArchive(archive, systemClock)).state);
    for (const [name, { rows: stored }] of tables)
      rows.set(
        name,
        Array.from(stored.entries(), ([, row]) => ({ ...row })),
      );
  });

  it('are all accepted: a field that was added later must be optional', () => {
    expect(Object.fromEntries([...rows].map(([name, { length }]) => [name, length]))).toEqual({
      autopilot: 1,
      'check-groups': 57,
      checks: 48,
      'config-entries': 9,
      'connect-ca-builtin': 1,
      'connect-ca-config': 1,
      'connect-ca-counters': 1,
      'connect-ca-roots': 2,
      'free-virtual-ips': 1,
      kv: 302,
      nodes: 12,
      'prepared-queries': 2,
      services: 45,
      sessions: 1,
      'virtual-ips': 3,
    });
  });

  it.each<[table: string, change: Row]>([
    ['autopilot', { CleanupDeadServers: 'true' }],
    ['autopilot', { LastContactThreshold: '200ms' }],
    ['check-groups', { CheckIDs: [1] }],
    ['checks', { Output: null }],
    ['checks', { Definition: undefined }],
    ['connect-ca-builtin', { PrivateKey: undefined }],
    ['connect-ca-config', { Config: [] }],
    ['connect-ca-config', { State: { key: 1 } }],
    ['connect-ca-counters', { Value: Number.NaN }],
    ['connect-ca-roots', { Active: 1 }],
    ['connect-ca-roots', { IntermediateCerts: 'PEM' }],
    ['free-virtual-ips', { Offset: '1' }],
    ['kv', { Value: 'text' }],
    ['kv', { Flags: -1 }],
    ['nodes', { Address: undefined }],
    ['nodes', { Meta: { rack: 7 } }],
    ['prepared-queries', { DNS: {} }],
    ['prepared-queries', { Service: { Service: 'web' } }],
    ['services', { Tags: 'blue' }],
    ['services', { Proxy: { DestinationServiceName: 7 } }],
    ['services', { Weights: null }],
    ['sessions', { ServiceChecks: ['c1'] }],
    ['sessions', { LockDelay: '15s' }],
    ['virtual-ips', { Offset: null }],
  ])('of table %s would be refused with %o', (table, change) => {
    const [row] = rows.get(table) ?? [];
    expect(isRowOf(table, row)).toBe(true);
    expect(isRowOf(table, { ...row, ...change })).toBe(false);
  });
});

describe('a row', () => {
  it.each<[table: string, row: Row, wrong: Row]>([
    ['coordinates', { Node: 'n1', Segment: '', Coord: { Vec: [0.1], Error: 1.5, Adjustment: 0, Height: 0 } }, { Coord: { Vec: [] } }],
    ['lock-delays', { Key: 'a', ExpiresMs: 0.5 }, { ExpiresMs: '1' }],
    ['restore-chunks', { RestoreID: 'a', Number: 0, Bytes: new Uint8Array(1) }, { Bytes: 'a' }],
    ['system-metadata', { Key: 'a', Value: 'b' }, { Value: 1 }],
  ])('of table %s is checked', (table, fields, wrong) => {
    const row = { ...fields, CreateIndex: 1, ModifyIndex: 1 };
    expect(isRowOf(table, row)).toBe(true);
    expect(isRowOf(table, { ...row, ...wrong })).toBe(false);
  });
});
