import { type AclLevel, formatRule, globalRules, leastPolicy, parseRules } from '@lictor/mesh/internal';
import type { AclAccess, AclResource, Permission, RequiredAccess } from '@lictor/protocol/internal';

/** A permission for one name, such as `service:read web`, or without a name for all of them. */
export type Need = Permission | `${Permission} ${string}`;

/** The policy that grants these permissions and no others. */
export function rulesWith(needs: readonly Need[]): string {
  return leastPolicy(needs.map(parseNeed));
}

/** The policy that grants everything except these permissions. Where `write` is taken away, `read` remains. */
export function rulesWithout(needs: readonly Need[]): string {
  let rules = parseRules(globalRules('write'));
  for (const { resource, access, segment: name, isPrefix } of needs.map(parseNeed)) {
    const lower: AclLevel = access === 'write' ? 'read' : 'deny';
    const change = resource === 'intention' ? { intentions: lower } : { level: lower };
    rules = rules.flatMap((rule) => {
      if (rule.resource !== (resource === 'intention' ? 'service' : resource) || rule.name !== '') return rule;
      return isPrefix === true ? { ...rule, ...change } : [rule, { ...rule, ...change, name, isPrefix: false }];
    });
  }
  return rules.map(formatRule).join('\n');
}

function parseNeed(need: Need): RequiredAccess {
  const [resource, access, segment = ''] = need.split(/[: ]/) as [AclResource, AclAccess, string?];
  return { resource, access, segment, isPrefix: segment === '' };
}
