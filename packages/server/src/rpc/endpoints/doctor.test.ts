import { parseConfigEntry } from '@lictor/mesh/internal';
import { MAX_FINDINGS } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ServerConfig } from '../../config.ts';
import { CATALOG_REGISTER } from '../../fsm/commands/catalog.ts';
import { CONFIG_ENTRY_APPLY } from '../../fsm/commands/config-entry.ts';
import { registration } from '../../testing/endpoints.ts';
import { createTestServer } from '../../testing/server.ts';
import { toHealthChecks, toNodeService } from './catalog-register.ts';

type Fields = Readonly<Record<string, unknown>>;

const HTTP = { Kind: 'proxy-defaults', Name: 'global', Config: { protocol: 'http' } };

async function start(config: Partial<ServerConfig> = {}) {
  const server = await createTestServer(config);
  onTestFinished(() => server.stop());
  const register = (Service: Fields, rest: Fields = {}) =>
    server.port.call('Catalog.Register', registration({ Node: 'n1', Service, ...rest }));
  return {
    register,
    /** Appends to the log without the leader's checks, as an earlier version would. */
    propose: (type: string, body: object) => server.consensus.propose({ type, version: 1, timeMs: 0, body }),
    invalid: async () => (await server.port.call('Doctor.InvalidRows', {})).value.items.map((each) => `${each.subject}: ${each.problem}`),
    sidecar: (name: string, Upstreams: readonly Fields[], Proxy: Fields = {}, rest: Fields = {}) => {
      const bound = Upstreams.map((upstream, at) => ({ LocalBindPort: 1000 + at, ...upstream }));
      const service = { Kind: 'connect-proxy', ID: `${name}-proxy`, Service: `${name}-proxy`, Port: 1 };
      return register({ ...service, Proxy: { DestinationServiceName: name, Upstreams: bound, ...Proxy } }, rest);
    },
    write: async (...entries: Fields[]) => {
      for (const entry of entries) await server.port.call('ConfigEntry.Apply', { entry });
    },
    stopped: async () => (await server.port.call('Doctor.StoppedProxies', {})).value,
    denied: async () =>
      (await server.port.call('Doctor.DeniedUpstreams', {})).value.items.map((each) => `${each.source} ${each.destination}`),
    unused: async () =>
      (await server.port.call('Doctor.UnusedEntries', {})).value.items.map((each) => `${each.kind}/${each.name} ${each.lacks}`),
  };
}

const to = (...names: string[]): Fields[] => names.map((DestinationName) => ({ DestinationName }));
const intentions = (Name: string, source: Fields, rest: Fields = {}): Fields => ({
  Kind: 'service-intentions',
  Name,
  Sources: [{ Name: 'web', ...source }],
  ...rest,
});

describe('Doctor.StoppedProxies', () => {
  const failing = (name: string, Type: string): Fields => ({
    CheckID: `${name}-${Type}`,
    Name: Type,
    Type,
    Status: 'critical',
    ServiceID: `${name}-proxy`,
  });

  it('lists a proxy once, and not for its application, maintenance or node', async () => {
    const { sidecar, register, stopped } = await start();
    await sidecar('down', [], {}, { Checks: [failing('down', 'http'), failing('down', 'tcp')] });
    await sidecar('up', [], {}, { Checks: [failing('up', 'alias'), failing('up', 'maintenance')] });
    await sidecar(
      'lost',
      [],
      {},
      { Node: 'n2', Checks: [failing('lost', 'tcp'), { CheckID: 'serfHealth', Name: 'serf', Status: 'critical' }] },
    );
    await register({ ID: 'plain-proxy', Service: 'plain' }, { Checks: [failing('plain', 'tcp')] });
    expect(await stopped()).toEqual({ items: [{ node: 'n1', id: 'down-proxy', check: 'http', output: '' }], total: 1 });
  });

  it('sends a limited number, and counts all', async () => {
    const { sidecar, stopped } = await start();
    await Promise.all(
      Array.from({ length: MAX_FINDINGS + 5 }, (_, at) => sidecar(`s${at}`, [], {}, { Checks: [failing(`s${at}`, 'tcp')] })),
    );
    const { items, total } = await stopped();
    expect([items.length, total]).toEqual([MAX_FINDINGS, MAX_FINDINGS + 5]);
  });
});

describe('Doctor.DeniedUpstreams', () => {
  it('lists those to which no call passes', async () => {
    const { sidecar, write, denied } = await start({ defaultIntentionPolicy: 'deny' });
    const path = (Action: string): Fields => ({ Permissions: [{ Action, HTTP: { PathPrefix: '/a' } }] });
    await write(HTTP, intentions('open', { Action: 'allow' }), intentions('partly', path('allow')), intentions('never', path('deny')));
    await write(intentions('audited', { Action: 'deny' }, { Audit: true }));
    const elsewhere = [
      { DestinationName: 'a', Datacenter: 'dc2' },
      { DestinationName: 'b', DestinationPeer: 'p' },
    ];
    await sidecar('web', [
      ...to('open', 'partly', 'never', 'audited', 'unnamed'),
      ...elsewhere,
      { DestinationName: 'q', DestinationType: 'prepared_query' },
    ]);
    expect(await denied()).toEqual(['web never', 'web unnamed']);
  });

  it('follows the discovery chain, and includes the named services of gateways', async () => {
    const { sidecar, register, write, denied } = await start({ defaultIntentionPolicy: 'deny' });
    const Splits = ['blue', 'green'].map((Service) => ({ Service, Weight: 50 }));
    await write(HTTP, { Kind: 'service-splitter', Name: 'api', Splits }, intentions('blue', { Action: 'allow' }));
    await sidecar('web', to('api'));
    const Listeners = ['blue', '*'].map((Name, at) => ({ Port: 80 + at, Protocol: 'http', Services: [{ Name }] }));
    await write({ Kind: 'ingress-gateway', Name: 'edge', Listeners });
    await register({ Kind: 'ingress-gateway', Service: 'edge', Port: 1 });
    expect((await denied()).sort()).toEqual(['edge blue', 'web green']);
  });
});

describe('Doctor.UnusedEntries', () => {
  const defaults = (Name: string): Fields => ({ Kind: 'service-defaults', Name, Protocol: 'http' });
  const redirect = (Name: string, Service: string): Fields => ({ Kind: 'service-resolver', Name, Redirect: { Service } });

  it('counts instances, upstreams, gateways and the chains behind them as uses', async () => {
    const { sidecar, register, write, unused } = await start();
    await sidecar('Web', to('alias'));
    await register({ Kind: 'terminating-gateway', Service: 'exit', Port: 1 });
    await write(HTTP, ...['web', 'real', 'outside', 'behind-dead', 'typo'].map(defaults), intentions('*', { Action: 'deny' }));
    await write(redirect('alias', 'real'), redirect('dead', 'behind-dead'), {
      Kind: 'terminating-gateway',
      Name: 'exit',
      Services: [{ Name: 'outside' }],
    });
    expect(await unused()).toEqual([
      'service-defaults/behind-dead service',
      'service-defaults/typo service',
      'service-resolver/dead service',
    ]);

    await sidecar('shop', [], { Mode: 'transparent' });
    expect(await unused()).toEqual(['service-defaults/typo service']);
  });

  it('lists gateways that do not run, routes without a parent, and providers that nothing names', async () => {
    const { register, write, unused } = await start();
    await register({ Service: 'db' });
    const provider = (Name: string): Fields => ({
      Kind: 'jwt-provider',
      Name,
      JSONWebKeySet: { Remote: { URI: 'https://issuer.test/keys' } },
    });
    const route = (Name: string, parent: string): Fields => ({
      Kind: 'tcp-route',
      Name,
      Parents: [{ Name: parent }],
      Services: [{ Name: 'db' }],
    });
    const certificate = (Name: string): Fields => ({ Kind: 'file-system-certificate', Name, Certificate: '/c', PrivateKey: '/k' });
    const TLS = { Certificates: [{ Kind: 'file-system-certificate', Name: 'served' }] };
    await write(HTTP, provider('named'), provider('spare'), certificate('served'), certificate('spare'));
    await write(intentions('db', { Action: 'allow' }, { JWT: { Providers: [{ Name: 'named' }] } }));
    await write(
      { Kind: 'api-gateway', Name: 'edge', Listeners: [{ Name: 'l', Port: 1, Protocol: 'tcp', TLS }] },
      route('bound', 'edge'),
      route('stray', 'egde'),
    );
    expect(await unused()).toEqual([
      'api-gateway/edge gateway',
      'file-system-certificate/spare reference',
      'jwt-provider/spare reference',
      'tcp-route/stray parent',
    ]);
  });
});

describe('Doctor.InvalidRows', () => {
  const BROKEN_CHAIN = [
    { Kind: 'service-defaults', Name: 'mail', ExternalSNI: 'mail.test' },
    { Kind: 'service-resolver', Name: 'mail', Subsets: { one: { Filter: 'Service.Port == 1' } } },
  ];
  const DOOR = { Kind: 'ingress-gateway', Name: 'door', Listeners: [{ Port: 80, Services: [{ Name: 'shop' }] }] };

  it('names the conflicting entries of an earlier version, which fail no other query and stay writable', async () => {
    const { propose, invalid, write, sidecar, denied } = await start({ defaultIntentionPolicy: 'deny' });
    for (const entry of [HTTP, ...BROKEN_CHAIN, { Kind: 'service-router', Name: 'shop' }, DOOR])
      await propose(CONFIG_ENTRY_APPLY, { entry: parseConfigEntry(entry) });
    await sidecar('web', to('mail', 'api'));
    await write({ ...DOOR, Meta: { owner: 'us' } });
    expect(await denied()).toEqual(['web api']);
    expect((await invalid()).sort()).toEqual([
      expect.stringMatching(/^mail: .*external SNI/),
      expect.stringMatching(/^shop: .*bypass its router/),
    ]);
  });

  it('names a redirect that leads peers to a service which is not exported, but no failover', async () => {
    const { propose, invalid, write } = await start();
    const exportAll = (...names: string[]) =>
      write({ Kind: 'exported-services', Name: 'default', Services: names.map((Name) => ({ Name, Consumers: [{ Peer: 'eu' }] })) });
    await exportAll('web', 'api');
    await write({ Kind: 'service-resolver', Name: 'api', Failover: { '*': { Service: 'db' } } });
    await propose(CONFIG_ENTRY_APPLY, { entry: parseConfigEntry({ Kind: 'service-resolver', Name: 'web', Redirect: { Service: 'db' } }) });
    expect(await invalid()).toEqual(['web: it redirects peers to db, which is not exported to them']);
    await exportAll('web', 'api', 'db');
    expect(await invalid()).toEqual([]);
  });

  it('finds nothing after a bootstrap with conflicting entries, which writes the others', async () => {
    const { invalid, unused } = await start({ bootstrapConfigEntries: [...BROKEN_CHAIN, DOOR] });
    await expect.poll(unused).toEqual(['ingress-gateway/door gateway', 'service-defaults/mail service']);
    expect(await invalid()).toEqual([]);
  });

  it('names rows without an ID, and a permissive registration until the mesh allows it', async () => {
    const { propose, invalid, write, sidecar } = await start();
    await sidecar('web', [], { MutualTLSMode: 'permissive' });
    expect(await invalid()).toEqual(['n1/web-proxy: the mesh entry does not allow its permissive mutual TLS']);
    await write({ Kind: 'mesh', AllowEnablingPermissiveMutualTLS: true });
    const sent = registration({ Node: 'n1', Service: { Service: 'db' }, Check: { Notes: 'nameless' } });
    const node = { ID: '', Node: 'n1', Address: '', Datacenter: 'dc1', TaggedAddresses: null, Meta: null };
    await propose(CATALOG_REGISTER, {
      node,
      skipNodeUpdate: true,
      service: { ...toNodeService(sent.Service!), ID: '' },
      checks: toHealthChecks(sent),
    });
    expect(await invalid()).toEqual(['n1: an instance of db has no ID', 'n1: a check has no ID']);
  });
});
