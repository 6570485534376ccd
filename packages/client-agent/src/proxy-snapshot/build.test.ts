import type { CacheType } from '@lictor/api/internal';
import { runToEnd } from '@lictor/base';
import { createTestConfig } from '@lictor/config/internal/testing';
import { compileChain } from '@lictor/mesh/internal';
import { decode, LictorError, NO_TOKEN, type NodeService, nodeService, type ProxySnapshot } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import type { WatchedRead } from '../cache/index.ts';
import { buildSnapshot } from './build.ts';
import { type Outcome, PENDING, type ReadResult } from './reads.ts';

interface Request {
  readonly service?: string;
}
type Entries = Partial<Record<CacheType, (request: Request) => Outcome<unknown>>>;

const config = createTestConfig({});
const UNANSWERED = { value: undefined };
const failure = (code: LictorError['code']) => () => ({ value: undefined, error: new LictorError(code, code) });
const chainOf = (service = '') =>
  compileChain({ service, datacenter: config.datacenter, trustDomain: 'a.consul', lookUp: () => undefined });

/** The answers of servers that have no config entries and no instances. */
const EMPTY_MESH: Entries = {
  'ConnectCA.Roots': () => ({ value: { TrustDomain: 'a.consul', Roots: [] } }),
  'ConnectCA.Leaf': ({ service }) => ({ value: { Service: service } }),
  'ConfigEntry.ResolveServiceConfig': () => ({ value: { proxyConfig: {}, upstreamConfigs: [] } }),
  'ConfigEntry.Get': () => ({ value: null }),
  'Intention.Match': () => ({ value: [[]] }),
  'Peering.TrustBundles': () => ({ value: [] }),
  'DiscoveryChain.Get': ({ service }) => ({ value: chainOf(service) }),
  'Health.ServiceNodes': () => ({ value: [] }),
};

function sidecar(...upstreams: readonly string[]): NodeService {
  const Upstreams = upstreams.map((DestinationName) => ({ DestinationName }));
  return decode(nodeService, { ID: 'web-proxy', Kind: 'connect-proxy', Proxy: { DestinationServiceName: 'web', Upstreams } });
}

function build(proxy: NodeService, changed: Entries = {}, last?: ProxySnapshot, asked = new Set<CacheType>()): ReadResult<ProxySnapshot> {
  const entries = { ...EMPTY_MESH, ...changed };
  const read = ((type: CacheType, request: Request) => {
    asked.add(type);
    return entries[type]?.(request) ?? UNANSWERED;
  }) as WatchedRead;
  const settings = { ...config, enableCentralServiceConfig: false };
  return runToEnd(
    buildSnapshot(proxy, [], {
      read,
      reuse: <T>(_name: string, _inputs: unknown, compute: () => T) => compute(),
      token: NO_TOKEN,
      mayRepresent: () => true,
      config: settings,
      last,
    }),
  );
}

function valueOf(result: ReadResult<ProxySnapshot>): ProxySnapshot {
  return result.state === 'ready' ? result.value : expect.unreachable('the snapshot is pending');
}

const chainsWithout = (missing: string): Entries => ({
  'DiscoveryChain.Get': ({ service }) => (service === missing ? UNANSWERED : { value: chainOf(service) }),
});

describe('the first snapshot', () => {
  it('is ready when config entries do not exist', () => {
    const snapshot = valueOf(build(sidecar('db')));
    expect(snapshot).toMatchObject({
      Service: 'web',
      Mesh: null,
      ProxyDefaults: null,
      Inbound: { Protocol: 'tcp', ServiceDefaults: null },
    });
    expect(Object.keys(snapshot.Upstreams)).toEqual(['service//db']);
    expect(snapshot).not.toHaveProperty('Gateway');
  });

  it.each(Object.keys(EMPTY_MESH))('is pending until %s is answered', (type) => {
    expect(build(sidecar('db'), { [type]: () => UNANSWERED })).toEqual(PENDING);
  });

  it('asks for the upstreams and the intentions while it waits for the leaf', () => {
    const asked = new Set<CacheType>();
    build(sidecar('db'), { 'ConnectCA.Leaf': () => UNANSWERED }, undefined, asked);
    expect(asked).toEqual(new Set(Object.keys(EMPTY_MESH)));
  });

  it('is pending while the servers limit the rate of leaves, and fails when they refuse the leaf', () => {
    expect(build(sidecar(), { 'ConnectCA.Leaf': failure('rate-limited') })).toEqual(PENDING);
    expect(() => build(sidecar(), { 'ConnectCA.Leaf': failure('permission-denied') })).toThrow('permission-denied');
  });

  it('is ready with the error of an upstream that cannot be read', () => {
    const { Upstreams } = valueOf(build(sidecar('db'), { 'DiscoveryChain.Get': failure('no-path-to-datacenter') }));
    expect(Upstreams['service//db']).toMatchObject({ Endpoints: {}, Error: 'no-path-to-datacenter' });
  });

  it('has the permissive mode of a registration only where config entries allow it', () => {
    const proxy = { ...sidecar(), Proxy: { ...sidecar().Proxy, MutualTLSMode: 'permissive' } };
    const states: readonly Entries[] = [
      {},
      { 'ConfigEntry.Get': () => ({ value: { AllowEnablingPermissiveMutualTLS: true } }) },
      { 'ConfigEntry.ResolveServiceConfig': () => ({ value: { mutualTlsMode: 'permissive' } }) },
    ];
    expect(states.map((entries) => valueOf(build(proxy, entries)).Inbound.IsPermissive)).toEqual([false, true, true]);
  });

  it('denies all calls when the token may not read the intentions', () => {
    const { Inbound } = valueOf(build(sidecar(), { 'Intention.Match': failure('permission-denied') }));
    expect(Inbound).toMatchObject({ Intentions: [], DefaultAllow: false });
  });
});

describe('the snapshot of a built-in sidecar in transparent mode', () => {
  it('has the implied upstreams, but not in the registration, for each of whose upstreams a proxy opens a listener', () => {
    const listed = sidecar('db');
    const transparent = { ...listed, Proxy: { ...listed.Proxy, Mode: 'transparent' } };
    const { Upstreams, Registration, Sidecar } = valueOf(
      build(transparent, {
        'Intention.Upstreams': () => ({ value: [{ Name: 'api' }] }),
        'DiscoveryChain.Get': ({ service }) => ({ value: { ...chainOf(service), AutoVirtualIPs: service === 'api' ? ['240.0.0.1'] : [] } }),
      }),
    );
    expect(Object.keys(Upstreams)).toEqual(['service//db', 'service//api']);
    expect(Registration?.Proxy.Upstreams).toEqual(listed.Proxy.Upstreams);
    expect(Sidecar).toMatchObject({ Intercepted: [{ Upstream: 'service//api', Addresses: ['240.0.0.1'] }], InterceptedPorts: [] });
  });
});

describe('the denied services of a transparent sidecar', () => {
  const strict = ['api', 'db'].map((Name) => ({ Name, IsHttp: false, VirtualIP: '240.0.0.1', ManualVirtualIPs: ['10.96.0.1'] }));
  const deniedWith = (Config: object, services: Entries['Catalog.StrictServices'] = () => ({ value: strict })) => {
    const proxy = { ...sidecar(), Proxy: { ...sidecar().Proxy, Mode: 'transparent', Config: { ...Config } } };
    return valueOf(build(proxy, { 'Intention.Upstreams': () => ({ value: [{ Name: 'API' }] }), 'Catalog.StrictServices': services }))
      .Denied;
  };

  it('are those that it may not call, with their manual virtual IPs only on request', () => {
    expect(deniedWith({})?.Services).toEqual([{ ...strict[1], ManualVirtualIPs: [] }]);
    expect(deniedWith({ refuse_denied_calls: true })?.Services).toEqual([strict[1]]);
  });

  it('are none with servers that do not know them', () => {
    expect(deniedWith({}, failure('invalid-argument'))).toEqual({ Services: [], Intentions: [] });
  });
});

describe('a service with session affinity', () => {
  const instanceOf = (ID: string) => ({
    Node: { Node: 'n', Address: '10.0.0.1' },
    Service: decode(nodeService, { ID, Port: 1, Weights: { Passing: 1, Warning: 1 }, Meta: { 'k8s-session-affinity': 'ClientIP' } }),
    Checks: [],
  });
  const snapshotOf = (ids: readonly string[], caller: string, last?: ProxySnapshot): ProxySnapshot =>
    valueOf(build({ ...sidecar('db'), ID: caller }, { 'Health.ServiceNodes': () => ({ value: ids.map(instanceOf) }) }, last));
  const endpointsIn = ({ Upstreams }: ProxySnapshot) =>
    Object.values(Upstreams['service//db']?.Endpoints ?? {}).flatMap((all) => all.map(({ ID }) => ID));

  it('gives each caller one instance, and keeps it while others come and go', () => {
    const firsts = Array.from({ length: 40 }, (_, caller) => snapshotOf(['a', 'b', 'c'], `web-${caller}`));
    expect(new Set(firsts.map((first) => endpointsIn(first).join()))).toEqual(new Set(['n/a', 'n/b', 'n/c']));
    for (const [caller, first] of firsts.entries()) {
      expect(endpointsIn(snapshotOf(['0', 'a', 'b', 'c', 'd'], `web-${caller}`, first))).toEqual(endpointsIn(first));
      expect(endpointsIn(snapshotOf(['d'], `web-${caller}`, first))).toEqual(['n/d']);
    }
  });
});

describe('a later snapshot', () => {
  const first = valueOf(build(sidecar('db')));

  it('is the same object when nothing has changed', () => {
    expect(valueOf(build(sidecar('db'), {}, first))).toBe(first);
  });

  it('keeps the last value of a pending upstream', () => {
    expect(valueOf(build(sidecar('db'), chainsWithout('db'), first)).Upstreams).toBe(first.Upstreams);
  });

  it('of a sidecar leaves out a new upstream while that is pending', () => {
    const { Upstreams } = valueOf(build(sidecar('db', 'api', 'cache'), chainsWithout('api'), first));
    expect(Object.keys(Upstreams)).toEqual(['service//db', 'service//cache']);
  });

  it('of an ingress gateway waits for a new upstream', () => {
    const gateway = decode(nodeService, { ID: 'ingress', Service: 'ingress', Kind: 'ingress-gateway' });
    const serving = (...services: readonly string[]): Entries => ({
      'ConfigEntry.ResolveEdgeGateway': () => ({
        value: { Listeners: [], Problems: [], DnsNames: [], Upstreams: services.map((Service) => ({ Service, Config: {} })) },
      }),
    });
    const last = valueOf(build(gateway, serving('db')));
    expect(build(gateway, { ...serving('db', 'api'), ...chainsWithout('api') }, last)).toEqual(PENDING);
    expect(build(gateway, { ...serving('db', 'api'), ...chainsWithout('db') }, last).state).toBe('ready');
  });

  it('of a terminating gateway leaves out a new service while its leaf is pending, which the first snapshot waits for', () => {
    const gateway = decode(nodeService, { ID: 'egress', Service: 'egress', Kind: 'terminating-gateway' });
    const linking = (...services: readonly string[]): Entries => ({
      'Catalog.GatewayServices': () => ({ value: services.map((Name) => ({ GatewayKind: gateway.Kind, Service: { Name } })) }),
      'ConfigEntry.List': () => ({ value: [] }),
      'ConnectCA.Leaf': ({ service }) => (service === 'api' ? UNANSWERED : { value: { Service: service } }),
    });
    expect(build(gateway, linking('db', 'api'))).toEqual(PENDING);
    const { Gateway } = valueOf(build(gateway, linking('db', 'api'), valueOf(build(gateway, linking()))));
    expect(Gateway?.Terminated.map(({ Service }) => Service)).toEqual(['db']);
  });
});
