import { setImmediate } from 'node:timers/promises';
import type { Authorizer } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CONFIG_ENTRY_APPLY } from '../../fsm/commands/config-entry.ts';
import { configEntryWrites, createEndpointHarness, type EndpointHarness, registration } from '../../testing/endpoints.ts';
import { createTestServer } from '../../testing/server.ts';
import { catalogReads, catalogWrites } from './catalog.ts';
import { configEntryReads } from './config-entry.ts';

let server: EndpointHarness;

beforeEach(() => {
  server = createEndpointHarness();
});

const put = (entry: Readonly<Record<string, unknown>>, cas?: number, authorizer?: Authorizer): Promise<boolean> =>
  server.call('ConfigEntry.Apply', configEntryWrites['ConfigEntry.Apply'], { entry, ...(cas === undefined ? {} : { cas }) }, authorizer);
const remove = (kind: string, name: string, cas?: number, authorizer?: Authorizer): Promise<boolean> => {
  const request = { kind, name, ...(cas === undefined ? {} : { cas }) };
  return server.call('ConfigEntry.Delete', configEntryWrites['ConfigEntry.Delete'], request, authorizer);
};
const get = (kind: string, name: string) => server.read('ConfigEntry.Get', configEntryReads['ConfigEntry.Get'], { kind, name });
const list = (kind: string, filter?: string, authorizer?: Authorizer) =>
  server.read('ConfigEntry.List', configEntryReads['ConfigEntry.List'], { kind, ...(filter === undefined ? {} : { filter }) }, authorizer);
const web = (fields = {}) => ({ Kind: 'service-defaults', Name: 'web', ...fields });

describe('writing config entries', () => {
  it('refuses an Envoy extension with unusable arguments', async () => {
    await expect(put(web({ EnvoyExtensions: [{ Name: 'builtin/lua' }] }))).rejects.toThrow('invalid EnvoyExtensions[0][builtin/lua]');
  });

  it('keeps the index when the content is unchanged', async () => {
    expect(await put(web({ Protocol: 'http' }))).toBe(true);
    expect(await put({ kind: 'service-defaults', name: 'web', protocol: 'http' })).toBe(true);
    expect(get('service-defaults', 'web')).toMatchObject({ index: 1, value: { Protocol: 'http', CreateIndex: 1, ModifyIndex: 1 } });
    expect(await put(web({ Protocol: 'grpc' }))).toBe(true);
    expect(get('service-defaults', 'web').value).toMatchObject({ Protocol: 'grpc', CreateIndex: 1, ModifyIndex: 2 });
  });

  it('compares and sets by ModifyIndex, and 0 requires a new entry', async () => {
    expect(await put(web(), 5)).toBe(false);
    expect(await put(web(), 0)).toBe(true);
    expect(await put(web({ Protocol: 'http' }), 0)).toBe(false);
    const { ModifyIndex } = get('service-defaults', 'web').value ?? { ModifyIndex: 0 };
    expect(await put(web({ Protocol: 'http' }), ModifyIndex)).toBe(true);
    expect(await remove('service-defaults', 'web', ModifyIndex)).toBe(false);
    expect(await remove('service-defaults', 'web', get('service-defaults', 'web').value?.ModifyIndex)).toBe(true);
    expect(get('service-defaults', 'web').value).toBeNull();
  });

  it('needs the permission for the stored name, too, when that is in another case', async () => {
    await put(web());
    const allows = (_resource: string, name: string): boolean => name === 'Web';
    const onlyWeb: Authorizer = { accessorId: 'a', allows, allowsPrefix: allows, allowsAny: () => true };
    const lacks = `lacks permission 'service:write' on "web"`;
    await expect(put(web({ Name: 'Web' }), undefined, onlyWeb)).rejects.toThrow(lacks);
    await expect(remove('service-defaults', 'Web', undefined, onlyWeb)).rejects.toThrow(lacks);
    await remove('service-defaults', 'web');
    expect(await put(web({ Name: 'Web' }), undefined, onlyWeb)).toBe(true);
  });

  it('includes idempotent removal', async () => {
    expect(await remove('service-defaults', 'nope')).toBe(true);
    await expect(remove('bogus', 'x')).rejects.toThrow('invalid config entry kind: bogus');
  });

  it('returns the validation errors of @lictor/mesh', async () => {
    await expect(put({ Kind: 'bogus', Name: 'x' })).rejects.toThrow(
      new LictorError('invalid-argument', 'invalid config entry kind: bogus'),
    );
    await expect(put({ Kind: 'proxy-defaults', Name: 'other' })).rejects.toThrow('invalid name ("other"), only "global" is supported');
    expect(list('').value).toEqual([]);
  });
});

describe('reading config entries', () => {
  it('lists one kind or all kinds', async () => {
    await put(web());
    await put({ Kind: 'service-defaults', Name: 'api', Protocol: 'http' });
    await put({ Kind: 'proxy-defaults', Name: 'global' });
    expect(list('service-defaults').value.map(({ Name }) => Name)).toEqual(['api', 'web']);
    expect(list('service-defaults', 'Protocol == http').value.map(({ Name }) => Name)).toEqual(['api']);
    expect(list('').value).toHaveLength(3);
    expect(list('sameness-group').value).toEqual([]);
    expect(() => list('bogus')).toThrow('invalid config entry kind: bogus');
    expect(() => list('proxy-defaults', 'Name == x')).toThrow('filtering not supported for config entry kind=proxy-defaults');
  });

  it('applies the ACL rules of the kind', async () => {
    const limited: Authorizer = {
      accessorId: 'a',
      allows: (resource, segment, access) => resource === 'service' && segment === 'web' && access === 'read',
      allowsPrefix: () => false,
      allowsAny: () => false,
    };
    await put(web());
    await put({ Kind: 'service-defaults', Name: 'api' });
    expect(list('service-defaults', undefined, limited)).toMatchObject({ value: [{ Name: 'web' }], isFiltered: true });
    await expect(put(web({ Protocol: 'http' }), undefined, limited)).rejects.toThrow(
      `Permission denied: token with AccessorID 'a' lacks permission 'service:write' on "web"`,
    );
  });
});

describe('the validation across config entries', () => {
  const l7 = {
    Kind: 'service-intentions',
    Name: 'web',
    Sources: [{ Name: 'front', Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/v1' } }] }],
  };
  const incompatible = 'service "web" has protocol "tcp", which is incompatible with L7 intentions permissions';

  it('requires an L7 protocol for intentions with L7 permissions', async () => {
    await expect(put(l7)).rejects.toThrow(incompatible);
    await put(web({ Protocol: 'http' }));
    expect(await put(l7)).toBe(true);
  });

  it('rejects a protocol change that such intentions do not allow', async () => {
    await put(web({ Protocol: 'http' }));
    await put(l7);
    await expect(put(web({ Protocol: 'tcp' }))).rejects.toThrow(incompatible);
    await expect(remove('service-defaults', 'web')).rejects.toThrow(incompatible);
    expect(get('service-defaults', 'web').value).toMatchObject({ Protocol: 'http' });
  });

  it('also covers the protocol in proxy-defaults', async () => {
    const global = { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } };
    await put(global);
    expect(await put(l7)).toBe(true);
    await expect(remove('proxy-defaults', 'global')).rejects.toThrow(incompatible);
    await expect(put({ ...global, Config: { protocol: 'tcp' } })).rejects.toThrow(incompatible);
    await put(web({ Protocol: 'grpc' }));
    expect(await remove('proxy-defaults', 'global')).toBe(true);
  });

  it('requires that the mesh entry allows permissive mutual TLS', async () => {
    await expect(put(web({ MutualTLSMode: 'permissive' }))).rejects.toThrow(
      'cannot set MutualTLSMode=permissive because AllowEnablingPermissiveMutualTLS=false in the mesh config entry',
    );
  });
});

describe('central configuration', () => {
  it('is resolved for a service and its upstreams', async () => {
    await put({ Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http', local_connect_timeout_ms: 1000 } });
    await put({ Kind: 'service-defaults', Name: 'api', Protocol: 'grpc' });
    const resolve = configEntryReads['ConfigEntry.ResolveServiceConfig'];
    const { value } = server.read('ConfigEntry.ResolveServiceConfig', resolve, { service: 'web', upstreams: ['api'] });
    expect({ ...value.proxyConfig }).toEqual({ protocol: 'http', local_connect_timeout_ms: 1000 });
    expect(value.upstreamConfigs.api).toMatchObject({ protocol: 'grpc' });
  });

  it('is merged into proxies on request, and its changes wake blocking queries', async () => {
    const Service = { Kind: 'connect-proxy', Service: 'web-proxy', Port: 1, Proxy: { DestinationServiceName: 'web' } };
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'n1', Service }));
    await put(web({ Protocol: 'http' }));
    const read = (mergeCentralConfig: boolean) =>
      server.read('Catalog.ServiceNodes', catalogReads['Catalog.ServiceNodes'], { service: 'web-proxy', mergeCentralConfig });
    expect(read(false).value[0]?.service.Proxy.Config).toBeNull();
    expect({ ...read(true).value[0]?.service.Proxy.Config }).toEqual({ protocol: 'http' });
    expect([read(false).index, read(true).index]).toEqual([1, 2]);
  });

  it('applies to upstreams of peers by peer and name, not to local services of that name', async () => {
    const Upstreams = [
      { DestinationName: 'db', DestinationPeer: 'east', LocalBindPort: 1 },
      { DestinationName: 'db', LocalBindPort: 2 },
    ];
    const Proxy = { DestinationServiceName: 'web', Upstreams };
    const Service = { Kind: 'connect-proxy', Service: 'web-proxy', Port: 1, Proxy };
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'n1', Service }));
    const Overrides = [{ Name: 'db', Peer: 'east', ConnectTimeoutMs: 7 }];
    await put(web({ UpstreamConfig: { Defaults: { ConnectTimeoutMs: 5, BalanceOutboundConnections: 'exact_balance' }, Overrides } }));
    await put({ Kind: 'service-defaults', Name: 'db', Protocol: 'http' });
    const { value } = server.read('Catalog.ServiceNodes', catalogReads['Catalog.ServiceNodes'], {
      service: 'web-proxy',
      mergeCentralConfig: true,
    });
    const defaults = { balance_outbound_connections: 'exact_balance' };
    expect(value[0]?.service.Proxy.Upstreams.map(({ Config }) => ({ ...Config }))).toEqual([
      { ...defaults, connect_timeout_ms: 7 },
      { ...defaults, connect_timeout_ms: 5, protocol: 'http' },
    ]);
  });
});

describe('virtual IPs of services with a config entry', () => {
  it('are assigned with the entry and released with it', async () => {
    await put(web());
    const Service = { Kind: 'connect-proxy', Service: 'p', Port: 1, Proxy: { DestinationServiceName: 'api' } };
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'n1', Service }));
    const read = (service: string) =>
      server.read('Catalog.ServiceNodes', catalogReads['Catalog.ServiceNodes'], { service, connect: true }).value[0]?.service;
    expect(read('api')?.TaggedAddresses).toEqual({ 'consul-virtual': { Address: '240.0.0.2', Port: 1 } });
    await remove('service-defaults', 'web');
    const other = { ...Service, Service: 'q', Proxy: { DestinationServiceName: 'db' } };
    await server.call('Catalog.Register', catalogWrites['Catalog.Register'], registration({ Node: 'n1', Service: other }));
    expect(read('db')?.TaggedAddresses).toEqual({ 'consul-virtual': { Address: '240.0.0.1', Port: 1 } });
  });
});

it('accepts only one of two concurrent writes that conflict with each other', async () => {
  const leader = await createTestServer({ connectEnabled: false });
  onTestFinished(() => leader.stop());
  // A chain does not compile when an external service has subsets, which only the leader checks.
  const resolver = { Kind: 'service-resolver', Name: 'web', Subsets: { v1: { OnlyPassing: true } } };
  const outcomes = await Promise.allSettled([
    leader.port.call('ConfigEntry.Apply', { entry: web({ ExternalSNI: 'web.test' }) }),
    leader.port.call('ConfigEntry.Apply', { entry: resolver }),
    leader.port.call('ConfigEntry.ApplyBatch', { entries: [resolver], isPlan: false }),
  ]);
  const refused = { reason: { message: expect.stringContaining('external SNI') } };
  expect(outcomes).toMatchObject([{ status: 'fulfilled' }, refused, refused]);
});

describe('concurrent writes', () => {
  type Entry = Record<string, unknown>;
  const defaults = (Name: string): Entry => ({ Kind: 'service-defaults', Name });
  const redirect = (Name: string, Service: string): Entry => ({ Kind: 'service-resolver', Name, Redirect: { Service } });
  const global: Entry = { Kind: 'proxy-defaults', Name: 'global' };
  const deny: Entry = { Kind: 'service-intentions', Name: 'a', Sources: [{ Name: 'b', Action: 'deny' }] };
  const ingress: Entry = { Kind: 'ingress-gateway', Name: 'in', Listeners: [{ Port: 80, Services: [{ Name: 'a' }] }] };
  const exported: Entry = { Kind: 'exported-services', Name: 'default', Services: [{ Name: 'a', Consumers: [{ Peer: 'p' }] }] };

  it.each<[string, stored: Entry[], written: Entry[], proposedAtOnce: number]>([
    ['overlap for unrelated chains', [], [defaults('a'), defaults('b'), redirect('c', 'd')], 3],
    ['let an intention pass those that wait', [], [global, defaults('a'), deny], 2],
    ['take turns for one service', [], [defaults('a'), redirect('A', 'b')], 1],
    ['take turns along stored links', [redirect('a', 'b'), redirect('b', 'c')], [defaults('a'), defaults('c')], 1],
    ['take turns along a link that is being written', [redirect('b', 'c')], [redirect('a', 'b'), defaults('c')], 1],
    ['take turns with proxy-defaults', [], [defaults('a'), global, defaults('b')], 1],
    ['take turns with an ingress gateway', [], [ingress, defaults('a')], 1],
    ['take turns with exports', [], [defaults('a'), exported], 1],
  ])('%s', async (_title, stored, written, proposedAtOnce) => {
    const leader = await createTestServer({ connectEnabled: false });
    onTestFinished(() => leader.stop());
    for (const entry of stored) await leader.port.call('ConfigEntry.Apply', { entry });
    const commit = Promise.withResolvers<void>();
    const propose = leader.consensus.propose.bind(leader.consensus);
    const held = vi.spyOn(leader.consensus, 'propose').mockImplementation((command) => commit.promise.then(() => propose(command)));
    const writes = Promise.all(written.map((entry) => leader.port.call('ConfigEntry.Apply', { entry })));
    await setImmediate();
    const proposals = held.mock.calls.filter(([{ type }]) => type === CONFIG_ENTRY_APPLY);
    commit.resolve();
    expect(await writes).toMatchObject(written.map(() => ({ value: true })));
    expect(proposals).toHaveLength(proposedAtOnce);
  });
});
