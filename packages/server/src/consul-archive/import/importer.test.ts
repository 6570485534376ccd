import { runToEnd, seededRandom } from '@lictor/base';
import { decode, registerRequest } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { MAX_RECORD_BYTES } from '../../fsm/snapshot/format.ts';
import { StateStore } from '../../state/store.ts';
import { aclTokensTable } from '../../state/tables/acl.ts';
import { freeVirtualIpsTable, nodesTable, virtualIpsTable } from '../../state/tables/catalog.ts';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import { caConfigTable, caRootsTable } from '../../state/tables/connect-ca.ts';
import { kvTable, sessionsTable } from '../../state/tables/kv.ts';
import { createTestServer } from '../../testing/index.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { encodeImported } from '../open.ts';
import { configEntryRecord, consulState, type TestRecord } from '../testing/archives.ts';
import { ConsulImporter, type ImportedState } from './importer.ts';

const NODE = { Node: 'N1', Address: '10.0.0.1', Datacenter: 'dc1' };
const TIME = Buffer.from('010000000ee2c0e47f2cd3415bffff', 'hex');

function importState(state: Buffer, pieceBytes = state.length): ImportedState {
  const importer = new ConsulImporter(seededRandom(1));
  for (let start = 0; start < state.length; start += pieceBytes) runToEnd(importer.push(state.subarray(start, start + pieceBytes)));
  return runToEnd(importer.finish(100, new StateStore().reader()));
}

function storeOf({ tables, lastIndex }: Pick<ImportedState, 'tables' | 'lastIndex'>): StateStore {
  const store = new StateStore();
  store.replace(tables, lastIndex);
  return store;
}

function importRecords(...records: readonly TestRecord[]) {
  const imported = importState(consulState(records));
  return { notes: imported.notes.join('\n'), reader: storeOf(imported).reader() };
}

/** The rows of a table and the sizes of its buckets, without indexes and without the server's own node. */
function contentOf(store: StateStore, name: string): unknown {
  const { rows, indexes = [] } = store.snapshot().tables.get(name) ?? {};
  const isOther = ([key]: readonly [string, unknown]): boolean => !/(^|\0)server\b/.test(key);
  return {
    rows: [...(rows?.entries() ?? [])].filter(isOther).map(([key, row]) => [key, { ...row, CreateIndex: 0, ModifyIndex: 0 }]),
    entries: indexes.map(({ entries }) => [...entries.entries()].filter(isOther).map(([key]) => key)),
  };
}

const REGISTRATIONS = [
  NODE,
  { ...NODE, Service: { ID: 'Db', Service: 'db', Tags: ['a'], Port: 1 } },
  { ...NODE, Service: { ID: 'proxy', Service: 'proxy', Kind: 'connect-proxy', Port: 2, Proxy: { DestinationServiceName: 'db' } } },
  { ...NODE, Service: { ID: 'web', Service: 'web', Port: 3, Connect: { Native: true } } },
  ...['a', 'B', 'c'].map((CheckID) => ({ ...NODE, Check: { Node: 'N1', CheckID, Name: 'x', Status: 'passing', ServiceID: 'db' } })),
  { ...NODE, Check: { Node: 'N1', CheckID: 'disk', Name: 'x', Status: 'warning' } },
  { ...NODE, Node: 'n2' },
];
const ENTRY = { Kind: 'service-defaults', Name: 'cart', Protocol: 'http' };
const CATALOG = consulState([...REGISTRATIONS.map((each): TestRecord => [0, each]), configEntryRecord(ENTRY)]);

describe('an imported state', () => {
  it('has the rows, derived tables and secondary indexes that the same writes to Lictor make', async () => {
    const server = await createTestServer();
    for (const each of REGISTRATIONS) await server.port.call('Catalog.Register', decode(registerRequest, each));
    await server.port.call('ConfigEntry.Apply', { entry: ENTRY });
    const imported = storeOf(importState(CATALOG));
    for (const table of ['nodes', 'services', 'checks', 'check-groups', 'config-entries', 'virtual-ips', 'free-virtual-ips']) {
      expect(contentOf(imported, table), table).toEqual(contentOf(server.store, table));
    }
    await server.stop();
  });

  it.each([1, 7, 100])('is the same from pieces of %i bytes', (pieceBytes) => {
    expect([...encodeImported(importState(CATALOG, pieceBytes))]).toEqual([...encodeImported(importState(CATALOG))]);
  });

  it('answers with no index below the last one, also on the servers that decode it', () => {
    const imported = importState(
      consulState([
        [0, { ...NODE, CreateIndex: 5, ModifyIndex: 6 }],
        [16, { Key: 'nodes', Value: 120 }],
      ]),
    );
    const reader = storeOf(decodeSnapshotNow(Buffer.concat([...encodeImported(imported)]))).reader();
    expect(reader.get(nodesTable, 'n1')).toMatchObject({ CreateIndex: 5, ModifyIndex: 6 });
    expect(reader.resultIndex()).toBe(120);
  });

  it('has the indexes of keys and of their tombstones, but no tombstone of a key that exists', () => {
    const key = (Key: string, ModifyIndex: number): object => ({ Key, CreateIndex: 1, ModifyIndex });
    const state = consulState([
      [2, key('a/1', 9)],
      [5, key('a/1', 7)],
      [5, key('a/2', 12)],
    ]);
    const store = storeOf(importState(state));
    const reader = store.reader();
    expect(reader.scan(kvTable, 'a/')).toHaveLength(1);
    expect([reader.resultIndex(), store.tombstoneCount]).toEqual([12, 1]);
  });

  it("keeps a session's checks under their old name", () => {
    const { reader } = importRecords([0, NODE], [3, { ID: 's', Node: 'N1', Checks: ['a', 'b'], NodeChecks: ['b'] }]);
    expect(reader.get(sessionsTable, 's')).toMatchObject({ NodeChecks: ['b', 'a'], Behavior: 'release' });
  });

  it('keeps the virtual IPs of Consul 1.11, and never gives a held address to another service', () => {
    const IP = (offset: number): Buffer => Buffer.of(0, 0, 0, offset);
    const { reader } = importRecords(
      [32, { Service: { Name: 'old' }, IP: IP(2) }],
      [32, { Service: { ServiceName: { Name: 'far' }, Peer: 'west' }, IP: IP(1) }],
      [33, { IP: IP(2), IsCounter: false }],
      configEntryRecord(ENTRY),
    );
    expect(reader.scan(virtualIpsTable)).toMatchObject([
      { Service: 'cart', Offset: 3 },
      { Service: 'old', Offset: 2 },
    ]);
    expect(reader.scan(freeVirtualIpsTable)).toMatchObject([{ Offset: 3, IsCounter: true }]);
  });

  it('prefers the old intention that names the namespace, and leaves out those of other namespaces', () => {
    const intention = (ID: string, SourceNS: string, Action: string, Precedence: number): TestRecord => [
      12,
      {
        ID,
        SourceNS,
        SourceName: '*',
        DestinationNS: 'default',
        DestinationName: 'db',
        Action,
        Precedence,
        CreatedAt: TIME,
        UpdatedAt: TIME,
      },
    ];
    const { reader, notes } = importRecords(
      intention('1', '*', 'allow', 7),
      intention('2', 'default', 'deny', 8),
      intention('3', 'x', 'allow', 8),
    );
    expect(reader.scan(configEntriesTable)).toMatchObject([
      { Name: 'db', Sources: [{ LegacyID: '2', Action: 'deny', LegacyCreateTime: '2026-12-25T22:26:07.752042331Z' }] },
    ]);
    expect(notes).toContain('namespaces are left out: "1", "3".');
  });

  it('gives a legacy token an accessor, and leaves out one with the placeholder for a secret', () => {
    const { reader, notes } = importRecords([17, { SecretID: 's', Type: 'management' }], [17, { AccessorID: 'a', SecretID: '<hidden>' }]);
    expect(reader.scan(aclTokensTable)).toMatchObject([
      { AccessorID: expect.stringMatching(/^.{36}$/), Policies: [{ Name: 'global-management' }] },
    ]);
    expect(notes).toContain('without a secret of their own are left out: "a".');
  });

  it('keeps the settings and the state of another CA provider, and the trust domain', async () => {
    const server = await createTestServer();
    const [{ ID, RootCert } = {}] = server.store.reader().scan(caRootsTable);
    await server.stop();
    const config = { Provider: 'aws-pca', ClusterID: 'c', Config: { DeleteOnExit: true }, State: { CA_ARN: 'arn' } };
    const { reader, notes } = importRecords([13, { ID, RootCert, Active: true }], [15, config]);
    expect([reader.scan(caConfigTable), reader.scan(caRootsTable)]).toMatchObject([[config], [{ ID, RootCert }]]);
    expect(notes).toContain('can use its provider with the stored settings: "aws-pca"');
    expect(() => importRecords([13, { ID, RootCert, Active: true }], [15, { Provider: 'consul' }])).toThrow('the key of the active root');
  });

  it('has no CA when Consul stored an empty configuration', () => {
    const { reader, notes } = importRecords([15, { Provider: '' }]);
    expect([reader.count(caConfigTable), notes]).toEqual([0, 'The archive has no CA, so this cluster keeps its own.']);
  });
});

describe('the notes of an import', () => {
  it.each<readonly [string, TestRecord]>([
    ['does not have are left out: "KVS.Namespace"', [2, { Key: 'a', Namespace: 'team', Partition: '' }]],
    ['v2 API are left out', [42, Buffer.alloc(0)]],
    ['incomplete at the time of the save', [29, { ChunkMap: { 7: [] } }]],
    ['until the rules are corrected: "p"', [19, { ID: 'i', Name: 'p', Rules: 'key {' }]],
    ['is not a built-in extension', configEntryRecord({ ...ENTRY, EnvoyExtensions: [{ Name: 'other' }] })],
  ])('say "%s"', (note, record) => {
    expect(importRecords(record).notes).toContain(note);
  });
});

describe('a state that cannot be imported', () => {
  it.each<readonly [string, ...TestRecord[]]>([
    ['record 2 (Unknown(64)) at byte 22 of state.bin: the record type 64 is not one', [2, { Key: 'a' }], [64, {}]],
    ['record 1 (ACL) at byte 12 of state.bin: the record type 4', [4, {}]],
    ['record 1 (KVS) at byte 12 of state.bin: KVS.Key: expected a text, found a list', [2, { Key: [] }]],
    ['ACLToken.CreateTime: not a time', [17, { CreateTime: 'yesterday' }]],
    ['the index 9007199254740991 is out of range', [2, { Key: 'a', ModifyIndex: 2n ** 53n - 1n }]],
    ['the row "a" of kv occurs twice', [2, { Key: 'a' }], [2, { Key: 'b' }], [2, { Key: 'a' }]],
    ['the name of the node "a\\u0000b" has control characters', [0, { Node: 'a\0b' }]],
    ['the check "c" belongs to an instance that its node does not have', [0, { ...NODE, Check: { CheckID: 'c', ServiceID: 'x' } }]],
    ['Register.NodeMeta: the key __proto__ is refused', [0, { ...NODE, NodeMeta: new Map([['__proto__', 'x']]) }]],
    ['invalid config entry kind: new', configEntryRecord({ Kind: 'new', Name: 'a' })],
    ['record 1 (Peering) at byte 12 of state.bin: a field of protobuf is longer', [35, Buffer.of(0x0a, 9)]],
    ['the CA: ', [13, { ID: 'r', Active: true, RootCert: 'x' }], [15, { Provider: 'consul' }]],
  ])('is refused with "%s"', (message, ...records) => {
    expect(() => importRecords(...(records as TestRecord[]))).toThrow(message);
  });

  it('is refused when it ends within a record', () => {
    expect(() => importState(CATALOG.subarray(0, -1))).toThrow(/record 10 \(ConfigEntry\) at byte \d+ of state.bin: unexpected EOF/);
  });

  it('is refused when a record is larger than the servers decode', () => {
    const state = consulState([[2, { Key: 'a', Value: Buffer.alloc(MAX_RECORD_BYTES + 1024) }]]);
    expect(() => importState(state, MAX_RECORD_BYTES + 512)).toThrow(`it is larger than ${MAX_RECORD_BYTES} bytes`);
  });
});
