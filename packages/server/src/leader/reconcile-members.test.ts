import { silentLogger, silentMetrics } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { parseConfigEntry } from '@lictor/mesh/internal';
import type { Member } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CONFIG_ENTRY_APPLY } from '../fsm/commands/config-entry.ts';
import { FEATURE_LEVEL_RAISE } from '../fsm/commands/system.ts';
import { readConfigEntry } from '../fsm/config-entries/write.ts';
import { FEATURE_LEVEL } from '../fsm/features.ts';
import { catalogReads, catalogWrites } from '../rpc/endpoints/catalog.ts';
import { healthReads } from '../rpc/endpoints/health.ts';
import { checksTable } from '../state/tables/catalog.ts';
import { createEndpointHarness, type EndpointHarness, registration } from '../testing/endpoints.ts';
import { bootstrapConfigEntries } from './bootstrap-config-entries.ts';
import { MemberReconciler } from './reconcile-members.ts';

const SERVER_TAGS = { role: 'consul', dc: 'dc1', build: '1.21.0:', port: '8300', grpc_port: '8502' };
const CLIENT_TAGS = { role: 'node', dc: 'dc1', build: '1.21.0:' };
const SELF: Member = {
  id: 'b7954a44-6b47-d167-ce15-bd81dcdc2d54',
  name: 'obs',
  address: '127.0.0.1:8301',
  tags: SERVER_TAGS,
  status: 'alive',
  protocolVersion: 1,
};
const OTHER: Member = { ...SELF, id: '00000000-0000-0000-0000-000000000002', name: 'other', address: '[::2]:8301' };
const CLIENT: Member = { ...OTHER, name: 'client', tags: CLIENT_TAGS };

let server: EndpointHarness;
let clock: FakeClock;
let reconciler: MemberReconciler;
let isBroken: boolean;
let attempts: number;
let members: readonly Member[];
let refused: string;
let listings = 0;
const listeners = new Set<(removed?: string) => void>();

beforeEach(() => {
  server = createEndpointHarness();
  clock = new FakeClock();
  isBroken = false;
  attempts = 0;
  refused = '';
  members = [SELF];
  listeners.clear();
  reconciler = new MemberReconciler(SELF.id, {
    clock,
    logger: silentLogger,
    metrics: silentMetrics,
    pool: {
      members: () => {
        listings++;
        return members;
      },
      wasMember: (name) => name === CLIENT.name,
      onChange: (listener) => {
        listeners.add(listener);
        return () => void listeners.delete(listener);
      },
    },
    reader: () => server.reader(),
    propose: async (type, body) => {
      attempts++;
      if (isBroken || (refused !== '' && JSON.stringify(body).includes(refused))) throw new Error('lost');
      server.apply(type, body);
    },
  });
});
afterEach(() => reconciler.stop());

const consul = () => server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'consul' }).value[0];
const pass = (ms: number): Promise<void> => clock.advance(ms);

describe("the leader's own node", () => {
  it('has the consul service and a passing serfHealth check', async () => {
    await reconciler.start();
    expect(consul()).toMatchObject({
      Node: { Node: 'obs', ID: SELF.id, Address: '127.0.0.1', Meta: { 'consul-version': '1.21.0' } },
      Service: { ID: 'consul', Port: 8300, Meta: { grpc_port: '8502', raft_version: '3', version: '1.21.0' } },
      Checks: [{ CheckID: 'serfHealth', Name: 'Serf Health Status', Status: 'passing', Output: 'Agent alive and reachable' }],
    });
    expect(consul()?.Service.Meta).not.toHaveProperty('grpc_tls_port');
  });

  it('is repaired when something is missing, and is not written otherwise', async () => {
    await reconciler.start();
    const Update = { Node: 'obs', ID: SELF.id, Address: '127.0.0.1', NodeMeta: { mine: '1' }, TaggedAddresses: { lan: '127.0.0.1' } };
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration(Update));
    const { appliedIndex } = server.store;
    await pass(60_000);
    expect(server.store.appliedIndex).toBe(appliedIndex);
    const Deregister = { Node: 'obs', ServiceID: 'consul', CheckID: '', Datacenter: '', Namespace: '', Partition: '' };
    await server.call('Catalog.Deregister', catalogWrites['Catalog.Deregister'], Deregister);
    await pass(60_000);
    expect(consul()?.Node).toMatchObject({ Meta: { mine: '1' }, TaggedAddresses: { lan: '127.0.0.1' } });
  });

  it('is registered again soon after a failure, until leadership is lost', async () => {
    isBroken = true;
    await reconciler.start();
    isBroken = false;
    await pass(1000);
    expect(consul()).toBeDefined();
    reconciler.stop();
    server.apply('catalog.deregister', { node: 'obs', serviceId: '', checkId: '' });
    await pass(600_000);
    expect(server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], {}).value).toEqual([]);
  });
});

const know = async (...others: readonly Member[]): Promise<void> => {
  members = [SELF, ...others];
  for (const listener of listeners) listener();
  await clock.advance(0);
};
const nodes = (): string[] => server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], {}).value.map(({ Node }) => Node);
const checkOf = (node: string) => server.read('Health.NodeChecks', healthReads['Health.NodeChecks'], { node }).value[0];

describe('the other servers', () => {
  it('are registered with their own address and service as soon as the directory has them', async () => {
    await reconciler.start();
    await know(OTHER);
    const [, instance] = server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'consul' }).value;
    expect(instance).toMatchObject({
      Node: { Node: 'other', ID: OTHER.id, Address: '::2' },
      Service: { Port: 8300 },
      Checks: [{ Status: 'passing' }],
    });
  });

  it('keep their node with a critical check when they fail, and a passing one when they return', async () => {
    await reconciler.start();
    await know(OTHER);
    await know({ ...OTHER, status: 'failed' });
    expect(checkOf('other')).toMatchObject({ CheckID: 'serfHealth', Status: 'critical', Output: 'Agent not live or unreachable' });
    const { appliedIndex } = server.store;
    await clock.advance(120_000);
    expect(server.store.appliedIndex).toBe(appliedIndex);
    await know(OTHER);
    expect(checkOf('other')).toMatchObject({ Status: 'passing', Output: 'Agent alive and reachable' });
  });

  it('keep every field of their node when they return', async () => {
    server.apply(FEATURE_LEVEL_RAISE, { level: FEATURE_LEVEL });
    await reconciler.start();
    await know(OTHER);
    const fields = { TaggedAddresses: { lan: '::2' }, Locality: { Region: 'r', Zone: 'z' } };
    const request = registration({ ID: OTHER.id, Node: 'other', Address: '::2', NodeMeta: { mine: '1' }, ...fields });
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], request);
    await know({ ...OTHER, status: 'failed' });
    await know(OTHER);
    const other = server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], {}).value.find(({ Node }) => Node === 'other');
    expect(other).toMatchObject({ Meta: { mine: '1' }, ...fields });
  });

  it('are not registered when they have failed before', async () => {
    await reconciler.start();
    await know({ ...OTHER, status: 'failed' });
    expect(nodes()).toEqual(['obs']);
  });

  it.each(['leaving', 'left'] as const)('are deregistered when they leave, except for the leader: %s', async (status) => {
    await reconciler.start();
    await know(OTHER);
    await know({ ...OTHER, status });
    expect(nodes()).toEqual(['obs']);
    members = [{ ...SELF, status }];
    for (const listener of listeners) listener();
    await clock.advance(60_000);
    expect(nodes()).toEqual(['obs']);
  });

  it('can be replaced by a server with the same name and another id, even when the first one leaves later', async () => {
    await reconciler.start();
    await know(OTHER);
    const successor = { ...OTHER, id: '00000000-0000-0000-0000-000000000003', address: '127.0.0.3:8301' };
    await know({ ...OTHER, status: 'failed' }, successor);
    const [node] = server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], { filter: 'Node == other' }).value;
    expect(node).toMatchObject({ ID: successor.id, Address: '127.0.0.3' });
    expect(checkOf('other')).toMatchObject({ Status: 'passing' });
    await know({ ...OTHER, status: 'left' }, successor);
    expect(nodes()).toEqual(['obs', 'other']);
  });

  it('can take the name of a server that is no longer a member', async () => {
    await reconciler.start();
    await know(OTHER);
    const successor = { ...OTHER, id: '00000000-0000-0000-0000-000000000003' };
    await know(successor);
    const [node] = server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], { filter: 'Node == other' }).value;
    expect([node?.ID, checkOf('other')?.Status]).toEqual([successor.id, 'passing']);
  });

  it('are registered again with increasing pauses while the catalog refuses them', async () => {
    await reconciler.start();
    isBroken = true;
    const before = attempts;
    await know(OTHER);
    await clock.advance(63_000);
    expect(attempts - before).toBe(7);
  });

  it('are registered even when the registration of another one is refused', async () => {
    refused = OTHER.id;
    await reconciler.start();
    const third = { ...OTHER, id: '00000000-0000-0000-0000-000000000004', name: 'third' };
    await know(OTHER, third);
    expect(nodes()).toEqual(['obs', 'third']);
    refused = '';
    await clock.advance(1000);
    expect(checkOf('other')).toMatchObject({ Status: 'passing', Output: 'Agent alive and reachable' });
  });
});

describe('client agents', () => {
  it('have a node with a serfHealth check and no service', async () => {
    await reconciler.start();
    await know(CLIENT);
    expect(checkOf('client')).toMatchObject({ CheckID: 'serfHealth', Status: 'passing' });
    expect(server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'consul' }).value).toHaveLength(1);
  });

  it('that were servers before lose the consul service', async () => {
    await reconciler.start();
    await know(OTHER);
    await know({ ...OTHER, tags: CLIENT_TAGS });
    expect(server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service: 'consul' }).value).toHaveLength(1);
    expect(checkOf('other')?.Status).toBe('passing');
  });

  it('that return with a new node id take over the node of their name', async () => {
    await reconciler.start();
    await know(CLIENT);
    await know({ ...CLIENT, id: '00000000-0000-0000-0000-000000000007' });
    const [node] = server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], { filter: 'Node == client' }).value;
    expect(node?.ID).toBe('00000000-0000-0000-0000-000000000007');
  });

  it('that died while the servers were down fail after 30 seconds, unlike those of a restored snapshot', async () => {
    const failing = () => [...server.reader().scan(checksTable)].filter(({ Status }) => Status === 'critical').map(({ Node }) => Node);
    await reconciler.start();
    await know(CLIENT, { ...CLIENT, id: '00000000-0000-0000-0000-000000000009', name: 'restored' });
    reconciler.stop();
    await know();
    await reconciler.start();
    await pass(29_000);
    expect(failing()).toEqual([]);
    await pass(1000);
    expect(failing()).toEqual(['client']);
  });

  it('are deregistered although the removal of another one always fails', async () => {
    await reconciler.start();
    await know(CLIENT, { ...CLIENT, id: '00000000-0000-0000-0000-000000000009', name: 'third' });
    refused = 'client';
    await know();
    await pass(360_000);
    expect(nodes()).toEqual(['client', 'obs']);
  });

  it('that gossip no longer knows are deregistered after five minutes of leadership, unlike external nodes', async () => {
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'external', Address: '10.0.0.9' }));
    await reconciler.start();
    await know(CLIENT);
    await know();
    await clock.advance(299_000);
    expect(nodes()).toEqual(['client', 'external', 'obs']);
    await clock.advance(120_000);
    expect(nodes()).toEqual(['external', 'obs']);
  });

  it.each([
    ['a client', CLIENT],
    ['a server', OTHER],
  ])('that an operator pruned or gossip reaped are deregistered at once: %s', async (_, member) => {
    await reconciler.start();
    await know({ ...member, status: 'failed' }, { ...OTHER, id: '00000000-0000-0000-0000-000000000009', name: 'third' });
    await know(member);
    await know({ ...member, status: 'failed' });
    members = [SELF];
    for (const listener of listeners) listener(member.name);
    await clock.advance(0);
    // The third node has no member either, but gossip did not report it as pruned: this leader may not know the member yet.
    expect(nodes()).toEqual(['obs', 'third']);
  });

  it('are not deregistered because a new leader does not know them yet', async () => {
    await reconciler.start();
    await know(CLIENT);
    for (let term = 0; term < 4; term++) {
      await know();
      await clock.advance(200_000);
      reconciler.stop();
      await reconciler.start();
    }
    expect(nodes()).toEqual(['client', 'obs']);
  });
});

describe('the entries of config_entries.bootstrap', () => {
  const entry = { kind: 'service-defaults', name: 'web', protocol: 'http' };
  const bootstrap = (...entries: Readonly<Record<string, unknown>>[]): Promise<void> =>
    bootstrapConfigEntries(entries, {
      datacenter: 'dc1',
      logger: new MemoryLogger(),
      reader: () => server.reader(),
      propose: async (type, body) => server.apply(type, body),
    });

  it('are written when they do not exist', async () => {
    await bootstrap(entry);
    expect(readConfigEntry(server.reader(), 'service-defaults', 'web')).toMatchObject({ Protocol: 'http' });
  });

  it('are written although an earlier one is refused, which may depend on them', async () => {
    const router = { kind: 'service-router', name: 'web' };
    await expect(bootstrap(router, entry)).rejects.toThrow('protocol');
    await bootstrap(router, entry);
    expect(readConfigEntry(server.reader(), 'service-router', 'web')).toBeDefined();
  });

  it('never overwrite an existing entry', async () => {
    server.apply(CONFIG_ENTRY_APPLY, { entry: parseConfigEntry({ ...entry, protocol: 'grpc' }) });
    await bootstrap(entry);
    expect(readConfigEntry(server.reader(), 'service-defaults', 'web')).toMatchObject({ Protocol: 'grpc' });
  });

  it('are all validated before the first is written', async () => {
    await expect(bootstrap(entry, { kind: 'bogus', name: 'x' })).rejects.toThrow(
      'config_entries.bootstrap[1]: invalid config entry kind: bogus',
    );
    expect(server.store.appliedIndex).toBe(0);
  });
});

it('registers a member that joins at any moment of a round, without waiting for the next period', async () => {
  await reconciler.start();
  // A round without writes takes a few microtasks.
  for (let microtasks = 0; microtasks < 30; microtasks++) {
    for (const listener of listeners) listener();
    for (let waited = 0; waited < microtasks; waited++) await Promise.resolve();
    await know(CLIENT);
    expect(nodes(), `after ${microtasks} microtasks`).toContain('client');
    await know({ ...CLIENT, status: 'left' });
    expect(nodes()).not.toContain('client');
  }
});

it('keeps a service that a client has registered under the name consul', async () => {
  await reconciler.start();
  await know(CLIENT);
  const own = { Node: CLIENT.name, SkipNodeUpdate: true, Service: { Service: 'consul', Port: 8500 } };
  await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration(own));
  await pass(60_000);
  expect(consul()).toMatchObject({ Node: { Node: CLIENT.name }, Service: { Port: 8500 } });
});

describe('a round over many members', () => {
  const clients = (count: number, status: Member['status']): Member[] =>
    Array.from({ length: count }, (_, at) => ({ ...CLIENT, id: `id-${at}`, name: `client-${at}`, status }));

  it('does not search the pool for each member that failed long ago', async () => {
    await reconciler.start();
    await know(...clients(100, 'alive'));
    await know(...clients(100, 'failed'));
    listings = 0;
    await pass(60_000);
    expect(listings).toBeLessThan(10);
  });

  it('lets the event loop turn', async () => {
    members = clients(600, 'left');
    let hasTurned = false;
    setImmediate(() => (hasTurned = true));
    await reconciler.start();
    expect(hasTurned).toBe(true);
  });

  it.each([
    ['left', clients(2, 'left')],
    ['been missing', []],
  ])('keeps the node of a member that has %s, and returns during the round', async (_what, gone) => {
    await reconciler.start();
    await know(...clients(2, 'alive'));
    const before = checkOf('client-1');
    server.store.onCommit(() => (members = [SELF, ...clients(2, 'alive').slice(1)]));
    await know(...gone);
    await pass(400_000);
    expect([checkOf('client-0'), checkOf('client-1')]).toEqual([undefined, before]);
  });
});
