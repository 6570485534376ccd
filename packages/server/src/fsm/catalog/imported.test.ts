import { decode } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { catalogReads, catalogWrites } from '../../rpc/endpoints/catalog.ts';
import { healthReads } from '../../rpc/endpoints/health.ts';
import { StateStore } from '../../state/store.ts';
import { ALL_TABLES } from '../../state/tables/index.ts';
import { serviceKey } from '../../state/tables/catalog.ts';
import { createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { decodeSnapshotNow } from '../../testing/store.ts';
import { encodeSnapshot } from '../snapshot/encode.ts';
import { type ExportedInstance, exportedInstance, ImportedCatalog } from './imported.ts';

let server: EndpointHarness;

const health = (request = {}, from = server) =>
  from.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'web', ...request });
const portsOf = (request = {}, from = server): number[] => health(request, from).value.map(({ Service: { Port: port } }) => port);

const exported = (Port: number, Status = 'passing'): ExportedInstance =>
  decode(exportedInstance, { Node: { Node: 'n' }, ID: 'web', Port, Status });

/** Imports the instance or, without one, removes the instance that was imported before. */
const importFrom = (peer: string, instance?: ExportedInstance): void =>
  server.write((txn) => {
    const catalog = new ImportedCatalog(txn, peer);
    if (instance === undefined) catalog.removeInstance(serviceKey('n', 'web'));
    else catalog.putInstance('web', instance);
  });

/** A local node `n` with an instance `web`, as each peer has one. */
beforeEach(async () => {
  server = createEndpointHarness();
  const local = registration({
    Node: 'n',
    Service: { Service: 'web', Port: 1 },
    Check: { CheckID: 'web', ServiceID: 'web', Status: 'warning' },
  });
  await server.call('Catalog.Register', catalogWrites['Catalog.Register'], local);
});

describe('rows that were imported from a peer', () => {
  it('stand beside local rows and rows of other peers with the same names', () => {
    importFrom('east', exported(2));
    importFrom('west', exported(3, 'critical'));
    expect([portsOf(), portsOf({ peer: 'east' }), portsOf({ peer: 'West' }), portsOf({ peer: 'north' })]).toEqual([[1], [2], [3], []]);
    const [instance] = health({ peer: 'west' }).value;
    expect(instance?.Checks.map(({ CheckID: id, Status: status }) => [id, status])).toEqual([['web:overall-check', 'critical']]);
    expect([instance?.Node, instance?.Service, ...(instance?.Checks ?? [])]).toMatchObject(Array(3).fill({ PeerName: 'west' }));
  });

  it('change neither the answers of local queries nor their indexes, and wake none of them', () => {
    const queries = [
      () => health(),
      () => server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], {}),
      () => server.read('Catalog.ListServices', catalogReads['Catalog.ListServices'], {}),
      () => server.read('Catalog.NodeServices', catalogReads['Catalog.NodeServices'], { node: 'n' }),
      () => server.read('Health.ChecksInState', healthReads['Health.ChecksInState'], { state: 'any' }),
    ];
    const before = queries.map((query) => query());
    let wakes = 0;
    for (const { dependencies } of before) server.store.notifier.wait(dependencies, () => wakes++);
    importFrom('east', exported(2));
    importFrom('east');
    expect(queries.map((query) => query())).toEqual(before);
    expect(wakes).toBe(0);
  });

  it('wake the queries over their own peer alone', () => {
    const woken: string[] = [];
    for (const peer of ['east', 'west']) server.store.notifier.wait(health({ peer }).dependencies, () => woken.push(peer));
    importFrom('east', exported(2));
    expect(woken).toEqual(['east']);
  });

  it('go away with the last instance on their node, and keep their index while nothing changes', () => {
    importFrom('east', exported(2));
    const { index } = health({ peer: 'east' });
    importFrom('east', exported(2));
    expect(health({ peer: 'east' }).index).toBe(index);
    importFrom('east');
    const left = ALL_TABLES.filter(({ name }) => name.startsWith('imported-')).map((table) => server.store.table(table).rows.size);
    expect(new Set(left)).toEqual(new Set([0]));
    expect(portsOf()).toEqual([1]);
  });

  it('are in snapshots', () => {
    importFrom('east', exported(2));
    const store = new StateStore();
    const { tables, lastIndex } = decodeSnapshotNow(Buffer.concat([...encodeSnapshot(server.store.snapshot())]));
    store.replace(tables, lastIndex);
    const restored = createEndpointHarness(store);
    expect(health({ peer: 'east' }, restored).value).toEqual(health({ peer: 'east' }).value);
    expect(portsOf({}, restored)).toEqual([1]);
  });
});
