import type { Authorizer } from '@lictor/mesh/internal';
import type { AddressOwner } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it } from 'vitest';
import { virtualIpsTable } from '../../state/tables/catalog.ts';
import { configEntryWrites, createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { catalogReads, catalogWrites } from './catalog.ts';

let server: EndpointHarness;
beforeEach(() => {
  server = createEndpointHarness();
});

const register = (body: Readonly<Record<string, unknown>>): Promise<void> =>
  server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration(body));

function limited(...rules: string[]): Authorizer {
  return {
    accessorId: 'a',
    allows: (resource, segment, access) => rules.includes(`${resource}:${segment}:${access}`),
    allowsPrefix: () => false,
    allowsAny: () => false,
  };
}

describe('Catalog.AddressOwner', () => {
  const owner = (address: string, authorizer?: Authorizer): AddressOwner | null =>
    server.read('Catalog.AddressOwner', catalogReads['Catalog.AddressOwner'], { address }, authorizer).value;

  it('returns the node with that address, else the service with an instance there', async () => {
    await register({ Node: 'n1', Address: '10.0.0.1', Service: { Service: 'web', Address: '10.0.0.1' } });
    await register({ Node: 'n1', Address: '10.0.0.1', Service: { Service: 'db', Address: '10.0.0.9' } });
    expect(owner('10.0.0.1')).toEqual({ kind: 'node', name: 'n1' });
    expect(owner('10.0.0.9')).toEqual({ kind: 'service', name: 'db' });
    expect(owner('10.0.0.7')).toBeNull();
  });

  it('accepts every spelling of an IPv6 address', async () => {
    await register({ Node: 'n6', Address: '2001:DB8::1' });
    expect(owner('2001:db8:0:0:0:0:0:1')).toEqual({ kind: 'node', name: 'n6' });
    expect(owner('2001:db8:0:0:0:0:0:2')).toBeNull();
    expect(owner('not:an:address')).toBeNull();
  });

  it('finds a node by its new address after a change', async () => {
    await register({ Node: 'n1', Address: '10.0.0.1' });
    await register({ Node: 'n1', Address: '10.0.0.2' });
    expect([owner('10.0.0.1'), owner('10.0.0.2')?.name]).toEqual([null, 'n1']);
  });

  it('omits nodes and instances that the caller may not read', async () => {
    await register({ Node: 'n1', Address: '10.0.0.1', Service: { Service: 'db', Address: '10.0.0.1' } });
    expect(owner('10.0.0.1', limited('service:db:read'))).toBeNull();
    expect(owner('10.0.0.1', limited('node:n1:read'))).toEqual({ kind: 'node', name: 'n1' });
    const denied = server.read('Catalog.AddressOwner', catalogReads['Catalog.AddressOwner'], { address: '10.0.0.1' }, limited());
    expect(denied).toMatchObject({ value: null, isFiltered: true });
  });
});

describe('Catalog.StrictServices', () => {
  it('lists the services with their protocols and addresses, but no permissive or hidden ones', async () => {
    const write = (entry: Record<string, unknown>) => server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry });
    await write({ Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true });
    await write({ Kind: 'service-defaults', Name: 'api', Protocol: 'grpc' });
    await write({ Kind: 'service-defaults', Name: 'db' });
    await write({ Kind: 'service-defaults', Name: 'old', MutualTLSMode: 'permissive' });
    await server.call('Catalog.AssignManualIps', catalogWrites['Catalog.AssignManualIps'], {
      service: 'db',
      addresses: ['10.96.0.1'],
    });
    const list = (authorizer?: Authorizer) =>
      server.read('Catalog.StrictServices', catalogReads['Catalog.StrictServices'], {}, authorizer).value;
    expect(list()).toEqual([
      { Name: 'api', IsHttp: true, VirtualIP: '240.0.0.1', ManualVirtualIPs: [] },
      { Name: 'db', IsHttp: false, VirtualIP: '240.0.0.2', ManualVirtualIPs: ['10.96.0.1'] },
    ]);
    expect(list(limited('service:db:read'))).toMatchObject([{ Name: 'db' }]);
  });

  it('finds those behind one port of an instance, for a token that may read it', async () => {
    const direct = { Address: '10.0.0.9', Port: 5432 };
    const Proxy = { DestinationServiceName: 'Db' };
    await register({ Node: 'n1', Service: { ...direct, Service: 'p', Kind: 'connect-proxy', Proxy, TaggedAddresses: { direct } } });
    const at = (port: number, authorizer?: Authorizer) =>
      server.read('Catalog.StrictServices', catalogReads['Catalog.StrictServices'], { at: { address: direct.Address, port } }, authorizer)
        .value;
    expect([at(5432), at(80), at(5432, limited('service:Db:read'))]).toMatchObject([[{ Name: 'Db' }], [], []]);
  });
});

describe('Catalog.VirtualIp', () => {
  const address = (service: string, authorizer?: Authorizer): string =>
    server.read('Catalog.VirtualIp', catalogReads['Catalog.VirtualIp'], { service }, authorizer).value;

  it('returns an address for services in the mesh and for those with only a config entry', async () => {
    await register({ Node: 'n1', Service: { Service: 'native', Port: 1, Connect: { Native: true } } });
    await register({ Node: 'n1', Service: { Service: 'plain' } });
    const entry = { Kind: 'service-defaults', Name: 'planned', Protocol: 'http' };
    await server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry });
    expect([address('native'), address('planned'), address('plain'), address('none')]).toEqual(['240.0.0.1', '240.0.0.2', '', '']);
  });

  it('requires service:read', () => {
    expect(() => address('web', limited())).toThrow('Permission denied');
  });
});

describe('manual virtual IPs', () => {
  const assign = (service: string, addresses: readonly string[], authorizer?: Authorizer) =>
    server.call('Catalog.AssignManualIps', catalogWrites['Catalog.AssignManualIps'], { service, addresses }, authorizer);
  const manualIps = () => Object.fromEntries([...server.reader().scan(virtualIpsTable)].map((row) => [row.Service, row.ManualIps]));

  beforeEach(async () => {
    for (const name of ['one', 'two']) await register({ Node: 'n1', Service: { Service: name, Port: 1, Connect: { Native: true } } });
  });

  it('replace the previous ones, and can move to another service', async () => {
    expect(await assign('one', ['10.0.0.2', '10.0.0.1', '10.0.0.1'])).toEqual({ found: true, unassignedFrom: [] });
    expect(await assign('two', ['10.0.0.1', '10.0.0.3'])).toEqual({ found: true, unassignedFrom: ['one'] });
    expect(manualIps()).toEqual({ one: ['10.0.0.2'], two: ['10.0.0.1', '10.0.0.3'] });
    expect(await assign('ONE', [])).toEqual({ found: true, unassignedFrom: [] });
    expect(manualIps()).toEqual({ one: [], two: ['10.0.0.1', '10.0.0.3'] });
  });

  it('are not taken from other services for a service without a virtual IP', async () => {
    await assign('one', ['10.0.0.1']);
    expect(await assign('missing', ['10.0.0.1'])).toEqual({ found: false, unassignedFrom: [] });
    expect(manualIps()).toMatchObject({ one: ['10.0.0.1'] });
  });

  it('cause no write when they are unchanged', async () => {
    await assign('one', ['10.0.0.1', '10.0.0.2']);
    const before = server.reader().get(virtualIpsTable, 'one')?.ModifyIndex;
    await assign('one', ['10.0.0.2', '10.0.0.1']);
    expect(server.reader().get(virtualIpsTable, 'one')?.ModifyIndex).toBe(before);
  });

  it.each<[string, readonly string[], string]>([
    ['nine', Array.from({ length: 9 }, (_, position) => `10.0.0.${position}`), 'cannot associate more than 8 manual virtual IPs'],
    ['a name', ['db'], '"db" is not a valid IPv4 address'],
    ['IPv6', ['::1'], '"::1" is not a valid IPv4 address'],
  ])('are rejected: %s', async (_what, addresses, message) => {
    await expect(assign('one', addresses)).rejects.toThrow(message);
    await expect(assign('one', ['10.0.0.1'], limited())).rejects.toThrow("lacks permission 'mesh:write'");
  });
});
