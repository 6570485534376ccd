import { ACL_RESOURCES } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDenial, permissionDenied, permissionDeniedById } from './denial.ts';
import { parsePolicy, parseRules, translateLegacyRules } from './parse-rules.ts';
import { Permissions } from './permissions.ts';
import { formatRule } from './rule.ts';
import { globalRules, POLICY_TEMPLATES, renderTemplate } from './templates.ts';

describe('rules', () => {
  it.each([
    'service "web" { policy = "write" intentions = "read" } operator = "read"',
    '\uFEFF# web\r\nservice = { "web" = { Policy = "WRITE", intentions = "read" } }\r\noperator = "read"\r\nidentity "x" { policy = "read" }',
    '{ "service": { "web": { "policy": "write", "intentions": "read" } }, "operator": "read", "acl": "" }',
    '{ "service": [{ "web": [{ "policy": "write", "intentions": "read" }] }], "operator": "read" }',
  ])('are read from %j', (text) => {
    expect(parseRules(text).map(formatRule)).toEqual(['service "web" { policy = "write" intentions = "read" }', 'operator = "read"']);
  });

  it.each([
    ['\nkey_prefx "a" { policy = "deny" }', 'p.hcl:2:1: unknown key "key_prefx": did you mean key_prefix?'],
    [
      'node "a" { policy = "read" }\nnode "b" {\n  policy = "list"\n}',
      'p.hcl:3:3: Invalid node policy "list": expected one of read, write, deny',
    ],
    ['service "a" { intentions = "read" }', 'the rule for "a" has no policy'],
    ['key { policy = "deny" }', 'expected a block with a name'],
    ['namespace "a" { acl = "deny" }', 'namespace rules belong to Consul Enterprise'],
    ['key "a" { policy = "deny" policy = "write" }', 'already set'],
    ['key "a" { policy = "deny" Policy = "write" }', 'set twice'],
    ['{ "acl": "deny", "acl": "write" }', 'p.hcl:1:3: the value is set twice'],
    ['service "a" { policy = "write" intention = "DENY" }', 'a part that denies cannot be skipped'],
  ])('%j are refused', (text, detail) => {
    expect(() => parseRules(text, 'p.hcl')).toThrow(expect.objectContaining({ detail: expect.stringContaining(detail) }));
  });

  it.each([
    ['key "a" { policy = "read" intention = "read" }', 'Rules:1:27: unknown key "intention": expected one of policy (skipped)'],
    ['key "a" { policy = "read" } kv "b" { policy = "write" }', 'unknown key "kv"'],
    ['key "a" { policy = "read" } namespace_prefix "" { acl = "write" }', 'belong to Consul Enterprise (skipped)'],
    ['key "a" { policy = "read" } node { policy = "write" }', 'expected a block with a name'],
    ['{ "key": { "a": { "policy": "write", "policy": "read" } } }', 'duplicate key "policy"'],
    ['{ "key": { "a": { "policy": "read" }, }, "acl": null }', 'a comma after the last member'],
  ])('%j are read with a warning', (text, warning) => {
    const { rules, warnings } = parsePolicy(text);
    expect(rules.map(formatRule)).toEqual(['key "a" { policy = "read" }']);
    expect(warnings[0]).toContain(warning);
  });

  it('for a service hold without the misspelt key that consul-k8s writes for terminating gateways', () => {
    const { rules, warnings } = parsePolicy('service "billing" { policy = "write" intention = "read" }');
    expect(rules.map(formatRule)).toEqual(['service "billing" { policy = "write" }']);
    expect(warnings).toEqual([expect.stringContaining('unknown key "intention"')]);
  });

  it('under a repeated JSON key all hold', () => {
    const rules = parseRules(
      '{ "key": { "a": { "policy": "deny" }, "a": { "policy": "read" } }, "key": [{ "b": { "policy": "write" } }] }',
    );
    expect(rules.map(({ name, level }) => `${name} ${level}`)).toEqual(['a deny', 'a read', 'b write']);
  });

  it('of the old syntax become prefixes', () => {
    expect(translateLegacyRules('key "a/" { policy = "list" } keyring = "read"')).toBe(
      'key_prefix "a/" { policy = "list" }\nkeyring = "read"\n',
    );
  });

  it('of global-management allow everything', () => {
    const permissions = new Permissions([parseRules(globalRules('write'))], 'deny');
    expect(ACL_RESOURCES.filter((resource) => !permissions.allowsPrefix(resource, '', 'write'))).toEqual([]);
  });
});

describe('a name stays a name (CVE-2021-41803)', () => {
  const name = fc.string({
    unit: fc.oneof(fc.constantFrom('"', '\\', '${', '}', '\n', '\0', '\u009b', '__proto__'), fc.string({ unit: 'grapheme', maxLength: 1 })),
  });

  it('in a suggested rule', () => {
    fc.assert(
      fc.property(name, (text) => {
        const rule = { resource: 'key', name: text, isPrefix: false, level: 'read' } as const;
        expect(parseRules(formatRule(rule))).toEqual([rule]);
      }),
    );
  });

  it('in a refusal', () => {
    fc.assert(
      fc.property(name, fc.boolean(), (segment, isPrefix) => {
        const denial = { accessorId: 'me', resource: 'key', access: 'write', segment, isPrefix } as const;
        expect(parseDenial(permissionDenied(denial, denial).message)).toEqual(denial);
      }),
    );
    expect(parseDenial(permissionDeniedById({ accessorId: 'me' }, 'query:read', 'this query').message)).toBeUndefined();
  });

  it.each([...POLICY_TEMPLATES.values()])('in $TemplateName', (template) => {
    expect(parseRules(renderTemplate(template, 'web')).length).toBeGreaterThan(1);
    expect(renderTemplate(template, 'a" { policy = "read" } operator = "write" key "b')).not.toContain('operator');
  });
});
