import { compileFilter, fields } from '@lictor/mesh/internal';
import type { ApiBindingRule } from '@lictor/sdk';
import { describe, expect, it } from 'vitest';
import { settingsWith } from '../testing/settings.ts';
import { type Claim, problemOfName } from './claim.ts';
import { bindingRulesOf, gatewayPolicyOf, nameOfRule } from './grants.ts';
import { GRACE_MS, MeshName } from './mesh-name.ts';
import { podOfToken } from './tokens.ts';

const settings = settingsWith();
const claimOf = (namespace: string, more: Partial<Claim> = {}): Claim => ({ name: 'web', namespace, account: 'web', ...more });

describe('the name of a service', () => {
  it.each(['consul', 'Consul', '*', 'web*', '', 'web-sidecar-proxy', '${serviceaccount.name}', 'a b', 'a/b'])('is never %j', (name) => {
    expect(problemOfName(name, settings)).toBeDefined();
    expect(problemOfName(name, settingsWith({ global: { acls: { manageSystemACLs: false } } }))).toBeDefined();
  });

  it('may have capitals and dots only without ACLs', () => {
    expect(problemOfName('Web.v1', settings)).toContain('small letters');
    expect(problemOfName('Web.v1', settingsWith({ global: { acls: { manageSystemACLs: false } } }))).toBeUndefined();
  });
});

describe('binding rules', () => {
  const text = { kind: 'string' } as const;
  const selectable = fields({ serviceaccount: fields({ namespace: text, name: text, uid: text }) });

  it.each(['shop', 'a" or serviceaccount.name != "b', 'a\\', '`', 'ä😀\n'])(
    'select exactly one account of the namespace %j',
    (namespace) => {
      const [rule] = bindingRulesOf(claimOf(namespace), 'u-1', 'c', settings);
      const selects = compileFilter(rule?.Selector ?? '', selectable);
      expect(selects({ serviceaccount: { namespace, name: 'any', uid: 'u-1' } })).toBe(true);
      expect(selects({ serviceaccount: { namespace, name: 'web', uid: 'u-2' } })).toBe(false);
      expect(selects({ serviceaccount: { namespace: 'a', name: 'web', uid: 'u-1' } })).toBe(false);
    },
  );

  it('are recognised only by the cluster that wrote them', () => {
    const rule = bindingRulesOf(claimOf('shop'), 'u', 'here', settings)[0] as ApiBindingRule;
    expect([nameOfRule(rule, 'here'), nameOfRule(rule, 'there')]).toEqual(['web', undefined]);
    expect(nameOfRule({ ...rule, Description: 'web for shop' }, 'here')).toBeUndefined();
  });

  it.each([
    [undefined, []],
    ['api-gateway', []],
    ['ingress-gateway', ['role lictor-web-acl-role']],
    ['mesh-gateway', ['role lictor-web-acl-role', 'policy lictor-dc1-mesh-gateway-web']],
  ] as const)('give a pod of the kind %s its service and %j', (gateway, more) => {
    const rules = bindingRulesOf(claimOf('shop', { gateway }), 'u', 'c', settings);
    expect(rules.map(({ BindType, BindName }) => `${BindType} ${BindName}`)).toEqual(['service web', ...more]);
  });

  it('keep the templated policy of an API gateway in a release of 0.2', () => {
    const old = settingsWith({ connectInject: { compatibilityVersion: '0.2' } });
    const rules = bindingRulesOf(claimOf('shop', { gateway: 'api-gateway' }), 'u', 'c', old);
    expect(rules.map(({ BindName }) => BindName)).toEqual(['web', 'builtin/api-gateway']);
  });

  it('give a terminating gateway only plain names of its config entry', () => {
    const linked = ['Bank', '*', 'consul', 'x" {} acl = "write'];
    const policy = gatewayPolicyOf(claimOf('lictor', { gateway: 'terminating-gateway' }), linked, settings);
    expect(policy?.Rules).toBe('service "bank" { policy = "write" }');
  });
});

describe('a name of the mesh', () => {
  const [a, b, c] = [claimOf('a'), claimOf('b'), claimOf('c')];

  it('stays with its first namespace through the grace time, and passes to the one that has waited longest', () => {
    const name = new MeshName(false, undefined);
    for (const claim of [a, b, c]) name.add(claim, `${claim.namespace}/pod`);
    expect([name.holder, name.holderClaims, name.refusedPods]).toEqual(['a', [a], ['b/pod', 'c/pod']]);
    name.remove(a, 'a/pod', 1000);
    name.expire(1000 + GRACE_MS - 1);
    expect(name.holderClaims).toEqual([a]);
    name.expire(1000 + GRACE_MS);
    expect([name.holder, name.holderClaims]).toEqual(['a', []]);
    name.handOver();
    expect([name.holder, name.grant(b), name.grant(b), name.refusedPods]).toEqual(['b', ['b/pod'], [], ['c/pod']]);
  });

  it('does not pass to a namespace that no longer waits', () => {
    const name = new MeshName(false, 'a');
    name.add(b, 'b/pod');
    name.remove(b, 'b/pod', 0);
    name.handOver();
    expect(name.holder).toBeUndefined();
    expect([name.add(b, 'b/pod'), name.holder]).toEqual([true, 'b']);
  });

  it('has no holder when it is shared', () => {
    const name = new MeshName(true, 'c');
    for (const claim of [a, b]) name.add(claim, 'pod');
    expect([name.holder, name.holderClaims, name.refusedPods]).toEqual([undefined, [a, b], []]);
  });
});

describe('the pod of a token', () => {
  it('is in the meta of its login', () => {
    const Description = 'token created via login: {"pod":"shop/web-1","pod-uid":"u"}';
    expect(podOfToken({ Description })).toEqual({ namespace: 'shop', name: 'web-1', uid: 'u' });
  });

  it.each(['', ': {', ': null', ': {"pod":1}', ': {"pod":"web"}', ': {"pod":"shop/.."}'])('is unknown with the meta %j', (meta) => {
    expect(podOfToken({ Description: `token created via login${meta}` })).toBeUndefined();
  });
});
