import { type RequiredAccess, WILDCARD } from '@lictor/protocol/internal';
import { type AclLevel, beats, comparableName, formatRule, hasNames, type PolicyRule } from './rule.ts';

/** The narrowest rule that allows one access. */
export function ruleFor({ resource, access, segment, isPrefix = false }: RequiredAccess): PolicyRule {
  if (!hasNames(resource) && resource !== 'intention') return { resource, name: '', isPrefix: false, level: access };
  if (resource !== 'intention') return { resource, name: segment, isPrefix, level: access };
  // A service rule needs a policy, and `read` includes reading the intentions.
  const rule = { resource: 'service', name: segment, isPrefix, level: 'read' } as const;
  if (access !== 'write') return rule;
  return segment === WILDCARD ? { ...rule, name: '', isPrefix: true, intentions: access } : { ...rule, intentions: access };
}

/** The policy with the fewest permissions that allows all of `needs`, in HCL with one sorted line for each rule. */
export function leastPolicy(needs: readonly RequiredAccess[]): string {
  const byName = new Map<string, PolicyRule>();
  for (const need of needs) {
    const rule = ruleFor({ ...need, segment: comparableName(need.resource, need.segment) });
    const key = `${rule.resource} ${rule.isPrefix} ${rule.name}`;
    byName.set(key, widen(rule, byName.get(key) ?? rule));
  }
  const prefixes = [...byName.values()].filter(({ isPrefix }) => isPrefix);
  const lines: string[] = [];
  for (const rule of byName.values()) {
    const above = prefixes.filter((prefix) => prefix !== rule && prefix.resource === rule.resource && rule.name.startsWith(prefix.name));
    const inherited = above.length === 0 ? undefined : above.reduce(widen);
    // A more specific rule replaces the prefixes above it, so it has to repeat what they grant.
    const own = widen(rule, inherited ?? rule);
    if (own.level !== inherited?.level || own.intentions !== inherited.intentions) lines.push(`${formatRule(own)}\n`);
  }
  return lines.sort().join('');
}

/** `rule` with the permissions of `other` in addition to its own. */
function widen(rule: PolicyRule, other: PolicyRule): PolicyRule {
  const level: AclLevel = beats(other.level, rule.level) ? other.level : rule.level;
  const intentions = rule.intentions ?? other.intentions;
  return { ...rule, level, ...(intentions !== undefined && { intentions }) };
}
