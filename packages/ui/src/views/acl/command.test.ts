import { expect, it } from 'vitest';
import { type AclWrite, aclCommand } from './command.ts';
import type { AclObject } from './model.ts';

const DNS = { TemplateName: 'builtin/dns' };
const NODE = { TemplateName: 'builtin/node', TemplateVariables: { name: 'n1' } };
const POLICIES = [
  { ID: '1', Name: 'a' },
  { ID: '2', Name: 'b' },
];

function commandOf(tab: AclWrite['tab'], id: string | undefined, changes: AclObject, stored: AclObject = {}): string | undefined {
  return aclCommand({ tab, id, changes, body: { ...stored, ...changes } });
}

it('creates a token with a flag for each grant', () => {
  const token = { Description: "it's", Policies: POLICIES, TemplatedPolicies: [NODE], Local: true, ExpirationTTL: '1h' };
  expect(aclCommand({ tab: 'tokens', body: token, changes: token }, 'dc2')).toBe(
    `lictor acl token create -datacenter=dc2 -description='it'\\''s' -policy-name=a -policy-name=b -local -expires-ttl=1h -templated-policy=builtin/node -var=name:n1`,
  );
});

it('updates only the edited fields of a token, and empties lists', () => {
  expect(commandOf('tokens', 'x', { Roles: [], TemplatedPolicies: [] }, { Policies: POLICIES, Description: 'kept' })).toBe(
    "lictor acl token update -accessor-id=x -role-name='' -replace-templated-policy=''",
  );
});

it('states the whole of a role or policy', () => {
  expect(commandOf('roles', 'x', { TemplatedPolicies: [DNS, NODE] }, { Name: 'r', Policies: POLICIES.slice(1) })).toBe(
    `printf %s 'TemplatedPolicy "builtin/dns" {}\nTemplatedPolicy "builtin/node" { Name = "n1" }\n' | lictor acl role update -id=x -no-merge -name=r -policy-name=b -replace-templated-policy-file=-`,
  );
  expect(commandOf('policies', 'x', { Rules: '' }, { Name: 'p', Datacenters: ['dc1'] })).toBe(
    'lictor acl policy update -id=x -no-merge -name=p -valid-datacenter=dc1',
  );
});

it('has no command that would lift the limit of a templated policy to some datacenters', () => {
  expect(
    commandOf('roles', 'x', { Description: 'new' }, { Name: 'r', TemplatedPolicies: [{ ...DNS, Datacenters: ['dc1'] }] }),
  ).toBeUndefined();
});
