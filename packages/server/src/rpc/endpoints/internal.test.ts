import type { CallOptions, JsonText, RpcMethod, RpcRequest, TopologyKind, TopologyNeighbour } from '@lictor/protocol/internal';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CANARY } from '../../testing/canary-state.ts';
import { registration } from '../../testing/endpoints.ts';
import { createGuardedServer, type GuardedServer, MANAGER } from '../../testing/guarded-server.ts';

const ALL = { filter: '', peer: '' };
const NATIVE = { Connect: { Native: true } };

let server: GuardedServer;
beforeEach(async () => {
  server = await createGuardedServer();
});
afterEach(() => server.stop());

const call = <M extends RpcMethod>(method: M, request: RpcRequest<M>, options: CallOptions = {}) =>
  server.port.call(method, request, { token: MANAGER, ...options });
const parse = <Value>(text: JsonText<Value>) => JSON.parse(text) as Value;
const nodes = (request: typeof ALL, options?: CallOptions) =>
  call('Internal.NodeDump', request, options).then(({ meta, value }) => ({ meta, value: value.map(parse) }));
const put = (Kind: string, Name: string, fields: object) => call('ConfigEntry.Apply', { entry: { Kind, Name, ...fields } });
const services = async (filter: string, options?: CallOptions) =>
  (await call('Internal.ServiceSummaries', { filter, peer: '' }, options)).value.map(parse);
const readerOf = async (...names: string[]) => ({
  token: await server.tokenWith(`node "n1" { policy = "read" } ${names.map((name) => `service "${name}" { policy = "read" }`).join(' ')}`),
});

/** The instance has one check, and its node another. */
function register(Service: string, fields: object = {}, Node = 'n1', Status = 'passing') {
  const Checks = [
    { CheckID: 'disk', Name: 'disk', Status: 'passing' },
    { CheckID: Service, Name: 'alive', ServiceID: Service, Status },
  ];
  return call('Catalog.Register', registration({ Node, Service: { Service, Port: 1, ...fields }, Checks }));
}

function registerSidecar(service: string, Proxy: object, Status?: string) {
  return register(`${service}-proxy`, { Kind: 'connect-proxy', Proxy: { DestinationServiceName: service, ...Proxy } }, 'n1', Status);
}

describe('the lists of services and nodes', () => {
  it('add up instances and sidecars, and count the check of a node once', async () => {
    await register('web', { Tags: ['b', 'a'], Meta: { 'external-source': 'nomad' } });
    await register('WEB', { Tags: ['a'] }, 'n2', 'warning');
    await registerSidecar('web', { Mode: 'transparent' }, 'critical');
    const [web, proxy] = await services('Service.Service != consul');
    expect(web).toMatchObject({ Name: 'web', Tags: ['a', 'b'], Nodes: ['n1', 'n2'], ExternalSources: ['nomad'], InstanceCount: 2 });
    expect(web).toMatchObject({ ChecksPassing: 3, ChecksWarning: 1, ChecksCritical: 1, ConnectedWithProxy: true, TransparentProxy: true });
    expect(proxy).toMatchObject({ Kind: 'connect-proxy', Tags: null, ChecksPassing: 1, ChecksCritical: 1, ConnectedWithProxy: false });
    const { value } = await call('Internal.CatalogOverview', {});
    expect(value.Checks).toContainEqual({ Name: 'alive', Total: 3, Passing: 1, Warning: 1, Critical: 1 });
    expect(value.Services).toContainEqual({ Name: 'web-proxy', Total: 1, Passing: 0, Warning: 0, Critical: 1 });
    expect(value.Nodes).toMatchObject([{ Warning: 0, Critical: 0 }]);
  });

  it('count failing instances with their sidecars, but only on request', async () => {
    await register('web', {}, 'n1', 'warning');
    await register('web', {}, 'n2', 'warning');
    await register('web', {}, 'n3');
    await registerSidecar('web', { DestinationServiceID: 'web' }, 'critical');
    const request = { ...ALL, filter: 'Service.Service != consul' };
    const [plain, counted] = await Promise.all([
      services(request.filter),
      call('Internal.ServiceSummaries', { ...request, instanceHealth: true }),
    ]);
    expect(plain[0]).not.toHaveProperty('InstancesCritical');
    expect(parse(counted.value[0]!)).toEqual({ ...plain[0], InstanceCount: 3, InstancesCritical: 1, InstancesWarning: 1 });
  });

  it('reveal hidden rows neither by counts nor by filters', async () => {
    await Promise.all([register('web'), register('web', {}, 'n2'), register('db')]);
    const caller = await readerOf('web');
    expect(await services('', caller)).toMatchObject([{ Name: 'web', Nodes: ['n1'], InstanceCount: 1, ChecksPassing: 2 }]);
    expect(await nodes(ALL, caller)).toMatchObject({
      meta: { resultsFilteredByAcls: true },
      value: [{ Node: 'n1', Services: [{ ID: 'web' }], Checks: [{ CheckID: 'disk' }, { CheckID: 'web' }] }],
    });
    const withDb = { filter: 'Services.Service == db', peer: '' };
    expect(await nodes(withDb)).toMatchObject({ meta: { resultsFilteredByAcls: false }, value: [{ Node: 'n1' }] });
    expect((await nodes(withDb, caller)).value).toEqual([]);
  });

  it("keep a peer's rows apart from local ones with their names", async () => {
    await server.populate();
    expect((await services(`Service.Service == ${CANARY}`)).map(({ PeerName }) => PeerName)).toEqual([undefined, CANARY]);
    const imported = { Node: CANARY, PeerName: CANARY, Services: [{ ID: CANARY }] };
    expect((await nodes({ filter: '', peer: CANARY })).value).toMatchObject([imported]);
    expect(parse((await call('Internal.NodeInfo', { node: CANARY, peer: CANARY })).value!)).toMatchObject(imported);
    expect((await call('Internal.ServiceSummaries', { filter: '', peer: CANARY }, await readerOf(CANARY))).value).toEqual([]);
  });

  it('wake at the change of a check, with one answer for all callers', async () => {
    const query = { minIndex: (await register('web')).index };
    const waiting = [1, 2].map(() => call('Internal.ServiceSummaries', { ...ALL, filter: 'Service.Service == web' }, { query }));
    await register('web', {}, 'n1', 'critical');
    const [first, second] = await Promise.all(waiting);
    expect(first?.value.map(parse)).toMatchObject([{ ChecksCritical: 1 }]);
    expect(second?.value).toBe(first?.value);
  });

  it('let writes pass while they are computed, and show the state of their index', async () => {
    for (let number = 0; number < 100; number++) await register(`s${number}`);
    const { index } = await register('web');
    let nowMs = server.clock.monotonic();
    vi.spyOn(server.clock, 'monotonic').mockImplementation(() => (nowMs += 3));
    const listing = call('Internal.ServiceSummaries', ALL);
    expect(await Promise.race([listing, register('web', {}, 'n1', 'critical').then(() => 'written')])).toBe('written');
    const { meta, value } = await listing;
    expect([meta.index, parse(value.at(-1)!)]).toMatchObject([index, { Name: 'web', ChecksCritical: 0 }]);
  });

  it('refuse a query while 256 wait, and answer it afterwards', async () => {
    const waiting = Array.from({ length: 256 }, (_, number) => services(`Service.Port == ${number}`));
    // The second call of a query puts its answer into the cache.
    const refused = await Promise.allSettled([1, 2, 3].map(() => services('Service.Service == none')));
    expect(refused).toMatchObject([1, 2, 3].map(() => ({ reason: { code: 'rate-limited' } })));
    await Promise.all(waiting);
    expect(await services('Service.Service == none')).toEqual([]);
  });

  it('end the wait of a caller that has gone', async () => {
    const caller = new AbortController();
    const listing = services('', { signal: caller.signal });
    setImmediate(() => caller.abort());
    let nowMs = server.clock.monotonic();
    vi.spyOn(server.clock, 'monotonic').mockImplementation(() => (nowMs += 3));
    await expect(listing).rejects.toMatchObject({ code: 'cancelled' });
  });

  it('are still answered after one has failed', async () => {
    await expect(services('Nonsense ==')).rejects.toThrow('Failed to create boolean expression evaluator');
    expect(await services('Service.Service == none')).toEqual([]);
  });
});

describe('a gateway', () => {
  it('has its services with their addresses, and their intentions once', async () => {
    await put('proxy-defaults', 'global', { Config: { protocol: 'http' } });
    await Promise.all([register('edge', { Kind: 'ingress-gateway' }), register('web')]);
    const Services = [{ Name: 'web' }, { Name: 'absent', Hosts: ['a.example'] }];
    await put('ingress-gateway', 'edge', { Listeners: [80, 81].map((Port) => ({ Port, Protocol: 'http', Services })) });
    for (const name of ['*', 'web', 'other']) await put('service-intentions', name, { Sources: [{ Name: 'edge', Action: 'allow' }] });
    expect((await call('Internal.GatewayServices', { gateway: 'edge' })).value).toMatchObject([
      { Name: 'absent', InstanceCount: 0, GatewayConfig: { Addresses: ['a.example:80', 'a.example:81'] } },
      { Name: 'web', InstanceCount: 1, GatewayConfig: { Addresses: ['web.ingress.dc1.consul:80', 'web.ingress.dc1.consul:81'] } },
    ]);
    expect((await call('Internal.GatewayIntentions', { gateway: 'edge' })).value.map((each) => each.DestinationName)).toEqual(['*', 'web']);
    expect(await services('Node.Node == n1')).toMatchObject([
      { GatewayConfig: { AssociatedServiceCount: 2 } },
      { ConnectedWithGateway: true },
    ]);
  });
});

describe('the topology', () => {
  async function topology(service: string, kind: TopologyKind = '', options?: CallOptions) {
    const { value } = await call('Internal.ServiceTopology', { service, kind }, options);
    const line = ({ Name, Source, Intention }: TopologyNeighbour) => `${Name} ${Source} ${Intention.Allowed ? 'allowed' : 'denied'}`;
    return { up: value.Upstreams.map(line), down: value.Downstreams.map(line) };
  }
  beforeEach(() => put('service-intentions', '*', { Sources: [{ Name: '*', Action: 'deny' }] }).then(() => undefined));

  it('follows registered upstreams, also through a resolver', async () => {
    await Promise.all(['web', 'api', 'db', 'far'].map((name) => register(name)));
    const Upstreams = ['api', 'store', 'nothing', 'far'].map((DestinationName, at) => ({
      DestinationName,
      LocalBindPort: at + 2,
      Datacenter: DestinationName === 'far' ? 'dc2' : '',
    }));
    await registerSidecar('web', { Upstreams });
    await put('service-resolver', 'store', { Redirect: { Service: 'db' } });
    await put('service-intentions', 'api', { Sources: [{ Name: 'web', Action: 'allow' }] });
    expect(await topology('web')).toEqual({ up: ['api proxy-registration allowed', 'store routing-config denied'], down: [] });
    expect(await topology('db')).toEqual({ up: [], down: ['web proxy-registration denied'] });
    expect(await topology('web', '', await readerOf('web'))).toEqual({ up: [], down: [] });
  });

  it('follows intentions for native services and transparent proxies only', async () => {
    await Promise.all([
      register('db'),
      register('cli', NATIVE),
      registerSidecar('web', { Mode: 'transparent' }),
      registerSidecar('old', {}),
    ]);
    await put('service-intentions', 'db', { Sources: ['web', '*'].map((Name) => ({ Name, Action: 'allow' })) });
    // Consul names the default, too, when both it and a wildcard allow the call.
    expect((await topology('db')).down).toEqual(['cli default-allow allowed', 'web specific-intention allowed']);
    expect((await topology('web')).up).toEqual(['db specific-intention allowed']);
    expect((await topology('old')).up).toEqual([]);
  });

  it('follows the routes of an API gateway', async () => {
    await Promise.all([register('db'), register('edge', { Kind: 'api-gateway' })]);
    await put('api-gateway', 'edge', { Listeners: [{ Name: 'sql', Port: 5432, Protocol: 'tcp' }] });
    await put('tcp-route', 'sql', { Parents: [{ Name: 'edge' }], Services: [{ Name: 'db' }] });
    expect((await topology('edge', 'api-gateway')).up).toEqual(['db proxy-registration denied']);
    expect((await topology('db')).down).toEqual(['edge proxy-registration denied']);
  });
});

describe('the service graph', () => {
  const graph = async (options?: CallOptions) => (await call('Internal.ServiceGraph', {}, options)).value;
  const upstreams = async (options?: CallOptions) =>
    (await graph(options)).flatMap(({ Name, Upstreams }) => Upstreams.map((each) => [Name, ...Object.values(each)].join(' '))).sort();
  beforeEach(async () => {
    const names = ['api', 'db', 'store', 'bills', 'old'];
    await registerSidecar('web', { Upstreams: names.map((DestinationName, at) => ({ DestinationName, LocalBindPort: at + 2 })) });
    await put('service-resolver', 'store', { Redirect: { Service: 'db' } });
    await put('service-defaults', 'bills', { Protocol: 'http' });
    await put('service-intentions', 'api', { Sources: [{ Name: 'web', Action: 'allow' }] });
    await put('service-intentions', 'db', { Sources: [{ Name: '*', Action: 'deny' }] });
    await put('service-intentions', 'old', { Audit: true, Sources: [{ Name: 'web', Action: 'deny' }] });
    await put('service-intentions', 'bills', { Sources: [{ Name: 'web', Permissions: [{ Action: 'allow', HTTP: { PathPrefix: '/' } }] }] });
  });

  it('has each service that an upstream leads to once, with its verdict', async () => {
    expect(await upstreams()).toEqual(['web api allowed', 'web bills permissions', 'web db denied', 'web old audited']);
  });

  it('needs both ends for an upstream, and the intentions of the destination for its verdict', async () => {
    expect(await upstreams(await readerOf('api', 'db'))).toEqual([]);
    expect(await upstreams(await readerOf('web', 'api'))).toEqual(['web api allowed']);
    const token = await server.tokenWith('service "web" { policy = "read" } service "db" { policy = "read" intentions = "deny" }');
    expect(await upstreams({ token })).toEqual(['web db']);
  });

  it('spells the name of a caller as it is registered', async () => {
    await registerSidecar('Audit', { Upstreams: [{ DestinationName: 'api', LocalBindPort: 2 }] });

    expect(await upstreams(await readerOf('audit', 'api'))).toEqual(['Audit api allowed']);
  });

  it('has the namespaces of the instances that the token may read', async () => {
    await register('api', { Meta: { 'k8s-namespace': 'shop' } });
    await register('db', { Meta: { namespace: 'data' } }, 'n2');
    const namespaces = async (options?: CallOptions) => (await graph(options)).flatMap(({ Namespace }) => Namespace ?? []);
    expect(await namespaces()).toEqual(['shop', 'data']);
    expect(await namespaces(await readerOf('api', 'db'))).toEqual(['shop']);
    expect(await namespaces(await readerOf('db'))).toEqual([]);
  });
});
