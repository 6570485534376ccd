import { intentionPrecedence } from '@lictor/mesh/internal';
import { decode, intention } from '@lictor/protocol/internal';
import fc from 'fast-check';

/** `a.b` and `aXb` show a dot that is not escaped, `web` and `web-2` a missing anchor. */
export const CALLERS = ['web', 'WEB', 'web-2', 'we', 'a.b', 'aXb', 'other'];

const action = fc.constantFrom('allow', 'deny');
const pathOf = (...segments: string[]) =>
  fc
    .tuple(fc.array(fc.constantFrom(...segments), { minLength: 1, maxLength: 2 }), fc.constantFrom('', '', '/'))
    .map(([parts, end]) => `/${parts.join('/')}${end}`);

const rulePath = pathOf('a', 'a', 'b.c', 'x:y', 'é');
const pathRule = fc.oneof(
  fc.record({ PathExact: rulePath }),
  fc.record({ PathPrefix: rulePath }),
  fc.record({ PathRegex: fc.constantFrom('/a/.*', '^/[a-z]+$', '.*x:y', '/[^:]*', '/(a|b.c)/?', '/é.*') }),
  fc.constant({}),
);
const valueRule = fc.oneof(
  fc
    .tuple(fc.constantFrom('Exact', 'Prefix', 'Suffix', 'Contains'), fc.constantFrom('gold', 'g.ld', 'ol'), fc.boolean())
    .map(([test, text, IgnoreCase]) => ({ [test]: text, IgnoreCase })),
  fc.record({ Regex: fc.constantFrom('g.ld', '^gold$|^iron$', '[^$]*old') }),
  fc.constant({ Present: true }),
);
const headerRule = fc.tuple(valueRule, fc.boolean()).map(([rule, Invert]) => ({ Name: 'X-Tier', Invert, ...rule }));
/** Audit mode must not excuse a missing token. */
const tokenRule = fc.oneof(
  { arbitrary: fc.constant({}), weight: 6 },
  fc.constant({ JWT: { Providers: [{ Name: 'login' }] } }),
  fc.constant({ JWT: { Providers: [{ Name: 'login', VerifyClaims: [{ Path: ['role'], Value: 'admin' }] }] } }),
);
const permission = fc
  .tuple(action, pathRule, fc.array(headerRule, { maxLength: 1 }), fc.constantFrom([], [], ['GET'], ['GET', 'PUT']), tokenRule)
  .map(([Action, path, Header, Methods, jwt]) => ({ Action, ...jwt, HTTP: { ...path, Header, Methods } }));
const permissions = fc.record({ Permissions: fc.array(permission, { minLength: 1, maxLength: 6 }) });

const anyIntention = fc
  .tuple(
    fc.constantFrom('web', 'Web', 'a.b', 'web|other', '(', '*', '*'),
    fc.constantFrom('api', 'api', '*'),
    fc.oneof(fc.record({ Action: action }), fc.constant({ Action: 'deny', Audit: true }), { arbitrary: permissions, weight: 3 }),
  )
  .map(([SourceName, DestinationName, rule]) =>
    decode(intention, { SourceName, DestinationName, Precedence: intentionPrecedence(SourceName, DestinationName), ...rule }),
  );

/** The rules of the service `api`. */
export const ruleSets = fc.record({
  Protocol: fc.constantFrom('http', 'http', 'http', 'tcp'),
  DefaultAllow: fc.boolean(),
  Audit: fc.constantFrom(undefined, undefined, undefined, 'destination'),
  Intentions: fc.uniqueArray(anyIntention, { maxLength: 6, selector: (each) => `${each.SourceName} ${each.DestinationName}` }),
});

const VALUES = ['gold', 'GOLD', 'g.ld', 'gild', 'golden', 'old', 'iron', ''];
/** The role in a valid token, or an administrator's token with a signature of another key. */
const token = fc.constantFrom(undefined, undefined, 'admin', 'guest', 'forged');
const requestsOf = (target: fc.Arbitrary<string>, tiers: fc.Arbitrary<string[]>) =>
  fc.record({ caller: fc.constantFrom(...CALLERS), method: fc.constantFrom('GET', 'GET', 'PUT', 'POST'), target, tiers, token });

/** Requests that every server reads in the same way. */
export const plainRequests = requestsOf(
  fc.tuple(pathOf('a', 'a', 'ab', 'A', 'b.c', 'bXc', 'x:y', '.', '..', ''), fc.constantFrom('', '?q=/a')).map((parts) => parts.join('')),
  fc.array(fc.constantFrom(...VALUES), { maxLength: 1 }),
);

/** Requests that spell their path or their header so as to pass a rule. */
export const evasiveRequests = requestsOf(
  pathOf(
    'a',
    'a',
    '%61',
    'a;v',
    'a%3bv',
    'a.',
    'a%2e',
    'b%2Ec',
    'x%3ay',
    '%c3%a9',
    '%C3%A9',
    ';v',
    '..;',
    '...',
    '%2e%2e',
    'a%2Fa',
    '%c0%af',
    '%zz',
    '%00',
  ),
  fc.array(fc.constantFrom(...VALUES, 'iron, gold', 'gold ,iron', 'g\xffld'), { maxLength: 2 }),
);
