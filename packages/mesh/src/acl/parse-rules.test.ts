import { ACL_RESOURCES } from '@lictor/protocol';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDenial, permissionDenied, permissionDeniedById } from './denial.ts';
import { parseRules } from './parse-rules.ts';
import { Permissions } from './permissions.ts';
import { formatRule } from './rule.ts';
import { globalRules, POLICY_TEMPLATES, renderTemplate } from './templates.ts';
import { translateLegacyRules } from './translate-rules.ts';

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
    ['key { policy = "read" }', 'expected a block with a name'],
    ['namespace "a" { acl = "read" }', 'namespace rules belong to Consul Enterprise'],
    ['key "a" { policy = "deny" policy = "write" }', 'already set'],
    ['key "a" { policy = "deny" Policy = "write" }', 'policy is set twice'],
    ['{ "acl": "deny", "acl": "write" }', 'p.hcl:1:18'],
  ])('%j are refused', (text, detail) => {
    expect(() => parseRules(text, 'p.hcl')).toThrow(expect.objectContaining({ detail: expect.stringContaining(detail) }));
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
