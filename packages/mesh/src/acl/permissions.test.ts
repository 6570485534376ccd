import { ACL_ACCESSES, ACL_RESOURCES, type AclAccess, type AclResource, type RequiredAccess } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { leastPolicy } from './least-policy.ts';
import { parseRules } from './parse-rules.ts';
import { Permissions } from './permissions.ts';
import { type AclLevel, formatRule, hasNames, type PolicyRule } from './rule.ts';

const of = (...texts: string[]): Permissions =>
  new Permissions(
    texts.map((text) => parseRules(text)),
    'deny',
  );

describe('the precedence of rules', () => {
  it('is the exact name, the longest prefix, the default policy', () => {
    const permissions = of('key_prefix "a" { policy = "write" } key_prefix "a/b" { policy = "deny" } key "a/b/c" { policy = "read" }');
    const readable = ['a', 'a/b', 'a/b/c', 'a/b/cd', 'b'].filter((key) => permissions.allows('key', key, 'read'));
    expect(readable).toEqual(['a', 'a/b/c']);
  });

  it('lets deny beat write across policies, and leaves each policy as it is', () => {
    const write = parseRules('service "web" { policy = "write" }');
    expect(new Permissions([write, parseRules('service "web" { policy = "deny" }')], 'allow').allows('service', 'web', 'read')).toBe(false);
    expect(new Permissions([write], 'deny').allows('service', 'web', 'write')).toBe(true);
  });

  it('cannot be avoided by writing a service in another case', () => {
    const permissions = of('service_prefix "" { policy = "write" } service "web" { policy = "deny" } key "a" { policy = "read" }');
    expect([permissions.allows('service', 'WEB', 'write'), permissions.allows('key', 'A', 'read')]).toEqual([false, false]);
  });

  it('lets a mesh rule take back what operator grants', () => {
    expect([of('operator = "write"'), of('operator = "write" mesh = "read"')].map((each) => each.allows('mesh', '', 'write'))).toEqual([
      true,
      false,
    ]);
  });
});

/** Decides by checking every rule, as Consul's documentation describes it. */
function naivelyAllows(rules: readonly PolicyRule[], byDefault: boolean, resource: AclResource, name: string, access: AclAccess): boolean {
  const fold = (text: string): string => (resource === 'key' || resource === 'event' ? text : text.toLowerCase());
  const own = rules.filter((rule) => rule.resource === (resource === 'intention' ? 'service' : resource));
  const exact = own.filter((rule) => !hasNames(resource) || (!rule.isPrefix && fold(rule.name) === fold(name)));
  const prefixes = own.filter((rule) => rule.isPrefix && fold(name).startsWith(fold(rule.name)));
  const best = exact.length > 0 ? exact : prefixes.filter((rule) => prefixes.every((other) => other.name.length <= rule.name.length));
  if (best.length === 0 && (resource === 'mesh' || resource === 'peering')) return naivelyAllows(rules, byDefault, 'operator', '', access);
  if (best.length === 0) return byDefault && resource !== 'acl';
  let levels = best.map(({ level }) => level);
  if (resource === 'intention') {
    const written = best.flatMap(({ intentions }) => intentions ?? []);
    levels = written.length > 0 ? written : levels.map((level) => (level === 'deny' ? level : 'read'));
  }
  const sufficient: AclLevel[] = ACL_ACCESSES.slice(ACL_ACCESSES.indexOf(access));
  return !levels.includes('deny') && levels.some((level) => sufficient.includes(level));
}

const name = fc.string({ unit: fc.constantFrom('a', 'A', 'b'), maxLength: 2 });
/** Every name that rules of up to two letters can tell apart. */
const NAMES = ['', 'a', 'A', 'b'].flatMap((first) => ['', 'a', 'A', 'b'].flatMap((second) => [first + second, `${first}${second}z`]));
const resource = fc.oneof(fc.constantFrom(...ACL_RESOURCES), fc.constantFrom('key', 'service', 'intention'));
const level = fc.constantFrom('read', 'write', 'deny');
const rule = fc.tuple(resource, name, fc.boolean(), level, level).map(([kind, text, isPrefix, first, second]): PolicyRule => {
  if (kind === 'intention') return { resource: 'service', name: text, isPrefix, level: first, intentions: second };
  if (!hasNames(kind)) return { resource: kind, name: '', isPrefix: false, level: first };
  return { resource: kind, name: text, isPrefix, level: kind === 'key' && second === 'deny' ? 'list' : first };
});
const need = fc
  .record({ resource, segment: name, access: fc.constantFrom(...ACL_ACCESSES), isPrefix: fc.boolean() })
  .filter((each) => each.access !== 'list' || each.resource === 'key');

it('random policies decide as the naive twin does', () => {
  fc.assert(
    fc.property(
      fc.array(rule, { maxLength: 30, size: 'max' }),
      fc.boolean(),
      need,
      (rules, byDefault, { resource: kind, segment, access }) => {
        const permissions = new Permissions(
          rules.map((each) => parseRules(formatRule(each))),
          byDefault ? 'allow' : 'deny',
        );
        const naive = (each: string): boolean => naivelyAllows(rules, byDefault, kind, each, access);
        expect(NAMES.filter((each) => permissions.allows(kind, each, access))).toEqual(NAMES.filter(naive));
        expect(permissions.allowsAny(kind, access)).toBe(NAMES.some(naive));
        expect(permissions.allowsPrefix(kind, segment, access)).toBe(NAMES.filter((each) => each.startsWith(segment)).every(naive));
      },
    ),
    { numRuns: 2000 },
  );
});

describe('the least policy', () => {
  const suffices = (text: string, needs: readonly RequiredAccess[]): boolean =>
    needs.every((each) => of(text)[each.isPrefix === true ? 'allowsPrefix' : 'allows'](each.resource, each.segment, each.access));

  it('allows every need, and no longer does without one of its rules or with a weaker one', () => {
    fc.assert(
      fc.property(fc.array(need, { maxLength: 12 }), (needs) => {
        const text = leastPolicy(needs);
        expect(suffices(text, needs)).toBe(true);
        // Beside an operator rule these two grant nothing more, and say what was needed.
        const lines = text.split('\n').filter((line) => !/^(?:mesh|peering|$)/.test(line));
        const weaker = lines.flatMap((line) => ['', line.replace(/"(?:write|list)"/, '"read"')].map((other) => text.replace(line, other)));
        expect(weaker.filter((each) => each !== text && suffices(each, needs))).toEqual([]);
      }),
      { numRuns: 300 },
    );
  });

  it('needs all services to write an intention for all of them', () => {
    const text = leastPolicy([{ resource: 'intention', segment: '*', access: 'write' }]);
    expect(text).toBe('service_prefix "" { policy = "read" intentions = "write" }\n');
    expect([of(text), of(text, 'service "db" { policy = "write" }')].map((each) => each.allows('intention', '*', 'write'))).toEqual([
      true,
      false,
    ]);
  });
});
