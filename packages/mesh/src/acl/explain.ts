import {
  ACL_ACCESSES,
  type AclAccess,
  type AclExplanation,
  type AclResource,
  type ResolvedToken,
  WILDCARD,
} from '@lictor/protocol/internal';
import { ruleFor } from './least-policy.ts';
import { parseRules } from './parse-rules.ts';
import { followsOperator, Permissions, ruleResourceOf } from './permissions.ts';
import { comparableName, formatRule, hasNames, type PolicyRule } from './rule.ts';

/** Explains what a token may do with one object, and which rule decides. It asks `Permissions`, so it cannot disagree with enforcement. */
export function explainAccess(token: ResolvedToken, defaultPolicy: 'allow' | 'deny', resource: AclResource, name: string): AclExplanation {
  const segment = hasNames(resource) ? name : '';
  const rules = token.sources.flatMap(({ origin, rules: text }) => parseRules(text).map((rule) => ({ ...rule, origin })));
  const permissions = new Permissions([rules], defaultPolicy);
  const isWildcard = resource === 'intention' && segment === WILDCARD;
  const deciding = isWildcard ? undefined : permissions.decidingRule(resource, segment);
  const matching = rules
    .filter((rule) => (isWildcard ? rule.resource === 'service' : matches(rule, resource, segment)))
    .sort((a, b) => Number(b === deciding) - Number(a === deciding) || b.name.length - a.name.length);

  const decide = (access: AclAccess): AclExplanation['Decisions'][number] => {
    const isAllowed = permissions.allows(resource, segment, access);
    const grant = ruleFor({ resource, segment, access });
    const helps = !isAllowed && new Permissions([rules, [grant]], defaultPolicy).allows(resource, segment, access);
    return { Access: access, Allow: isAllowed, Grant: helps ? formatRule(grant) : '' };
  };
  return {
    AccessorID: token.accessorId,
    Resource: resource,
    Segment: segment,
    Decisions: ACL_ACCESSES.filter((access) => access !== 'list' || resource === 'key').map(decide),
    Reason: isWildcard
      ? 'Intentions for all services can be read with the permission for any service, and written with the permission for every service.'
      : reasonOf(deciding, resource, defaultPolicy),
    Rules: matching.map((rule) => ({ Rule: formatRule(rule), Origin: rule.origin, Decides: rule === deciding })),
  };
}

function matches(rule: PolicyRule, resource: AclResource, segment: string): boolean {
  if (rule.resource !== ruleResourceOf(resource)) return rule.resource === 'operator' && followsOperator(resource);
  const name = comparableName(resource, segment);
  const own = comparableName(resource, rule.name);
  return rule.isPrefix ? name.startsWith(own) : name === own;
}

function reasonOf(rule: PolicyRule | undefined, resource: AclResource, defaultPolicy: string): string {
  if (rule === undefined) {
    return resource === 'acl'
      ? 'No rule matches, and the default policy never allows acl.'
      : `No rule matches, so the default policy decides: ${defaultPolicy}.`;
  }
  if (!hasNames(resource)) {
    return rule.resource === resource
      ? `The strongest ${resource} rule decides.`
      : `There is no ${resource} rule, so the operator rule decides.`;
  }
  const which = rule.isPrefix ? 'No rule has the exact name, so the longest prefix decides.' : 'The rule with the exact name decides.';
  const isImplied = resource === 'intention' && rule.intentions === undefined;
  return isImplied ? `${which} It does not set intentions, which can then be read by a token that can read the service.` : which;
}
