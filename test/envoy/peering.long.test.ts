import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../support/process.ts';
import { ask, createEchoApp, type Question } from '../traffic/support/apps.ts';
import { ENVOY, PROXIES, type ProxyKind, type TestMesh } from '../traffic/support/mesh.ts';
import { exportsTo, peerMeshes, startPeerable } from './support/peered-meshes.ts';

const ALPHA = 'primary-to-alpha';
const PRIMARY = 'alpha-to-primary';
const XFCC = 'x-forwarded-client-cert';
const WEB = 'web-sidecar-proxy';
const GATEWAY = 'mesh-gateway';

/** In alpha, `db`, `next`, `old` and `legacy` are services of TCP, and `api` and `admin` of HTTP. Primary has a `db` of its own. */
const UPSTREAMS = {
  viaLocal: { DestinationName: 'next', DestinationPeer: ALPHA, MeshGateway: { Mode: 'local' } },
  api: { DestinationName: 'api', DestinationPeer: ALPHA },
  old: { DestinationName: 'old', DestinationPeer: ALPHA },
  legacy: { DestinationName: 'legacy', DestinationPeer: ALPHA },
  unexported: { DestinationName: 'admin', DestinationPeer: ALPHA },
  db: { DestinationName: 'db' },
  redirected: { DestinationName: 'virtual-db' },
  split: { DestinationName: 'split' },
};
const LISTENERS = { db: 'tcp', 'peer-db': 'http', 'peer-next': 'http', 'peer-split': 'http', shop: 'http' };
type PortName = keyof typeof UPSTREAMS | `ingress ${keyof typeof LISTENERS}` | 'inAlpha' | 'back';

const http = (Name: string) => ({ Kind: 'service-defaults', Name, Protocol: 'http' });
const redirect = (Name: string, Service: string, Peer?: string) => ({ Kind: 'service-resolver', Name, Redirect: { Service, Peer } });
const intentions = (Name: string, ...Sources: readonly object[]) => ({ Kind: 'service-intentions', Name, Sources });
const halves = (Name: string, ...services: readonly string[]) => ({
  Kind: 'service-splitter',
  Name,
  Splits: services.map((Service) => ({ Weight: 50, Service, ResponseHeaders: { Set: { 'x-split': Service } } })),
});

/** `LICTOR_MIXED_PEERS=1` also runs each kind of sidecar with the other kind of gateway. */
const FLEETS = PROXIES.map((kind): [ProxyKind, ProxyKind] => [kind, kind]);
if (ENVOY !== undefined && process.env['LICTOR_MIXED_PEERS'] === '1') FLEETS.push(['Envoy', 'built-in'], ['built-in', 'Envoy']);

describe.each(FLEETS)('peered clusters with %s sidecars and %s gateways', (kind, gatewayKind) => {
  let primary: TestMesh;
  let alpha: TestMesh;
  let ports: Record<PortName, number>;
  let gatewayPort: number;

  /** The application that answers, or else the status. */
  const answerAt = (port: PortName, target?: string, question?: Question): Promise<string> =>
    ask(ports[port], target, question).then(
      ({ app, status }) => app ?? String(status),
      () => 'closed',
    );
  const expectAnswer = (port: PortName, answer: string, target?: string) => {
    const headers = port.startsWith('ingress ') ? { host: `${port.split(' ')[1]}.ingress.consul` } : {};
    return expect.poll(() => answerAt(port, target, { headers })).toBe(answer);
  };
  /** An Envoy has connected through the cluster with Consul's name. */
  async function expectUsed(mesh: TestMesh, id: string, cluster: string): Promise<void> {
    if (!mesh.adminPorts.has(id)) return;
    expect(await mesh.admin(id, '/stats?filter=upstream_cx_total')).toMatch(new RegExp(`^cluster\\.${cluster}\\S+: [1-9]`, 'm'));
  }
  const setLocalDb = (status: string) => primary.put(`/v1/agent/check/${status}/service:db`);

  beforeAll(async () => {
    [primary, alpha] = await Promise.all([startPeerable(gatewayKind, 'primary'), startPeerable(gatewayKind, 'alpha')]);
    const names = [...Object.keys(UPSTREAMS), ...Object.keys(LISTENERS).map((name) => `ingress ${name}`), 'inAlpha', 'back'];
    const free = await freePorts(names.length);
    ports = Object.fromEntries(names.map((name, at) => [name, free[at]])) as typeof ports;
    const Listeners = Object.entries(LISTENERS).map(([Name, Protocol]) => ({
      Port: ports[`ingress ${Name}` as PortName],
      Protocol,
      Services: [{ Name }],
    }));
    await alpha.write(http('api'), http('admin'), redirect('old', 'next'), exportsTo(PRIMARY, 'db', 'next', 'old', 'api', 'legacy'));
    await primary.write(
      ...['shop', 'split', 'peer-db', 'peer-next', 'peer-split'].map(http),
      { Kind: 'service-resolver', Name: 'db', Failover: { '*': { Targets: [{ Peer: ALPHA }] } } },
      redirect('virtual-db', 'db', ALPHA),
      redirect('peer-db', 'db', ALPHA),
      redirect('peer-next', 'next', ALPHA),
      halves('split', 'shop', 'peer-db'),
      halves('peer-split', 'peer-db', 'peer-next'),
      { Kind: 'ingress-gateway', Name: 'ingress-gateway', Listeners },
    );
    const Upstreams = Object.entries(UPSTREAMS).map(([name, upstream]) => ({ ...upstream, LocalBindPort: ports[name as PortName] }));
    const inAlpha = [
      { DestinationName: 'api', LocalBindPort: ports.inAlpha },
      { DestinationName: 'shop', DestinationPeer: PRIMARY, LocalBindPort: ports.back },
    ];
    [{ port: gatewayPort }] = await Promise.all([primary.gateway(GATEWAY), alpha.gateway(GATEWAY), primary.gateway('ingress-gateway')]);
    await Promise.all([
      primary.service('web', { kind, proxy: { Upstreams } }),
      primary.service('db', { kind }),
      primary.service('shop', { kind }),
    ]);
    await Promise.all(
      ['db', 'next', 'api', 'admin'].map((name) =>
        alpha.service(name, { kind, version: 'alpha', proxy: { Upstreams: name === 'next' ? inAlpha : [] } }),
      ),
    );
    await peerMeshes([primary, ALPHA], [alpha, PRIMARY]);
  }, 300_000);
  afterAll(() => Promise.all([primary.stop(), alpha.stop()]));

  it('case-cross-peers: TCP passes the gateways of both clusters', async () => {
    await expectAnswer('viaLocal', 'next-alpha');
    await expectUsed(primary, WEB, `next.default.${ALPHA}.external`);
    await expectUsed(primary, GATEWAY, `next.default.default.${PRIMARY}.external`);
    await expectUsed(alpha, GATEWAY, 'exported~next.default.alpha');
  });

  it('case-cross-peers-resolver-redirect-tcp: another service of the exporter answers', () => expectAnswer('old', 'next-alpha'));

  it('case-cross-peers-http: the service learns who calls, whatever the caller claims', async () => {
    await expectAnswer('api', 'api-alpha');
    const { received } = await ask(ports.api, '/', { headers: { [XFCC]: 'By=x;Hash=0;URI=spiffe://forged' } });
    expect(String(received?.[XFCC]).match(/URI=[^;,]*/g)).toEqual([expect.stringMatching(/\/dc\/primary\/svc\/web$/)]);
    if (kind !== 'Envoy') return;
    const Script = `function envoy_on_request(r)
      local caller = r:streamInfo():dynamicMetadata():get("consul")
      r:headers():add("x-caller", caller["service"] .. " in " .. caller["datacenter"])
    end`;
    await alpha.write({
      ...http('api'),
      EnvoyExtensions: [{ Name: 'builtin/lua', Arguments: { ProxyType: 'connect-proxy', Listener: 'inbound', Script } }],
    });
    await expect.poll(async () => (await ask(ports.api)).received?.['x-caller']).toBe('web in primary');
  });

  it("case-cross-peers-http-router: the exporter's routes apply, and cannot name another caller", async () => {
    const Destination = { Service: 'admin', PrefixRewrite: '/', RequestHeaders: { Set: { 'X-Forwarded-Client-Cert': 'forged' } } };
    await alpha.write({ Kind: 'service-router', Name: 'api', Routes: [{ Match: { HTTP: { PathPrefix: '/admin/' } }, Destination }] });
    await expect.poll(() => ask(ports.api, '/admin/users')).toMatchObject({ app: 'admin-alpha', target: '/users' });
    await expectAnswer('api', 'api-alpha');
    await expectUsed(alpha, GATEWAY, 'exported~admin.default.alpha');
    expect(await answerAt('unexported')).toBe('closed');
  });

  it.each([
    ['case-cfg-resolver-cluster-peering-failover', 'db', WEB],
    ['case-ingress-gateway-peering-failover', 'ingress db', 'ingress-gateway'],
  ] as const)('%s: the peer answers while the local service is down', async (_case, port, proxy) => {
    await expectAnswer('redirected', 'db-alpha');
    await expectAnswer(port, 'db');
    await setLocalDb('fail');
    await expectAnswer(port, 'db-alpha');
    await expectUsed(primary, proxy, 'failover-target~1~db.default.primary.internal');
    await setLocalDb('pass');
    await expectAnswer(port, 'db');
  });

  it('case-cfg-splitter-cluster-peering: requests go to a local service and to the peer', async () => {
    await expect.poll(() => ask(ports.split)).toMatchObject({ app: 'shop', headers: { 'x-split': 'shop' } });
    await expect.poll(() => ask(ports.split)).toMatchObject({ app: 'db-alpha', headers: { 'x-split': 'peer-db' } });
  });

  it('case-cfg-splitter-peering-ingress-gateways: listeners lead to local and imported services, and split between these', async () => {
    await expectAnswer('ingress shop', 'shop');
    await expectAnswer('ingress peer-db', 'db-alpha');
    await expectAnswer('ingress peer-next', 'next-alpha');
    for (const app of ['db-alpha', 'next-alpha']) await expectAnswer('ingress peer-split', app);
  });

  it('carries calls in the other direction, too', async () => {
    await primary.write(exportsTo(ALPHA, 'shop'));
    await expectAnswer('back', 'shop');
  });

  it('reaches a service behind a terminating gateway', async () => {
    await alpha.put('/v1/agent/service/register', { Name: 'legacy', Port: await alpha.listen(createEchoApp('legacy')) });
    await alpha.write({ Kind: 'terminating-gateway', Name: 'terminating-gateway', Services: [{ Name: 'legacy' }] });
    await alpha.gateway('terminating-gateway');
    await expectAnswer('legacy', 'legacy');
  });

  it("tells the peer's service from a local one with the same name in intentions", async () => {
    await alpha.write(intentions('next', { Name: 'web', Action: 'allow' }, { Name: '*', Peer: PRIMARY, Action: 'deny' }));
    await expectAnswer('old', 'closed');
    await alpha.write(intentions('next', { Name: 'web', Action: 'deny' }, { Name: 'web', Peer: PRIMARY, Action: 'allow' }));
    await expectAnswer('old', 'next-alpha');
  });

  it('decides about the requests of a peer, and believes only the mesh gateway who calls', async () => {
    const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/private' } }];
    const headers = { [XFCC]: (await ask(ports.api)).received?.[XFCC] };
    const { received } = await ask(ports.inAlpha, '/', { headers });
    expect(String(received?.[XFCC]).match(/URI=[^;,]*/g)).toEqual([expect.stringMatching(/\/dc\/alpha\/svc\/next$/)]);
    await alpha.write(intentions('api', { Name: '*', Action: 'deny' }, { Name: 'web', Peer: PRIMARY, Permissions }));
    await expectAnswer('api', '403', '/private');
    await expectAnswer('api', 'api-alpha');
    await expect.poll(() => answerAt('inAlpha', '/', { headers })).toBe('403');
  });

  it('stops carrying a service that is no longer exported, and all when the peering is deleted', async () => {
    await alpha.write(exportsTo(PRIMARY, 'next', 'api'));
    await expectAnswer('redirected', 'closed');
    await alpha.agent.json(`/v1/peering/${PRIMARY}`, { method: 'DELETE' });
    await expectAnswer('viaLocal', 'closed');
    await expectAnswer('api', 'closed');
    await expect.poll(() => alpha.agent.json('/v1/peerings')).toEqual([]);
  });

  it('case-cross-peer-control-plane-mgw: the servers meet through both mesh gateways', async () => {
    for (const mesh of [primary, alpha]) await mesh.write({ Kind: 'mesh', Peering: { PeerThroughMeshGateways: true } });
    await peerMeshes([primary, ALPHA], [alpha, PRIMARY]);
    expect(await alpha.agent.json(`/v1/peering/${PRIMARY}`)).toMatchObject({ PeerServerAddresses: [`127.0.0.1:${gatewayPort}`] });
    await expectAnswer('viaLocal', 'next-alpha');
    for (const mesh of [primary, alpha]) await expectUsed(mesh, GATEWAY, 'server.primary.peering');
  });

  it.each(['next', 'api'])('names the peer of a caller in the observed traffic of %s', async (name) => {
    await expect.poll(() => alpha.traffic(name)).toContainEqual(expect.objectContaining({ Source: 'web', SourcePeer: PRIMARY }));
  });

  it('follows new roots of both clusters', async () => {
    const certificateSeen = async () => /Hash=\w+/.exec(String((await ask(ports.api)).received?.[XFCC]))?.[0];
    await expectAnswer('api', 'api-alpha');
    const before = await certificateSeen();
    for (const mesh of [primary, alpha])
      await mesh.put('/v1/connect/ca/configuration', { Provider: 'consul', Config: { PrivateKeyType: 'ec', PrivateKeyBits: 384 } });
    // Envoy keeps its connections, so only more requests at once than before show its new certificate.
    let count = 0;
    const seesNew = async () =>
      (await Promise.all(Array.from({ length: (count += 4) }, certificateSeen))).some((seen = before) => seen !== before);
    await expect.poll(seesNew, { interval: 1000 }).toBe(true);
    await expectAnswer('viaLocal', 'next-alpha');
    await expect.poll(() => primary.agent.json(`/v1/peering/${ALPHA}`)).toHaveProperty('PeerCAPems.length', 2);
  });
});
