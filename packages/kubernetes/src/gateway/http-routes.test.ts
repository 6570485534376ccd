import { describe, expect, it } from 'vitest';
import { prefix, to, World } from './testing/world.ts';

const world = (): World => new World().gateway('shop/edge').services('shop/a', 'shop/b', 'shop/c', 'shop/d');
const exact = (value: string): object => ({ path: { type: 'Exact', value } });
const header = (name: string, value = '1'): object => ({ name, value });
const extension = (kind: string, name = 'f'): object => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'consul.hashicorp.com', kind, name },
});

describe('the matches of an HTTPRoute', () => {
  it.each(['/v2', '/v2/'])('take whole segments by the prefix %s', (value) => {
    const own = world().route('shop/r', [to('a', prefix(value))]);
    expect(['/v2', '/v2/', '/v2/x', '/v2?q', '/v2x', '/V2'].map((path) => own.call(path))).toEqual(['a', 'a', 'a', 'a', 404, 404]);
  });

  it('test headers, query parameters, methods and regular expressions', () => {
    const own = world().route('shop/r', [
      to('a', { headers: [header('X-Beta'), header('x-beta', 'ignored')] }),
      to('b', { queryParams: [{ type: 'RegularExpression', name: 'id', value: String.raw`\d+` }] }),
      to('c', { method: 'POST' }),
      to('d', { path: { type: 'RegularExpression', value: '/x+' } }),
    ]);
    const answers = [own.call('/', { headers: { 'x-beta': '1' } }), own.call('/?id=7'), own.call('/', { method: 'POST' }), own.call('/xx')];
    expect([...answers, own.call('/?id=x')]).toEqual(['a', 'b', 'c', 'd', 404]);
  });

  it('prefer an exact path, the longest prefix, a method, headers and query parameters, across routes', () => {
    const matches = [
      exact('/p'),
      { ...prefix('/p'), method: 'GET' },
      { ...prefix('/p'), headers: [header('h'), header('i')] },
      { ...prefix('/p'), headers: [header('h')], queryParams: [header('q')] },
      { ...prefix('/p'), headers: [header('h')] },
      prefix('/p'),
      { ...prefix('/'), method: 'GET', headers: [header('h')] },
    ];
    const own = world();
    for (const [at, match] of [...matches.entries()].toReversed()) own.services(`shop/s${at}`).route(`shop/r${at}`, [to(`s${at}`, match)]);
    for (const at of matches.keys()) {
      expect(own.call('/p?q=1', { headers: { h: '1', i: '1' } })).toBe(`s${at}`);
      own.remove('HTTPRoute', `shop/r${at}`);
    }
  });

  it('prefer the older route, and then the earlier rule', () => {
    const own = world().route('shop/z', [to('a'), to('b')]);
    expect(own.route('shop/a', [to('c')]).call('/')).toBe('a');
  });
});

describe('the filters of an HTTPRoute', () => {
  it.each([
    ['/foo', { replacePrefixMatch: '/xyz' }, '/foo/bar', '/xyz/bar'],
    ['/foo/', { replacePrefixMatch: '/xyz/' }, '/foo/bar', '/xyz/bar'],
    ['/foo', { replacePrefixMatch: '/xyz' }, '/foo', '/xyz'],
    ['/foo', { replacePrefixMatch: '/xyz' }, '/foo/', '/xyz/'],
    ['/foo', { replacePrefixMatch: '' }, '/foo/bar', '/bar'],
    ['/foo', { replacePrefixMatch: '' }, '/foo', '/'],
    ['/foo', { replacePrefixMatch: '/' }, '/foo/', '/'],
    ['/', { replacePrefixMatch: '/xyz' }, '/bar', '/xyz/bar'],
    ['/f.o', { replaceFullPath: '/one' }, '/f.o/bar', '/one'],
    ['/foo', { replaceFullPath: '/one' }, '/foo', '/one'],
    ['/', { replaceFullPath: '/one' }, '/bar', '/one'],
  ])('rewrite after the prefix %s by %j the path %s to %s', (value, path, sent, received) => {
    const own = world().route('shop/r', [to('a', prefix(value), { filters: [{ type: 'URLRewrite', urlRewrite: { path } }] })]);
    const rule = own.ruleFor(sent);
    expect(`${rule?.Backends[0]?.Filters.PrefixRewrite}${sent.slice(rule?.Match.PathPrefix?.length ?? Infinity)}`).toBe(received);
  });

  it("change headers, first the rule's and then the backend's", () => {
    const request = (modifier: object): object => ({ type: 'RequestHeaderModifier', requestHeaderModifier: modifier });
    const filters = [
      request({ set: [header('A')], add: [header('B')], remove: ['C'] }),
      { type: 'ResponseHeaderModifier', responseHeaderModifier: { remove: ['Server'] } },
    ];
    const own = world().route('shop/r', [
      { filters, backendRefs: [{ name: 'a', port: 80, filters: [request({ set: [header('A', '2')] })] }] },
    ]);
    expect(own.ruleFor('/')?.Backends[0]?.Filters).toMatchObject({
      RequestHeaders: { Set: { a: '2' }, Add: { b: '1' }, Remove: ['c'] },
      ResponseHeaders: { Remove: ['server'] },
    });
  });

  it.each([
    [{ request: '1m30s' }, '1m30s'],
    [{ request: '0s' }, '-1s'],
    [{ request: '10s', backendRequest: '500ms' }, '500ms'],
    [{ request: '10s', backendRequest: '0s' }, '10s'],
    [{}, undefined],
  ])('make of the timeouts %j the timeout %s', (timeouts, expected) => {
    const own = world().route('shop/r', [to('a', {}, { timeouts })]);
    expect(own.ruleFor('/')?.Backends[0]?.Filters.RequestTimeout).toBe(expected);
  });

  it("apply consul-k8s's filters for retries and timeouts", () => {
    const own = world()
      .add('RouteRetryFilter', 'shop/f', { spec: { numRetries: 3, retryOnStatusCodes: [503] } })
      .add('RouteTimeoutFilter', 'shop/f', { spec: { requestTimeout: '2s', idleTimeout: '1s' } })
      .route('shop/r', [to('a', {}, { filters: [extension('RouteRetryFilter'), extension('RouteTimeoutFilter')] })]);
    const expected = { NumRetries: 3, RetryOnStatusCodes: [503], RequestTimeout: '2s', IdleTimeout: '1s' };
    expect(own.ruleFor('/')?.Backends[0]?.Filters).toMatchObject(expected);
  });
});

describe('a redirect of an HTTPRoute', () => {
  it.each([
    [{}, { StatusCode: 302, Scheme: '', Port: 80, IsDefaultPort: true }],
    [
      { scheme: 'https', statusCode: 308 },
      { StatusCode: 308, Scheme: 'https', Port: 443, IsDefaultPort: true },
    ],
    [
      { hostname: 'new.test', port: 8443 },
      { Hostname: 'new.test', Port: 8443, IsDefaultPort: false },
    ],
    [{ path: { replacePrefixMatch: '/new' } }, { PrefixRewrite: '/new/' }],
    [{ path: { replaceFullPath: '/new' } }, { PrefixRewrite: '/new' }],
  ])('needs no backend: %j', (requestRedirect, Redirect) => {
    const own = world().route('shop/r', [{ matches: [prefix('/old')], filters: [{ type: 'RequestRedirect', requestRedirect }] }]);
    expect(own.ruleFor('/old/a')).toMatchObject({ Backends: [], Redirect });
  });
});

describe('a rule that cannot work', () => {
  const backendRewrite = { name: 'b', port: 80, filters: [{ type: 'URLRewrite', urlRewrite: { path: { replaceFullPath: '/' } } }] };

  it.each([
    [{ filters: [{ type: 'ExternalAuth', externalAuth: {} }] }, 'filters[0].type: the gateway has no filter ExternalAuth'],
    [{ retry: { backoff: '1s' } }, 'retry.backoff'],
    [
      { filters: [{ type: 'RequestRedirect', requestRedirect: { path: { replaceFullPath: '/?a' } } }] },
      'filters: Redirect must have a path',
    ],
    [{ filters: [{ type: 'URLRewrite', urlRewrite: { hostname: 'x:1' } }] }, 'filters: URLRewrite, Hostname "x:1" must be'],
    [{ filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: [header('Host')] } }] }, 'filters: the header "Host"'],
    [{ filters: [extension('RouteAuthFilter')] }, 'filters[0].extensionRef: the gateway cannot verify a JWT'],
    [{ filters: [extension('RouteRetryFilter')], timeouts: { backendRequest: '1s' } }, 'timeouts.backendRequest: '],
    [{ sessionPersistence: {} }, 'sessionPersistence: '],
    [{ backendRefs: [backendRewrite] }, 'backendRefs[0].filters: '],
  ])('answers 500 and names the field: %j', (fields, message) => {
    const own = world()
      .add('RouteAuthFilter', 'shop/f', { spec: { jwt: { providers: [{ name: 'okta' }] } } })
      .add('RouteRetryFilter', 'shop/f')
      .route('shop/r', [to('a'), to('b', prefix('/admin'), fields)]);
    expect([own.call('/'), own.call('/admin')]).toEqual(['a', 500]);
    const expected = `PartiallyInvalid UnsupportedValue Dropped Rule: spec.rules[1].${message}`;
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining(expected)]);
  });

  it("leaves a route without another rule unaccepted, and still keeps its requests from another's", () => {
    const own = world().route('shop/wide', [to('a')]);
    own.route('shop/r', [to('b', prefix('/admin'), { filters: [{ type: 'ExternalAuth' }] })]);
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringMatching(/^Accepted UnsupportedValue spec.rules\[0\].filters/)]);
    expect([own.call('/'), own.call('/admin'), own.served()?.Problems]).toEqual(['a', 500, []]);
    expect(own.statusOf('Gateway', 'shop/edge').listeners?.[0]?.attachedRoutes).toBe(1);
  });

  it.each([
    ['RouteRetryFilter', 'BackendNotFound'],
    ['Other', 'InvalidKind'],
  ])('never skips a %s that it cannot find', (kind, reason) => {
    const own = world().route('shop/r', [to('a', {}, { filters: [extension(kind)] })]);
    expect(own.call('/')).toBe(500);
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining(`ResolvedRefs ${reason} spec.rules[0].filters[0]`)]);
  });

  it('does not spoil the others by a regular expression that does not compile', () => {
    const own = world().route('shop/r', [to('a'), to('b', { path: { type: 'RegularExpression', value: '(' } })]);
    expect(own.call('/')).toBe('a');
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([expect.stringContaining('spec.rules[1].matches[0]: ')]);
  });
});

it('rewrites the host together with the path, and answers preflight requests', () => {
  const path = { type: 'ReplacePrefixMatch', replacePrefixMatch: '/v2' };
  const filters = [
    { type: 'URLRewrite', urlRewrite: { hostname: 'inner.test', path } },
    { type: 'CORS', cors: { allowOrigins: ['https://a.test'], allowCredentials: true } },
  ];
  const own = new World()
    .gateway('shop/edge')
    .services('shop/a')
    .route('shop/r', [to('a', prefix('/api'), { filters })]);
  expect(own.ruleFor('/api')?.Backends).toMatchObject([{ Filters: { HostRewrite: 'inner.test', PrefixRewrite: '/v2' } }]);
  const headers = { origin: 'https://a.test', 'access-control-request-method': 'PUT' };
  const granted = own.ruleFor('/api/x', { method: 'OPTIONS', headers })?.Preflight?.ResponseHeaders?.Set;
  expect(granted).toMatchObject({ 'access-control-allow-credentials': 'true' });
});

describe('a rule', () => {
  const worldWith = (more: object): World =>
    new World()
      .gateway('shop/edge')
      .services('shop/a', 'shop/b')
      .route('shop/r', [to('a', {}, more)]);

  it('mirrors a share of its requests, and serves them although another mirror is missing', () => {
    const mirror = (name: string) => ({ requestMirror: { backendRef: { name, port: 80 }, fraction: { numerator: 1, denominator: 8 } } });
    const own = worldWith({ filters: [mirror('gone'), mirror('b')] });
    expect(own.ruleFor('/')?.Backends).toMatchObject([{ Service: 'a', Mirrors: [{ Service: 'b', Percent: 12.5 }] }]);
    expect(own.problemsOf('HTTPRoute', 'shop/r')).toEqual([
      expect.stringContaining('BackendNotFound spec.rules[0].filters[0].requestMirror'),
    ]);
  });

  it('retries', () => {
    const { Backends } = worldWith({ retry: { codes: [503], attempts: 3 } }).ruleFor('/') ?? {};
    expect(Backends).toMatchObject([{ Filters: { NumRetries: 3, RetryOnStatusCodes: [503], RetryOnConnectFailure: true } }]);
  });
});

describe('a GRPCRoute', () => {
  it.each([
    [{ service: 'shop.Cart', method: 'Add' }, ['a', 404, 404]],
    [{ service: 'shop.Cart' }, ['a', 'a', 404]],
    [{ method: 'Add' }, ['a', 404, 'a']],
    [{ type: 'RegularExpression', method: '^Get|AddAll$' }, [404, 'a', 404]],
    [undefined, ['a', 'a', 'a']],
  ])('matches the method %j, beside an HTTPRoute of its name', (method, expected) => {
    const own = new World()
      .gateway('shop/edge')
      .services('shop/a', 'shop/b')
      .route('shop/r', [to('b', prefix('/web'))]);
    own.route('shop/r', [to('a', { method })], {}, 'GRPCRoute').protocols.set('a', 'grpc');
    expect(['/shop.Cart/Add', '/shop.Cart/AddAll', '/shop.Carts/Add', '/web'].map((path) => own.call(path))).toEqual([...expected, 'b']);
    expect(own.ruleFor(expected[0] === 'a' ? '/shop.Cart/Add' : '/shop.Cart/AddAll')?.Backends[0]?.Filters.RequestTimeout).toBe('-1s');
  });
});
