import { expect, it } from 'vitest';
import { checkRules, findNameProblem, findServicesProblem, parseLifetime, parseNode, parseService } from './checks.ts';

it.each([
  ['policy', 'team/shop', undefined],
  ['policy', 'builtin/mine', "Names cannot be prefixed with '/' or 'builtin/'."],
  ['policy', 'READER', 'The policy reader exists already.'],
  ['role', 'team/shop', "Only alphanumeric characters, '-' and '_' are allowed."],
] as const)('judges the %s name %s', (noun, name, problem) => {
  expect(findNameProblem(noun, name, [{ ID: '1', Name: 'reader' }])).toBe(problem);
});

it.each([
  ['1m', '1m'],
  ['90s', '1m30s'],
  ['1h 10m', '1h10m'],
  ['30d', '720h'],
  ['1.5d2h', '38h'],
])('reads the lifetime %s as %s', (text, ttl) => {
  expect(parseLifetime(text)).toMatchObject({ ttl });
});

it.each(['59s', '0', '-1h', '12', 'soon', '110000d'])('refuses the lifetime %s', (text) => {
  expect(parseLifetime(text)).toHaveProperty('problem');
});

it('finds the line of a broken rule, and warns of a misspelled one', () => {
  expect(checkRules('operator = "read"\nkey "a" {\n  policy = "all"\n}').fault).toMatchObject({
    line: 3,
    cause: expect.stringContaining('"all"'),
  });
  expect(checkRules('acl = "read"\nservce "a" { policy = "read" }')).toEqual({
    count: 1,
    warnings: [expect.stringMatching(/^Line 2, column \d+: .*did you mean service/)],
  });
});

it('reads identities as the command line writes them', () => {
  expect(parseService('web:dc1,dc2')).toEqual({ ServiceName: 'web', Datacenters: ['dc1', 'dc2'] });
  expect([parseNode('n1', 'dc1'), parseNode('n1:dc2', 'dc1')].map((node) => node?.Datacenter)).toEqual(['dc1', 'dc2']);
  for (const text of ['', 'Web', 'web-', 'web:', 'web:a:b'])
    expect([parseService(text), parseNode(text, 'dc1')]).toEqual([undefined, undefined]);
});

it('refuses service identities that the servers would refuse or merge', () => {
  const limited = { ServiceName: 'web', Datacenters: ['dc2'] };
  expect(findServicesProblem([limited], false)).toBeUndefined();
  expect(findServicesProblem([limited], true)).toMatch('local token');
  expect(findServicesProblem([limited, { ServiceName: 'web' }], false)).toMatch('twice');
});
