import fc from 'fast-check';

/** One request, and the answer that the application is to give. */
export interface Trial {
  readonly entry: 'sidecar' | 'ingress';
  readonly version: 'HTTP/1.1' | 'HTTP/2';
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string | string[]>>;
  /** The body in pieces. Several are sent without a length. */
  readonly chunks: readonly string[];
  readonly answer: {
    readonly status: number;
    readonly headers: Readonly<Record<string, string | string[]>>;
    readonly grpcStatus: string | undefined;
  };
}

const one = fc.constantFrom;
const some = <T>(fields: { [Key in keyof T]: fc.Arbitrary<T[Key]> }) => fc.record(fields, { requiredKeys: [], noNullPrototype: true });
const merged = (...parts: fc.Arbitrary<object>[]) => fc.tuple(...parts).map((all): object => Object.assign({}, ...all));
const flag = fc.boolean();

const value = one(
  'text',
  '100% 5%% %NONE%',
  '%REQ(x-tag)%',
  '%REQ(x-none?:path):6%',
  '%PROTOCOL% %REQ(:method)%',
  'code=%RESPONSE_CODE% [%RESP(x-out)%]',
  '%PATH(NQ)% [%QUERY_PARAM(q)%]',
  '%HOSTNAME% %DOWNSTREAM_LOCAL_ADDRESS_WITHOUT_PORT% %START_TIME(%C)%',
  'from %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%',
);
const values = some({ 'x-tag': value, 'x-out': value, 'x-new': value });
const modifiers = some({ Set: values, Add: values, Remove: fc.subarray(['x-tag', 'x-out', 'cookie']) });
const headerEdits = some({ RequestHeaders: modifiers, ResponseHeaders: modifiers });
const subset = some({ ServiceSubset: one('v1', 'v2') });

const valueMatch = one<object>({ Present: true }, { Exact: 'a' }, { Exact: 'a,b' }, { Regex: '[ab]|b=2' });
const headerMatch = merged(
  fc.record({ Name: one('x-tag', 'Cookie', 'accept'), Invert: flag }),
  fc.oneof(valueMatch, one<object>({ Prefix: 'a' }, { Suffix: '2' })),
);
const conditions = some({
  Header: fc.array(headerMatch, { maxLength: 1 }),
  QueryParam: fc.array(merged(fc.constant({ Name: 'q' }), valueMatch), { maxLength: 1 }),
  Methods: one([], ['GET'], ['POST', 'PUT']),
});
const literalPath = fc.oneof(
  fc.record({ PathPrefix: one('/', '/a', '/a/', '/a+b'), CaseInsensitive: flag }),
  fc.record({ PathExact: one('/a', '/a/b') }),
);
const destination = merged(
  fc.oneof(subset, one({ Service: 'external' }, { Service: 'alias' })),
  headerEdits,
  one<object>({}, {}, { NumRetries: 1, RetryOnStatusCodes: [418] }, { RetryOn: ['retriable-4xx'] }),
);
const routeOf = (path: fc.Arbitrary<object>, rewrite: fc.Arbitrary<object>) =>
  fc.record({ Match: fc.record({ HTTP: merged(path, conditions) }), Destination: merged(destination, rewrite) });
const route = fc.oneof(
  { arbitrary: routeOf(literalPath, some({ PrefixRewrite: one('/', '/new', '/b/') })), weight: 3 },
  routeOf(fc.record({ PathRegex: one('/a/.*', '/[ab]+', '.*%2B.*') }), fc.constant({})),
);
const permission = fc.record({
  Action: one('allow', 'deny'),
  HTTP: one<object>(
    { PathPrefix: '/b/' },
    { PathExact: '/a+b' },
    { PathPrefix: '/a/', Methods: ['PUT'] },
    { PathExact: '/new' },
    { PathExact: '/' },
  ),
});
const hashPolicy = one<object>({ SourceIP: true }, { Field: 'header', FieldValue: 'x-tag' }, { Field: 'cookie', FieldValue: 'b' });

const segment = one('a', 'a', 'a', 'b', 'A', '', '.', '..', '%2e%2E', '%61', 'a+b', 'a%2Bb', 'a%2fb', 'x:y', '%C3%A9', 'a;v');
const trial: fc.Arbitrary<Trial> = fc
  .record({
    entry: one('sidecar', 'ingress'),
    version: one('HTTP/1.1', 'HTTP/2'),
    method: one('GET', 'GET', 'POST', 'PUT', 'DELETE'),
    target: fc
      .tuple(fc.array(segment, { maxLength: 3 }), one('', '', '?q', '?q=a', '?x=%2F&q=b&q=a'))
      .map(([path, query]) => `/${path.join('/')}${query}`),
    headers: some({
      'x-tag': one<string | string[]>('a', 'b', 'a,b', ['a', 'b']),
      accept: one<string | string[]>('a', ['a', 'b']),
      cookie: one<string | string[]>('a=1; b=2', ['a=1', 'b=2']),
      'x-request-id': fc.constant('given'),
      'x-forwarded-proto': fc.constant('https'),
      'x-forwarded-for': fc.constant('192.0.2.1, 192.0.2.7'),
      'content-type': one('text/plain', 'application/grpc'),
    }),
    chunks: fc.array(one('x', 'hello', 'y'.repeat(20_000)), { maxLength: 3 }),
    answer: fc.record({
      status: one(200, 200, 201, 302, 404, 409, 418, 299),
      headers: some({ 'x-out': one<string | string[]>('1', ['1', '2']), 'set-cookie': fc.constant(['a=1', 'b=2']) }),
      grpcStatus: one(undefined, '0', '5'),
    }),
  })
  .map((each) => (each.method === 'POST' || each.method === 'PUT' ? each : { ...each, chunks: [] }));

const plan = fc.record({
  routes: fc.array(route, { maxLength: 4 }),
  // Chance would choose among several splits, so all but one have no weight.
  split: merged(fc.record({ ServiceSubset: one('v1', 'v2') }), headerEdits),
  resolver: merged(
    fc.record({ DefaultSubset: one('v1', 'v2') }),
    some({ LoadBalancer: fc.record({ Policy: one('ring_hash', 'maglev'), HashPolicies: fc.array(hashPolicy, { maxLength: 2 }) }) }),
  ),
  permissions: fc.array(permission, { maxLength: 2 }),
  trials: fc.array(trial, { minLength: 12, maxLength: 12 }),
});

export type MeshPlan = typeof plan extends fc.Arbitrary<infer Plan> ? Plan : never;

export function randomMesh(seed: number): MeshPlan {
  return fc.sample(plan, { seed, numRuns: 1, unbiased: true })[0]!;
}
