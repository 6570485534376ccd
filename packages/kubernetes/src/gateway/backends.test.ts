import { describe, expect, it } from 'vitest';
import { NO_BACKEND } from './entries.ts';
import { CA_MAP, secretFor } from './testing/certificates.ts';
import { prefix, to, World } from './testing/world.ts';

const world = (values?: object): World => new World(values).gateway('shop/edge').services('shop/a', 'shop/b', 'bank/vault');
const routeTo = (own: World, ...backendRefs: object[]): World => own.route('shop/r', [{ backendRefs }]);
const upstreamsOf = (own: World): unknown => own.served()?.Upstreams.map(({ Backend, Config }) => ({ ...Backend, ...Config }));
const VAULT = { namespace: 'bank', name: 'vault', port: 80 };
const FROM = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', namespace: 'shop' };

describe('the backends of a route', () => {
  it('share requests by weight, and get none with the weight 0', () => {
    const own = routeTo(world(), { name: 'a', port: 80, weight: 9 }, { name: 'b', port: 80 }, { name: 'a', port: 80, weight: 0 });
    expect(own.ruleFor('/')?.Backends.map(({ Service, Weight }) => `${Service} ${Weight}`)).toEqual(['a 9', 'b 1']);
    expect(routeTo(world(), { name: 'a', port: 80, weight: 0 }).call('/')).toBe(500);
  });

  it('may be a Service without a selector, which answers 503 until its slice lists a pod', () => {
    const own = routeTo(world(), { name: 'manual', port: 80 }).add('Service', 'shop/manual', { spec: { ports: [{ port: 80 }] } });
    expect([own.call('/'), own.problemsOf('HTTPRoute', 'shop/r')]).toEqual([NO_BACKEND.Name, []]);
    const slice = { ports: [{ port: 3000 }], endpoints: [{ addresses: ['10.1.0.1'] }] };
    own.add('EndpointSlice', 'shop/manual-1', slice, { labels: { 'kubernetes.io/service-name': 'manual' } });
    expect(upstreamsOf(own)).toMatchObject([{ Address: 'manual.shop.svc:80' }]);
    const annotations = { 'consul.hashicorp.com/compatibility-version': '0.3' };
    own.add('Pod', 'shop/p', { spec: { containers: [{ name: 'app' }] }, status: { podIP: '10.1.0.1' } }, { annotations });
    own.holders.set('manual', 'shop');
    own.protocols.set('manual', 'http');
    expect([own.call('/'), own.problemsOf('HTTPRoute', 'shop/r')]).toEqual(['manual', []]);
  });

  it('are called at their Service while no pod is in the mesh, and never as the namesake of another namespace', () => {
    const spec = { selector: { app: 'vault' }, clusterIP: 'fd00::7', ports: [{ port: 80, appProtocol: 'kubernetes.io/h2c' }] };
    const own = routeTo(world(), { name: 'vault', port: 80 }).add('Service', 'shop/vault', { spec });
    expect(upstreamsOf(own)).toEqual([{ Service: 'vault.shop', Address: '[fd00::7]:80', protocol: 'http2' }]);
    own.add('Pod', 'shop/p', { spec: { containers: [{ name: 'app' }] } }, { labels: { app: 'vault' } });
    expect(own.call('/')).toBe(500);
  });

  it('cannot be an ExternalName', () => {
    const spec = { type: 'ExternalName', externalName: 'vault.bank.svc', ports: [{ port: 80 }] };
    expect(routeTo(world(), { name: 'alias', port: 80 }).add('Service', 'shop/alias', { spec }).call('/')).toBe(500);
  });

  it.each([
    ['HTTPRoute', 'http'],
    ['GRPCRoute', 'grpc'],
  ] as const)('that name no protocol get that of a %s', (kind, protocol) => {
    const own = world().route('shop/r', [to('a')], {}, kind);
    own.protocols.clear();
    expect(upstreamsOf(own)).toEqual([{ Service: 'a', Address: '', protocol }]);
  });

  it('do not get the share of one that is missing', () => {
    const own = routeTo(world(), { name: 'a', port: 80, weight: 9 }, { name: 'gone', port: 80 });
    expect(own.call('/')).toBe(`a,${NO_BACKEND.Name}`);
    expect([...own.plan().entries.values()].find(({ entry }) => entry.Kind === 'http-route')?.needs).toEqual([NO_BACKEND]);
  });

  it.each([
    [{ name: 'gone', port: 80 }, 'BackendNotFound', 'there is no Service gone in the namespace shop'],
    [{ name: 'b', port: 81 }, 'BackendNotFound', 'the Service b has no TCP port 81'],
    [{ name: 'vault', port: 80 }, 'BackendNotFound', 'the name vault in the mesh belongs to the namespace bank'],
    [{ name: 'plain', port: 80 }, 'BackendNotFound', 'the Service plain has no pods in the mesh'],
    [{ name: 'db', port: 80 }, 'UnsupportedProtocol', 'the service db has the protocol tcp: give it the protocol http'],
    [{ name: 'b', group: 'example.org', kind: 'Service' }, 'InvalidKind', 'a backend must be a Service or'],
    [VAULT, 'RefNotPermitted', 'no ReferenceGrant in bank lets a HTTPRoute of shop'],
  ])('answer 500 for %j in a release of 0.2, and send nothing to a wider route', (reference, reason, message) => {
    const own = world({ connectInject: { compatibilityVersion: '0.2' } })
      .services('shop/vault', 'shop/plain', 'shop/db')
      .route('shop/wide', [to('a')]);
    own.holders.delete('plain');
    own.change('Service', 'shop/db', { spec: { selector: { app: 'db' }, ports: [{ name: 'tcp', port: 80 }] } }).protocols.delete('db');
    own.route('shop/r', [{ matches: [prefix('/x')], backendRefs: [reference] }]);
    expect([own.call('/'), own.call('/x')]).toEqual(['a', 500]);
    const expected = `ResolvedRefs ${reason} spec.rules[0].backendRefs[0]: ${message}`;
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining(expected)]);
  });

  it.each([
    ['bank', FROM, { group: '', kind: 'Service' }, 'vault'],
    ['bank', FROM, { group: '', kind: 'Service', name: 'vault' }, 'vault'],
    ['bank', FROM, { group: '', kind: 'Service', name: 'other' }, 500],
    ['bank', FROM, { group: '', kind: 'Secret' }, 500],
    ['bank', { ...FROM, kind: 'TCPRoute' }, { group: '', kind: 'Service' }, 500],
    ['bank', { ...FROM, namespace: 'other' }, { group: '', kind: 'Service' }, 500],
    ['shop', FROM, { group: '', kind: 'Service' }, 500],
  ])('in another namespace follow a grant in %s from %j to %j: %s', (namespace, from, target, expected) => {
    const own = world().add('ReferenceGrant', `${namespace}/g`, { spec: { from: [from], to: [target] } });
    expect(routeTo(own, VAULT).call('/')).toBe(expected);
  });

  it('have the names that their pods have for each port', () => {
    const ports = [
      { name: 'admin', port: 81, targetPort: 'admin' },
      { name: 'http', port: 80, targetPort: 8080 },
    ];
    const spec = { containers: [{ name: 'app', ports: [{ containerPort: 8080 }, { name: 'admin', containerPort: 9090 }] }] };
    const own = world()
      .services('shop/a-admin')
      .change('Service', 'shop/a', { spec: { selector: { app: 'a' }, ports } })
      .add('Pod', 'shop/a-1', { spec }, { labels: { app: 'a' } })
      .add('Pod', 'shop/b-1', { spec }, { labels: { app: 'b' }, annotations: { 'consul.hashicorp.com/connect-service': 'renamed' } });
    own.holders.set('renamed', 'shop');
    own.protocols.set('renamed', 'http');
    expect(routeTo(own, { name: 'a', port: 80 }, { name: 'a', port: 81 }, { name: 'b', port: 80 }).call('/')).toBe('a,a-admin,renamed');
  });

  it('have the prefix of their namespace when the values ask for it', () => {
    const own = routeTo(world({ connectInject: { sameName: 'prefix' } }), { name: 'a', port: 80 });
    own.holders.set('shop-a', 'shop');
    own.protocols.set('shop-a', 'http');
    expect(own.served('shop-edge')?.Upstreams.map(({ Service }) => Service)).toEqual(['shop-a']);
  });

  it('need no holder when namespaces share their names', () => {
    const own = routeTo(world({ connectInject: { sameName: 'share' } }), { name: 'a', port: 80 });
    own.holders.clear();
    expect(own.call('/')).toBe('a');
  });

  it('can be a MeshService, but not one of a peer', () => {
    const own = routeTo(world(), { group: 'consul.hashicorp.com', kind: 'MeshService', name: 'm' });
    expect(own.add('MeshService', 'shop/m', { spec: { name: 'vault' } }).call('/')).toBe('vault');
    expect(own.add('MeshService', 'shop/m', { spec: { name: 'vault', peer: 'west' } }).call('/')).toBe(500);
  });
});

describe('a BackendTLSPolicy', () => {
  const policy = (hostname: string, sectionName?: string): object => ({
    spec: { targetRefs: [{ kind: 'Service', name: 'a', sectionName }], validation: { hostname, caCertificateRefs: [{ name: 'ca' }] } },
  });
  function tlsWorld(): World {
    const ports = [{ name: 'https', port: 80 }];
    const own = routeTo(world(), { name: 'a', port: 80 }).change('Service', 'shop/a', { spec: { selector: { app: 'a' }, ports } });
    own.protocols.clear();
    return own.add('ConfigMap', 'shop/ca', CA_MAP).add('BackendTLSPolicy', 'shop/whole', policy('whole.test'));
  }

  it('that names the port wins, and then the oldest', () => {
    const own = tlsWorld();
    for (const name of ['port', 'late']) own.add('BackendTLSPolicy', `shop/${name}`, policy(`${name}.test`, 'https'));
    expect(upstreamsOf(own)).toMatchObject([{ protocol: 'http', TLS: { ServerName: 'port.test', CA: CA_MAP.data['ca.crt'] } }]);
    expect(own.statusOf('BackendTLSPolicy', 'shop/port').ancestors).toMatchObject([{ ancestorRef: { name: 'edge' } }]);
    expect(own.problemsOf('BackendTLSPolicy', 'shop/late')).toEqual([expect.stringContaining('Accepted Conflicted')]);
  });

  it('without a usable CA lets no request pass in plain text', () => {
    const own = tlsWorld().change('ConfigMap', 'shop/ca', { data: { 'ca.crt': 'nothing' } });
    expect(own.call('/')).toBe(500);
    expect(own.problemsOf('BackendTLSPolicy', 'shop/whole')).toEqual([
      expect.stringContaining('Accepted NoValidCACertificate'),
      expect.stringContaining('the key ca.crt of the ConfigMap ca is unusable: it has no PEM certificate'),
    ]);
  });

  it("uses the Gateway's client certificate", async () => {
    const own = tlsWorld().gateway('shop/edge', [{}], { tls: { backend: { clientCertificateRef: { name: 'client' } } } });
    expect(own.problemsOf('Gateway', 'shop/edge')).toEqual([expect.stringContaining('ResolvedRefs InvalidClientCertificateRef')]);
    const secret = await secretFor('edge.test');
    expect(upstreamsOf(own.add('Secret', 'shop/client', secret))).toMatchObject([
      { TLS: { Client: { Certificate: atob(secret.data['tls.crt'] ?? '') } } },
    ]);
  });
});

describe('a TCPRoute', () => {
  const tcpWorld = (): World => {
    const own = new World().gateway('shop/edge', [{ protocol: 'TCP' }]).services('shop/a', 'shop/b');
    own.protocols.clear();
    return own;
  };
  const servicesOf = (own: World): unknown => own.served()?.Listeners.map(({ Service }) => Service);

  it('has its listener when it is the oldest', () => {
    const own = tcpWorld().route('shop/z', [to('a')], {}, 'TCPRoute');
    own.route('shop/late', [to('b')], {}, 'TCPRoute');
    expect([servicesOf(own), own.problemsOf('TCPRoute', 'shop/z')]).toEqual([['a'], []]);
    expect(own.problemsOf('TCPRoute', 'shop/late')).toEqual([expect.stringContaining('the older TCPRoute shop/z has the listener')]);
  });

  it('keeps its listener closed while its backend is missing', () => {
    const own = tcpWorld().route('shop/z', [to('gone')], {}, 'TCPRoute');
    expect(servicesOf(own.route('shop/late', [to('b')], {}, 'TCPRoute'))).toEqual([]);
  });

  it('cannot split connections', () => {
    const own = tcpWorld().route('shop/r', [to('a'), to('b')], {}, 'TCPRoute');
    expect(servicesOf(own)).toEqual([]);
    expect(own.problemsOf('TCPRoute', 'shop/r')).toEqual([
      expect.stringContaining('Accepted UnsupportedValue spec.rules[1].backendRefs[0]'),
    ]);
  });
});
