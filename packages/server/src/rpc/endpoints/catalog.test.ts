import { beforeEach, describe, expect, it } from 'vitest';
import { StateStore } from '../../state/store.ts';
import { createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { catalogReads, catalogWrites } from './catalog.ts';
import { healthReads } from './health.ts';

let server: EndpointHarness;

beforeEach(() => {
  server = createEndpointHarness();
});

const register = (body: Readonly<Record<string, unknown>>): Promise<void> =>
  server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration(body));
const deregister = (body: Partial<{ Node: string; ServiceID: string; CheckID: string; Datacenter: string }>): Promise<void> =>
  server.call('Catalog.Deregister', catalogWrites['Catalog.Deregister'], {
    Node: '',
    ServiceID: '',
    CheckID: '',
    Datacenter: '',
    Namespace: '',
    Partition: '',
    ...body,
  });
const nodes = (request = {}) => server.read('Catalog.ListNodes', catalogReads['Catalog.ListNodes'], request);
const services = (request = {}) => server.read('Catalog.ListServices', catalogReads['Catalog.ListServices'], request);
const instances = (service: string, request = {}) =>
  server.read('Catalog.ServiceNodes', catalogReads['Catalog.ServiceNodes'], { service, ...request });
const nodeServices = (node: string, request = {}) =>
  server.read('Catalog.NodeServices', catalogReads['Catalog.NodeServices'], { node, ...request });
const health = (service: string, request = {}) =>
  server.read('Health.ServiceNodes', healthReads['Health.ServiceNodes'], { service, ...request });
const idsOf = (service: string, request = {}): string[] => instances(service, request).value.map(({ service: row }) => row.ID);

describe('Catalog.Register', () => {
  const refusals: readonly (readonly [string, Readonly<Record<string, unknown>>, string])[] = [
    ['no node', { Node: '' }, 'Must provide node'],
    ['no address', { Node: 'n3', Address: '' }, 'Must provide address if SkipNodeUpdate is not set'],
    ['a short node id', { Node: 'n3', ID: 'notuuid' }, 'Bad node ID: uuid string is wrong length'],
    ['a node id without dashes', { Node: 'n3', ID: 'x'.repeat(36) }, 'Bad node ID: uuid is improperly formatted'],
    [
      'a service id without name',
      { Node: 'n3', Service: { ID: 'x' } },
      'Must provide service name (Service.Service) when service ID is provided',
    ],
    ['another datacenter', { Node: 'n3', Datacenter: 'nope' }, 'No path to datacenter'],
    ['a peer', { Node: 'n3', PeerName: 'p' }, 'cannot register requests with PeerName in them'],
    ['a peer on a check', { Node: 'n3', Checks: [{ CheckID: 'c', PeerName: 'p' }] }, 'cannot register requests with PeerName in them'],
    ['any address', { Node: 'n3', Service: { Service: 's', Address: '0.0.0.0' } }, 'Invalid service address'],
    [
      'a proxy without destination',
      { Node: 'n3', Service: { Kind: 'connect-proxy', Service: 'p', Port: 1 } },
      '1 error occurred:\n\t* Proxy.DestinationServiceName must be non-empty for Connect proxy services\n\n',
    ],
    [
      'a check of another node',
      { Node: 'n3', Check: { Node: 'n4', CheckID: 'c' } },
      "Node 'n4' for check 'c' doesn't match register request node 'n3'",
    ],
    ['a check of an unknown service', { Node: 'n3', Check: { CheckID: 'c', ServiceID: 's' } }, "Unknown service ID 's' for check ID 'c'"],
    [
      'reserved metadata',
      { Node: 'n3', Service: { Service: 's', Meta: { 'consul-x': '1' } } },
      "failed inserting service: Invalid Service Meta for node n3 and serviceID s: Couldn't load metadata pair ('consul-x', '1'): Key prefix 'consul-' is reserved for internal use",
    ],
  ];
  for (const [what, body, message] of refusals) {
    it(`rejects ${what} and changes nothing`, async () => {
      await expect(register(body)).rejects.toThrow(message);
      expect(nodes().value).toEqual([]);
    });
  }

  it('stores named ports and the default port', async () => {
    const Ports = [
      { Name: 'http', Port: 80, Default: true },
      { Name: 'admin', Port: 81, Default: false },
    ];
    await register({ Node: 'n1', Service: { Service: 'web', Ports } });
    expect(instances('web').value[0]?.service).toMatchObject({ Port: 80, Ports });
    await expect(register({ Node: 'n1', Service: { Service: 'web', Ports: [Ports[1]] } })).rejects.toThrow('exactly one default port');
  });

  it('uses the name as id when a service or check has none', async () => {
    await register({ Node: 'n1', Service: { Service: 'db' }, Check: { Name: 'alive' } });
    expect(idsOf('db')).toEqual(['db']);
    expect(health('db').value[0]?.Checks).toMatchObject([{ CheckID: 'alive', Status: 'critical', ServiceID: '' }]);
  });

  it("gives a check its service's name and tags, and its type from its definition", async () => {
    const Check = { CheckID: 'c', Status: 'passing', ServiceID: 'db1', Definition: { TCP: 'localhost:1', Interval: '5s' } };
    await register({ Node: 'n1', Service: { ID: 'db1', Service: 'db', Tags: ['m'] }, Check });
    expect(health('db').value[0]?.Checks).toMatchObject([
      { ServiceName: 'db', ServiceTags: ['m'], Type: 'tcp', Definition: { TCP: 'localhost:1', Interval: 5000 } },
    ]);
    await register({ Node: 'n1', Service: { ID: 'db1', Service: 'sql', Tags: [] } });
    expect(health('sql').value[0]?.Checks).toMatchObject([{ ServiceName: 'sql', ServiceTags: [] }]);
  });

  it('replaces invalid weights by 1 and 1, because clients without support for weights send zeros', async () => {
    await register({ Node: 'n1', Service: { Service: 'a', Weights: { Passing: 0, Warning: 0 } } });
    await register({ Node: 'n1', Service: { Service: 'b', Weights: { Passing: 10, Warning: 2 } } });
    expect(instances('a').value[0]?.service.Weights).toEqual({ Passing: 1, Warning: 1 });
    expect(instances('b').value[0]?.service.Weights).toEqual({ Passing: 10, Warning: 2 });
  });

  it('stores the region and zone of a node once all servers know them', async () => {
    const place = { Node: 'n9', Address: '10.0.0.9', Locality: { Region: 'eu', Zone: 'eu-1' } };
    const stored = (): unknown => nodes().value.find(({ Node }) => Node === 'n9');
    await register(place);
    expect(stored()).toMatchObject(place);
    server = createEndpointHarness(new StateStore());
    await register(place);
    expect(stored()).not.toHaveProperty('Locality');
  });

  it('keeps the index when nothing changes', async () => {
    const body = {
      Node: 'n1',
      NodeMeta: { a: 'b' },
      Service: { Service: 'db', Tags: ['m'], Port: 1 },
      Check: { CheckID: 'c', ServiceID: 'db' },
    };
    await register(body);
    const before = health('db');
    await register(body);
    expect(health('db')).toEqual(before);
    await register({ ...body, Node: 'N1' });
    expect(nodes().value).toMatchObject([{ Node: 'n1', ModifyIndex: 1 }]);
  });

  it('does not change an existing node with SkipNodeUpdate, but creates a missing one', async () => {
    await register({ Node: 'n1', Address: '', SkipNodeUpdate: true });
    await register({ Node: 'n1', Address: '10.9.9.9' });
    await register({ Node: 'n1', Address: '10.0.0.2', SkipNodeUpdate: true, Service: { Service: 'db' } });
    expect(nodes().value).toMatchObject([{ Address: '10.9.9.9' }]);
  });

  it('ignores case in lookups and keeps the spelling of names', async () => {
    await register({ Node: 'Node1', Service: { ID: 'DB-1', Service: 'Db' } });
    expect(idsOf('DB')).toEqual(['DB-1']);
    expect(nodeServices('NODE1').value?.Node.Node).toBe('Node1');
  });

  it('makes all instances of a service findable when JavaScript and Go fold its name differently', async () => {
    for (const Service of ['İx', 'ix', 'IX2']) await register({ Node: 'n1', Service: { Service } });
    for (const name of ['İx', 'IX', 'ix']) expect(idsOf(name)).toEqual(['ix', 'İx']);
  });

  it('rejects names with control characters', async () => {
    await expect(register({ Node: 'a\u0000b' })).rejects.toThrow('control characters');
  });
});

describe('a node id', () => {
  const id = (digit: string): string => `${digit.repeat(8)}-${digit.repeat(4)}-${digit.repeat(4)}-${digit.repeat(4)}-${digit.repeat(12)}`;
  const alive = { CheckID: 'serfHealth', Status: 'passing' };

  it('renames its node when it is registered under a new name, and removes the old node’s services', async () => {
    await register({ Node: 'old', ID: id('1'), Service: { Service: 'db' } });
    await register({ Node: 'new', ID: id('1') });
    expect(nodes().value.map(({ Node }) => Node)).toEqual(['new']);
    expect(idsOf('db')).toEqual([]);
  });

  it('cannot take the name of a healthy node', async () => {
    await register({ Node: 'n1', ID: id('1'), Check: alive });
    await expect(register({ Node: 'N1', ID: id('2') })).rejects.toThrow(
      `failed inserting node: Error while renaming Node ID: "${id('2')}": Node name N1 is reserved by node ${id('1')} with name n1 (10.0.0.1)`,
    );
    await register({ Node: 'n1', ID: id('1'), Check: { ...alive, Status: 'critical' } });
    await register({ Node: 'n1', ID: id('2') });
    expect(nodes().value).toMatchObject([{ ID: id('2') }]);
  });

  it('can be added to a node without one', async () => {
    await register({ Node: 'n1', Check: alive });
    await register({ Node: 'n1', ID: id('3') });
    expect(nodes().value).toMatchObject([{ Node: 'n1', ID: id('3') }]);
    expect(nodeServices(id('3')).value?.Node.Node).toBe('n1');
  });
});

describe('Catalog.Deregister', () => {
  beforeEach(async () => {
    const Checks = [
      { CheckID: 'node', Status: 'passing' },
      { CheckID: 'c', ServiceID: 'db', Status: 'passing' },
    ];
    await register({ Node: 'n1', Service: { Service: 'db' }, Checks });
  });

  it('removes a service instance with its checks', async () => {
    await deregister({ Node: 'n1', ServiceID: 'db' });
    expect(idsOf('db')).toEqual([]);
    const checks = server.read('Health.NodeChecks', healthReads['Health.NodeChecks'], { node: 'n1' });
    expect(checks.value.map(({ CheckID }) => CheckID)).toEqual(['node']);
  });

  it('removes a check', async () => {
    await deregister({ Node: 'n1', CheckID: 'c' });
    expect(health('db').value[0]?.Checks.map(({ CheckID }) => CheckID)).toEqual(['node']);
  });

  it('removes a node with its services and checks, which do not return with a new node of that name', async () => {
    await deregister({ Node: 'n1' });
    expect(nodes().value).toEqual([]);
    expect(services().value).toEqual({});
    await register({ Node: 'n1', Service: { Service: 'db' } });
    expect(health('db').value[0]?.Checks).toEqual([]);
  });

  it('is idempotent and requires a node name', async () => {
    await deregister({ Node: 'n1', ServiceID: 'nope' });
    await deregister({ Node: 'nope' });
    await expect(deregister({})).rejects.toThrow('Must provide node');
  });
});

describe('the reads of the catalog', () => {
  beforeEach(async () => {
    await register({ Node: 'n2', Service: { Service: 'db', ID: 'db2', Tags: ['Slave', 'v1'] } });
    await register({ Node: 'n1', NodeMeta: { env: 'prod' }, Service: { Service: 'db', ID: 'db1', Tags: ['master', 'v1'] } });
    await register({ Node: 'n1', SkipNodeUpdate: true, Service: { Service: 'web' } });
  });

  it('list services with the union of their tags', () => {
    expect(services().value).toEqual({ db: ['Slave', 'master', 'v1'], web: [] });
    expect(services({ nodeMeta: { env: 'prod' } }).value).toEqual({ db: ['master', 'v1'], web: [] });
    expect(services({ nodeMeta: { env: 'test' } }).value).toEqual({});
  });

  it('list the services of a node that was registered again in another case', async () => {
    await register({ Node: 'N1', NodeMeta: { env: 'test' } });
    expect(services({ nodeMeta: { env: 'test' } }).value).toHaveProperty('db');
  });

  it('handle names like __proto__ as data', async () => {
    await register({ Node: 'n1', Service: { Service: '__proto__', Tags: ['t'] } });
    expect(Object.keys(services().value)).toContain('__proto__');
    expect(Object.keys(nodeServices('n1').value?.Services ?? {})).toContain('__proto__');
  });

  it('list instances by node and id, filtered by all given tags in any case', () => {
    expect(idsOf('db')).toEqual(['db1', 'db2']);
    expect(idsOf('db', { tags: ['V1'] })).toEqual(['db1', 'db2']);
    expect(idsOf('db', { tags: ['v1', 'slave'] })).toEqual(['db2']);
    expect(idsOf('db', { nodeMeta: { env: 'prod' } })).toEqual(['db1']);
    expect(() => instances('')).toThrow('Must provide service name');
  });

  it('return null for an unknown node, with the index of the last removal of a node', async () => {
    expect(nodeServices('nope')).toMatchObject({ value: null, index: 1 });
    await deregister({ Node: 'n2' });
    expect(nodeServices('nope')).toMatchObject({ value: null, index: 4 });
  });

  it('return, for an unknown service, the index at which a service last lost its last instance', async () => {
    expect(instances('nope')).toMatchObject({ value: [], index: 1 });
    await deregister({ Node: 'n1', ServiceID: 'web' });
    expect(instances('nope').index).toBe(4);
    expect(health('nope').index).toBe(4);
  });
});

describe('mesh services', () => {
  const proxy = (of: string) => ({ Kind: 'connect-proxy', Service: `${of}-proxy`, Port: 21000, Proxy: { DestinationServiceName: of } });
  const virtualOf = (service: string): string | undefined =>
    instances(service, { connect: true }).value[0]?.service.TaggedAddresses?.['consul-virtual']?.Address;

  it('are found through proxies by destination and through native instances by name', async () => {
    await register({ Node: 'n1', Service: { Service: 'web', Port: 80 } });
    await register({ Node: 'n1', Service: proxy('web') });
    await register({ Node: 'n2', Service: { Service: 'web', ID: 'native', Port: 443, Connect: { Native: true } } });
    expect(idsOf('web', { connect: true })).toEqual(['web-proxy', 'native']);
    expect(idsOf('web-proxy', { connect: true })).toEqual([]);
  });

  it('have one virtual IP that all of their instances share', async () => {
    await register({ Node: 'n1', Service: proxy('web') });
    await register({ Node: 'n1', Service: proxy('api') });
    await register({ Node: 'n2', Service: proxy('web') });
    expect([virtualOf('web'), virtualOf('api')]).toEqual(['240.0.0.1', '240.0.0.2']);
    expect(instances('web', { connect: true }).value.map(({ service }) => service.TaggedAddresses)).toEqual(
      Array.from({ length: 2 }, () => ({ 'consul-virtual': { Address: '240.0.0.1', Port: 21000 } })),
    );
  });

  it('release their virtual IP with the last instance, and the lowest released one is assigned next', async () => {
    await register({ Node: 'n1', Service: proxy('web') });
    await register({ Node: 'n1', Service: proxy('api') });
    await register({ Node: 'n1', Service: { Service: 'web' } });
    await deregister({ Node: 'n1', ServiceID: 'web' });
    await register({ Node: 'n1', Service: proxy('third') });
    expect(virtualOf('third')).toBe('240.0.0.3');
    await deregister({ Node: 'n1', ServiceID: 'web-proxy' });
    await register({ Node: 'n1', Service: proxy('fourth') });
    expect(virtualOf('fourth')).toBe('240.0.0.1');
  });

  it('keep their index when an agent sends an unchanged proxy without its virtual IP', async () => {
    await register({ Node: 'n1', Service: proxy('web') });
    await register({ Node: 'n1', Service: proxy('web') });
    expect(instances('web', { connect: true }).index).toBe(1);
  });
});

describe('the index of a catalog answer', () => {
  it('changes only with the service itself', async () => {
    await register({ Node: 'n1', Service: { Service: 'a' } });
    await register({ Node: 'n2', Service: { Service: 'b' }, Check: { CheckID: 'b', ServiceID: 'b' } });
    const before = [health('a').index, instances('a').index];
    await register({ Node: 'n2', SkipNodeUpdate: true, Check: { CheckID: 'b', ServiceID: 'b', Status: 'passing' } });
    await deregister({ Node: 'n2', CheckID: 'b' });
    await deregister({ Node: 'n2', ServiceID: 'b' });
    await register({ Node: 'n3', Service: { Service: 'c' } });
    expect([health('a').index, instances('a').index]).toEqual(before);
  });

  it('rises with every change that is visible in the answer', async () => {
    const steps: (() => Promise<void>)[] = [
      () => register({ Node: 'n1', Service: { Service: 'a' } }),
      () => register({ Node: 'n1', Check: { CheckID: 'c', ServiceID: 'a' } }),
      () => register({ Node: 'n1', Check: { CheckID: 'c', ServiceID: 'a', Status: 'passing' } }),
      () => register({ Node: 'n1', Check: { CheckID: 'node', Status: 'passing' } }),
      () => deregister({ Node: 'n1', CheckID: 'node' }),
      () => deregister({ Node: 'n1', CheckID: 'c' }),
      () => register({ Node: 'n1', Address: '10.0.0.2' }),
      () => register({ Node: 'n2', Service: { Service: 'a' } }),
      () => deregister({ Node: 'n2' }),
      () => deregister({ Node: 'n1', ServiceID: 'a' }),
    ];
    let last = 0;
    for (const step of steps) {
      await step();
      const { index } = health('a');
      expect(index).toBe(server.store.appliedIndex);
      expect(index).toBeGreaterThan(last);
      last = index;
    }
  });
});
