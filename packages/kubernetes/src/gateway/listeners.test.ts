import { seededRandom } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { createAuthority, issueCertificate } from '../certificates/authority.ts';
import { to, World } from './testing/world.ts';

const deps = { clock: { now: () => Date.UTC(2030, 0, 1) }, random: seededRandom(1) };
const authority = await createAuthority(deps);
const [one, two] = [await secretFor('one.example.com'), await secretFor('two.example.com')];
const OPTION = 'api-gateway.consul.hashicorp.com/tls_min_version';

async function secretFor(host: string): Promise<{ data: Record<string, string> }> {
  const { certificatePem, keyPem } = await issueCertificate(authority, [host], deps);
  return { data: { 'tls.crt': btoa(certificatePem), 'tls.key': btoa(keyPem.reveal()) } };
}

function https(reference: object = { name: 'one' }, tls: object = {}, more: object = {}): object {
  return { protocol: 'HTTPS', port: 443, tls: { certificateRefs: [reference], ...tls }, ...more };
}

function world(...listeners: object[]): World {
  const own = new World().gateway('shop/edge', listeners).services('shop/a');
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

  it('share a port, each with its certificate', () => {
    const options = { options: { [OPTION]: 'TLSv1_3' } };
    const own = world(...['one', 'two'].map((name) => https({ name }, options, { hostname: `${name}.example.com` })));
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
    [https(undefined, { mode: 'Passthrough' }, { protocol: 'TLS' }), 'UnsupportedValue spec.listeners[1].tls.mode'],
    [https(undefined, {}, { protocol: 'TLS', hostname: 'a.net' }), 'UnsupportedValue spec.listeners[1].hostname'],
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

  it('when its options differ from those of its port', () => {
    const own = world(https(), https({ name: 'two' }, { options: { [OPTION]: 'TLSv1_3' } }, { hostname: 'two.example.com' }));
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
});

describe('the kinds of routes', () => {
  it('are those of allowedRoutes that fit the protocol', () => {
    const allowing = (...kinds: string[]): object => ({ allowedRoutes: { kinds: kinds.map((kind) => ({ kind })) } });
    const own = world(allowing('GRPCRoute', 'HTTPRoute'), { port: 81, ...allowing('TCPRoute') });
    expect(own.statusOf('Gateway', 'shop/edge').listeners).toMatchObject([
      { supportedKinds: [{ group: 'gateway.networking.k8s.io', kind: 'HTTPRoute' }], attachedRoutes: 1 },
      { supportedKinds: [], attachedRoutes: 0 },
    ]);
    expect(own.problemsOf('Gateway', 'shop/edge').filter((each) => each.startsWith('ResolvedRefs InvalidRouteKinds'))).toHaveLength(2);
  });
});
