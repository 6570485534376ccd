import { describe, expect, it } from 'vitest';
import { findCopies } from './copies.ts';
import type { CatalogCheck, CatalogNode } from './nodes.ts';
import { findRequests } from './registrations.ts';

const check = (CheckID: string, Status: string, ServiceID = ''): CatalogCheck => ({
  CheckID,
  Name: CheckID,
  Status,
  Notes: '',
  Output: '',
  ServiceID,
});

function node(Node: string, liveness: string | undefined, services: readonly string[] = ['web']): CatalogNode {
  const Checks = [
    ...(liveness === undefined ? [] : [check('serfHealth', liveness)]),
    ...services.map((ID) => check(`${ID}-check`, 'passing', ID)),
  ];
  return {
    ID: 'id',
    Node,
    Address: '10.0.0.1',
    TaggedAddresses: null,
    Meta: null,
    Services: services.map((ID) => ({ ID, Service: ID })),
    Checks,
  };
}

const copiesOf = (source: readonly CatalogNode[], target: readonly CatalogNode[] = []): CatalogNode[] =>
  findCopies('Consul', source, target).wanted.map((each) => each.node);

describe('findCopies', () => {
  it('copies a node under another name, without what belongs to its cluster', () => {
    expect(copiesOf([node('a', 'critical', ['consul', 'web'])])).toMatchObject([
      {
        ID: '',
        Node: 'a-via-consul',
        Services: [{ ID: 'web' }],
        Checks: [{ CheckID: 'lictor-migrate-liveness', Status: 'critical' }, { CheckID: 'web-check' }],
      },
    ]);
  });

  it('copies no copy, no external node and no node without services', () => {
    expect(copiesOf([...copiesOf([node('a', 'passing')]), node('printer', undefined), node('server', 'passing', ['consul'])])).toEqual([]);
  });

  it('copies no mesh gateway', () => {
    expect(copiesOf([{ ...node('a', 'passing'), Services: [{ ID: 'web', Service: 'web', Kind: 'mesh-gateway' }] }])).toEqual([]);
  });

  it('drops the copy of a failed node whose agent runs on the target', () => {
    const target = [...copiesOf([node('a', 'passing')]), node('A', 'passing')];
    expect(findCopies('Consul', [node('a', 'critical')], target)).toEqual({ wanted: [], obsolete: ['a-via-consul'], problems: [] });
  });

  it('never touches a node that is no copy, even with the name or the mark of one', () => {
    const marked = { ...node('b-via-consul', 'passing'), Meta: { 'lictor-migrate': 'consul' } };
    expect(findCopies('Consul', [node('a', 'passing')], [node('a-via-consul', undefined), marked])).toMatchObject({
      wanted: [],
      obsolete: [],
      problems: [{ what: 'a-via-consul' }],
    });
  });
});

describe('findRequests', () => {
  const wanted = node('a', 'passing', ['web', 'db']);
  const first = findRequests(wanted, undefined, new Map());
  const registered = new Map(first.flatMap((request) => (request.action === 'register' ? [[request.part, request.digest] as const] : [])));

  it("registers the node's checks first, and each service with its own", () => {
    expect(first).toMatchObject([
      { part: '', body: { Checks: [{ CheckID: 'serfHealth' }] } },
      { part: 'web', body: { Service: { ID: 'web' }, Checks: [{ CheckID: 'web-check' }] } },
      { part: 'db' },
    ]);
  });

  it('asks for nothing when all is registered, however the catalog shows it', () => {
    expect(findRequests(wanted, { ...wanted, Address: '' }, registered)).toEqual([]);
  });

  it("sends no empty field, and nothing that the service's cluster has added", () => {
    const Upstreams = [
      { DestinationName: 'db', Config: { limit: 0 } },
      { DestinationName: '*', CentrallyConfigured: true },
    ];
    const service = {
      ID: 'web',
      Service: 'web',
      Meta: { a: '' },
      TaggedAddresses: { 'consul-virtual': {} },
      Proxy: { Mode: '', Upstreams },
      CreateIndex: 3,
    };
    const [, request] = findRequests({ ...wanted, Services: [service] }, undefined, new Map());
    expect(request?.body).toHaveProperty('Service', {
      ID: 'web',
      Service: 'web',
      Meta: { a: '' },
      Proxy: { Upstreams: Upstreams.slice(0, 1) },
    });
  });

  it('repairs a status, and removes what is gone', () => {
    const present = { ...node('a', 'critical', ['web', 'db', 'old']) };
    expect(findRequests(wanted, { ...present, Checks: [...present.Checks, check('maintenance', 'critical')] }, registered)).toMatchObject([
      { action: 'register', part: '' },
      { action: 'deregister', body: { ServiceID: 'old' } },
      { action: 'deregister', body: { CheckID: 'maintenance' } },
    ]);
  });
});

it('takes IDs that differ only in case for the same service or check, as both catalogs do', () => {
  const requests = findRequests(node('a', undefined, ['WEB']), node('a', undefined, ['web']), new Map());
  expect(requests.map(({ action }) => action)).toEqual(['register', 'register']);

  const failing = { ...node('a', 'passing'), Checks: [check('serfHealth', 'passing'), check('alive', 'critical', 'WEB')] };
  expect(copiesOf([failing]).flatMap((copy) => findRequests(copy, undefined, new Map()))[1]?.body).toMatchObject({
    Checks: [{ Status: 'critical', ServiceID: 'web' }],
  });
});

it("keeps false and 0 in the arguments of an instance's Envoy extension", () => {
  const EnvoyExtensions = [{ Name: 'builtin/property-override', Arguments: { Patches: [{ Value: false }, { Value: 0 }] } }];
  const service = { ID: 'web', Service: 'web', Proxy: { Upstreams: [], EnvoyExtensions } };
  const [, request] = findRequests({ ...node('a', 'passing'), Services: [service] }, undefined, new Map());
  expect(request?.body).toHaveProperty('Service.Proxy.EnvoyExtensions', EnvoyExtensions);
});
