import { describe, expect, it } from 'vitest';
import { CA_MAP, secretFor } from './testing/certificates.ts';
import { to, World } from './testing/world.ts';

const [one, two] = [await secretFor('one.example.com'), await secretFor('two.example.com')];
const OPTION = 'api-gateway.consul.hashicorp.com/tls_min_version';

function https(reference: object = { name: 'one' }, tls: object = {}, more: object = {}): object {
  return { protocol: 'HTTPS', port: 443, tls: { certificateRefs: [reference], ...tls }, ...more };
}

const world = (...listeners: object[]): World => worldOf('0.3', listeners);

function worldOf(compatibilityVersion: string, listeners: object[], spec: object = {}): World {
  const own = new World({ connectInject: { compatibilityVersion } }).gateway('shop/edge', listeners, spec).services('shop/a');
  return own
    .add('Secret', 'shop/one', one)
    .add('Secret', 'shop/two', two)
    .add('Secret', 'bank/one', one)
    .route('shop/r', [to('a')]);
}

const portsOf = (own: World): unknown => own.served()?.Listeners.map(({ Port }) => Port);

describe('listeners with TLS', () => {
  it.each([
    [{}, undefined, false],
    [{}, 'shop', true],
    [{ sameName: 'share' }, undefined, true],
    [{ compatibilityVersion: '0.2' }, 'shop', false],
  ])('let the gateway read their keys by its name, with %j and the holder %s: %s', (connectInject, holder, isReadable) => {
    const own = new World({ connectInject }).gateway('shop/edge', [https()]).add('Secret', 'shop/one', one);
    if (holder !== undefined) own.holders.set('edge', holder);
    const meta = own.plan().entries.get('api-gateway/edge')?.entry['Meta'];
    expect(meta).toEqual({ 'k8s-namespace': 'shop', 'k8s-name': 'edge', ...(isReadable && { 'readable-by-gateway': 'true' }) });
  });

  it('are chosen by the server name, and one without its certificate leaves its clients to no other', () => {
    const own = world(
      https(),
      https({ name: 'two' }, { options: { [OPTION]: 'TLSv1_3' } }, { hostname: '*.example.com' }),
      https({ name: 'gone' }, {}, { hostname: 'gone.example.com' }),
    );
    expect(['example.org', 'one.example.com', 'gone.example.com'].map((name) => own.listenerFor(443, name))).toMatchObject([
      { Protocol: 'http2', Certificates: [{ Name: 'shop_one' }], TLS: { TLSMinVersion: '' } },
      { Protocol: 'http2', Certificates: [{ Name: 'shop_two' }], TLS: { TLSMinVersion: 'TLSv1_3' } },
      { Protocol: 'tcp', Certificates: [], Service: '' },
    ]);
    expect(['example.org', 'one.example.com'].map((host) => own.call('/', { port: 443, host }))).toEqual(['a', 'a']);
  });

  it('demand the certificates of clients by port, and stay closed without a CA', () => {
    const trusting = (name: string, mode?: string) => ({ validation: { caCertificateRefs: [{ name }], mode } });
    const perPort = [{}, trusting('ca', 'AllowInsecureFallback'), trusting('gone')].map((tls, at) => ({ port: 444 + at, tls }));
    const listeners = [443, 444, 445, 446].map((port) => https(undefined, {}, { port }));
    const own = worldOf('0.3', listeners, { tls: { frontend: { default: trusting('ca'), perPort } } }).add('ConfigMap', 'shop/ca', CA_MAP);
    expect(portsOf(own)).toEqual([443, 444]);
    expect([443, 444].map((port) => own.listenerFor(port, '')?.ClientCA)).toEqual([CA_MAP.data['ca.crt'], undefined]);
    expect(own.problemsOf('Gateway', 'shop/edge').map((each) => each.split(' ', 2).join(' '))).toEqual([
      'Accepted ListenersNotValid',
      'Accepted UnsupportedValue',
      'Accepted NoValidCACertificate',
      'ResolvedRefs InvalidCACertificateRef',
    ]);
  });

  it('pass connections to the TLSRoute with the most specific hostname, also beside HTTPS', () => {
    const passthrough = { protocol: 'TLS', port: 443, hostname: '*.db.test', tls: { mode: 'Passthrough' } };
    const own = world(https(), passthrough).services('shop/all', 'shop/main', 'shop/late');
    for (const [name, hostname] of Object.entries({ all: '*.test', main: 'main.db.test', late: 'main.db.test', gone: 'gone.db.test' })) {
      own.route(`shop/${name}`, [to(name)], { hostnames: [hostname] }, 'TLSRoute').protocols.delete(name);
    }
    expect(['x.db.test', 'main.db.test', 'gone.db.test'].map((name) => own.listenerFor(443, name)?.Service)).toEqual(['all', 'main', '']);
    expect(own.call('/', { port: 443, host: 'www.test' })).toBe('a');
  });

  it('share a port in a release of 0.2, each with its certificate', () => {
    const options = { options: { [OPTION]: 'TLSv1_3' } };
    const own = worldOf(
      '0.2',
      ['one', 'two'].map((name) => https({ name }, options, { hostname: `${name}.example.com` })),
    );
    const [listener] = own.served()?.Listeners ?? [];
    expect(listener?.Certificates.slice(0, 2)).toMatchObject([
      { Name: 'shop_one', ServerNames: ['one.example.com'] },
      { Name: 'shop_two', ServerNames: ['two.example.com'] },
    ]);
    expect([listener?.TLS.TLSMinVersion, own.call('/', { port: 443, host: 'two.example.com' })]).toEqual(['TLSv1_3', 'a']);
    expect(own.plan().entries.get('api-gateway/edge')?.needs).toHaveLength(2);
  });

  it.each([
    [{ name: 'gone' }, 'InvalidCertificateRef', 'there is no Secret gone'],
    [{ name: 'mixed' }, 'InvalidCertificateRef', 'the Secret mixed is unusable: tls: private key does not match'],
    [{ name: 'one', kind: 'ConfigMap' }, 'InvalidCertificateRef', 'a certificate must be a Secret'],
    [{ name: 'one', namespace: 'bank' }, 'RefNotPermitted', 'no ReferenceGrant in bank'],
  ])('stay closed for %j, and the others open', (reference, reason, message) => {
    const own = world({}, https(reference)).add('Secret', 'shop/mixed', { data: { ...one.data, 'tls.key': two.data['tls.key'] } });
    const expected = `ResolvedRefs ${reason} spec.listeners[1].tls.certificateRefs[0]: ${message}`;
    expect(own.problemsOf('Gateway', 'shop/edge')).toEqual([expect.stringContaining(expected)]);
    expect(portsOf(own)).toEqual([80]);
    expect(own.get('Service', 'shop/edge')?.spec?.ports).toHaveLength(2);
  });

  it('take a Secret of another namespace that grants it', () => {
    const from = [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', namespace: 'shop' }];
    const own = world(https({ name: 'one', namespace: 'bank' }));
    expect(portsOf(own.add('ReferenceGrant', 'bank/g', { spec: { from, to: [{ group: '', kind: 'Secret' }] } }))).toEqual([443]);
  });
});

describe('a listener is refused', () => {
  it.each([
    [{ protocol: 'UDP' }, 'UnsupportedProtocol spec.listeners[1].protocol'],
    [{ port: 20_300 }, 'PortUnavailable spec.listeners[1].port'],
    [https(undefined, { mode: 'Passthrough' }), 'UnsupportedValue spec.listeners[1].tls.mode'],
    [{ protocol: 'TCP', port: 81, hostname: 'a.net' }, 'UnsupportedValue spec.listeners[1].hostname'],
    [https(undefined, { frontendValidation: {} }), 'UnsupportedValue spec.listeners[1].tls.frontendValidation'],
    [https(undefined, { options: { [OPTION]: 'SSLv3' } }), 'UnsupportedValue spec.listeners[1].tls.options'],
    [https(undefined, { options: { other: '1' } }), 'UnsupportedValue spec.listeners[1].tls.options[other]'],
    [{ protocol: 'HTTPS', port: 443 }, 'UnsupportedValue spec.listeners[1].tls.certificateRefs'],
  ])('for %j', (listener, reason) => {
    const own = world({}, listener);
    const expected = [expect.stringContaining('Accepted ListenersNotValid'), expect.stringContaining(`Accepted ${reason}`)];
    expect([own.problemsOf('Gateway', 'shop/edge'), portsOf(own)]).toEqual([expected, [80]]);
  });

  it.each([
    [{ protocol: 'TCP' }, 'ProtocolConflict'],
    [{}, 'HostnameConflict'],
  ])('together with its rival %j', (rival, reason) => {
    const own = world({}, rival);
    expect(own.problemsOf('Gateway', 'shop/edge').filter((each) => each.startsWith(`Conflicted ${reason}`))).toHaveLength(2);
    expect([own.statusOf('Gateway', 'shop/edge').conditions?.[0]?.status, own.served()]).toEqual(['False', undefined]);
  });

  it('when its options differ from those of its port, in a release of 0.2', () => {
    const own = worldOf('0.2', [https(), https({ name: 'two' }, { options: { [OPTION]: 'TLSv1_3' } }, { hostname: 'two.example.com' })]);
    expect(['one.example.com', 'two.example.com'].map((host) => own.call('/', { port: 443, host }))).toEqual(['a', 404]);
  });

  it('when a policy of its namespace demands a JWT', () => {
    const policyOf = (targetRef: object): object => ({ spec: { targetRef, default: { jwt: { providers: [{ name: 'okta' }] } } } });
    const own = world({}, { port: 81 })
      .add('GatewayPolicy', 'shop/p', policyOf({ kind: 'Gateway', name: 'edge', sectionName: 'l1' }))
      .add('GatewayPolicy', 'bank/p', policyOf({ kind: 'Gateway', name: 'edge', namespace: 'shop' }));
    expect(portsOf(own)).toEqual([80]);
    expect(own.problemsOf('GatewayPolicy', 'shop/p')).toEqual([expect.stringContaining('UnsupportedValue spec.default.jwt')]);
    expect(own.problemsOf('GatewayPolicy', 'bank/p')).toEqual([expect.stringContaining('Invalid spec.targetRef')]);
  });

  it.each([{ kind: 'Gateway', sectionName: '' }, { kind: '' }, {}])('when a policy demands a JWT of its Gateway with %j', (target) => {
    const spec = { targetRef: { name: 'edge', ...target }, default: { jwt: { providers: [{ name: 'okta' }] } } };
    expect(portsOf(world({}, { port: 81 }).add('GatewayPolicy', 'shop/p', { spec })) ?? []).toEqual([]);
  });
});

describe('the kinds of routes', () => {
  it('are those of allowedRoutes that fit the protocol', () => {
    const allowing = (...kinds: string[]): object => ({ allowedRoutes: { kinds: kinds.map((kind) => ({ kind })) } });
    const own = world(allowing('TLSRoute', 'HTTPRoute'), { port: 81, ...allowing('TCPRoute') });
    expect(own.statusOf('Gateway', 'shop/edge').listeners).toMatchObject([
      { supportedKinds: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute' }], attachedRoutes: 1 },
      { supportedKinds: [], attachedRoutes: 0 },
    ]);
    expect(own.problemsOf('Gateway', 'shop/edge').filter((each) => each.startsWith('ResolvedRefs InvalidRouteKinds'))).toHaveLength(2);
  });
});

describe('ListenerSets', () => {
  /** Adds a namespace with a set that has this listener, and with a route to its own service. */
  function addTenant(own: World, name: string, listener: object): World {
    const spec = { parentRef: { namespace: 'shop', name: 'edge' }, listeners: [{ name: 'web', ...listener }] };
    own.add('ListenerSet', `${name}/set`, { spec }).add('Secret', `${name}/one`, one).services(`${name}/${name}`);
    return own.route(`${name}/r`, [to(name)], { parentRefs: [{ kind: 'ListenerSet', name: 'set' }] });
  }
  const allowing = (from: string): World => worldOf('0.3', [{}], { allowedListeners: { namespaces: { from } } });
  const site = (hostname: string, reference?: object): object => https(reference, {}, { hostname });

  it('give 40 namespaces their own hostnames and certificates, which a later one cannot take', () => {
    const own = allowing('All');
    for (let at = 0; at < 40; at++) addTenant(own, `t${at}`, site(`t${at}.test`));
    addTenant(own, 'late', site('t7.test'));
    expect([own.call('/', { port: 443, host: 't7.test' }), own.listenerFor(443, 't7.test')?.Certificates]).toMatchObject([
      't7',
      [{ Name: 't7_one' }],
    ]);
    expect(own.statusOf('Gateway', 'shop/edge')).toMatchObject({ attachedListenerSets: 40, listeners: [{ name: 'l0' }] });
    expect(own.problemsOf('ListenerSet', 'late/set')).toContainEqual(expect.stringContaining('Conflicted HostnameConflict'));
    expect(own.get('Service', 'shop/edge')?.spec?.ports?.map(({ name }) => name)).toEqual(['l0', 'port-443']);
  });

  it('cannot stop the others by a hostname that DNS does not allow', () => {
    const own = addTenant(addTenant(allowing('All'), 'long', site(`${'a'.repeat(64)}.test`)), 'good', site('good.test'));
    expect(own.call('/', { port: 443, host: 'good.test' })).toBe('good');
  });

  it.each([
    ['Same', undefined, 'Accepted NotAllowed'],
    ['All', { namespace: 'shop', name: 'one' }, 'ResolvedRefs RefNotPermitted'],
  ])('serve nothing with allowedListeners from %s and the certificate %j', (from, reference, problem) => {
    const own = addTenant(allowing(from), 'guest', site('guest.test', reference));
    expect(own.problemsOf('ListenerSet', 'guest/set')).toContainEqual(expect.stringContaining(problem));
    expect(portsOf(own)).toEqual([80]);
  });
});
