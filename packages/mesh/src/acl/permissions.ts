import { type AclAccess, type AclResource, WILDCARD } from '@lictor/protocol/internal';
import { type AclLevel, beats, comparableName, grants, hasNames, type PolicyRule } from './rule.ts';

/**
 * What a set of policies allows, by Consul's precedence:
 *
 * 1. A rule for the exact name decides, or else the rule with the longest prefix, or else the default policy.
 * 2. Among rules for the same name or prefix, `deny` beats `write`, which beats `list`, which beats `read`.
 * 3. Without a rule of their own, `mesh` and `peering` follow `operator`. The default policy never allows `acl`.
 * 4. Intentions follow `intentions` of the service rules for that name. When none sets it, they can be read unless the service is denied.
 * 5. The intention name `*` can be read with the permission for any service, and written with the permission for all.
 */
export class Permissions {
  readonly #policies: readonly (readonly PolicyRule[])[];
  readonly #allowsByDefault: boolean;
  /** Most tokens are asked about few resources, so each index is built at its first use. */
  readonly #indexes = new Map<AclResource, RuleIndex>();

  constructor(policies: readonly (readonly PolicyRule[])[], defaultPolicy: 'allow' | 'deny') {
    this.#policies = policies;
    this.#allowsByDefault = defaultPolicy === 'allow';
  }

  allows(resource: AclResource, segment: string, access: AclAccess): boolean {
    if (resource === 'intention' && segment === WILDCARD) {
      return access === 'write' ? this.allowsPrefix(resource, '', access) : this.allowsAny(resource, access);
    }
    return this.#decide(resource, this.decidingRule(resource, segment), access);
  }

  allowsPrefix(resource: AclResource, prefix: string, access: AclAccess): boolean {
    if (!hasNames(resource)) return this.allows(resource, '', access);
    const index = this.#indexOf(resource);
    const start = comparableName(resource, prefix);
    if (!this.#decide(resource, index.longestPrefix(start), access)) return false;
    return !index.some((name, rule) => name.startsWith(start) && !this.#decide(resource, rule, access));
  }

  allowsAny(resource: AclResource, access: AclAccess): boolean {
    if (!hasNames(resource)) return this.allows(resource, '', access);
    const index = this.#indexOf(resource);
    return this.#decide(resource, index.longestPrefix(''), access) || index.some((_name, rule) => this.#decide(resource, rule, access));
  }

  /** Returns the rule that decides about an object, or undefined when the default policy does. */
  decidingRule(resource: AclResource, segment: string): PolicyRule | undefined {
    const rule = this.#indexOf(resource).match(hasNames(resource) ? comparableName(resource, segment) : '');
    return rule === undefined && followsOperator(resource) ? this.decidingRule('operator', '') : rule;
  }

  #decide(resource: AclResource, rule: PolicyRule | undefined, access: AclAccess): boolean {
    if (rule === undefined) return this.#allowsByDefault && resource !== 'acl';
    return grants(levelOf(rule, resource), access);
  }

  #indexOf(resource: AclResource): RuleIndex {
    let index = this.#indexes.get(resource);
    if (index === undefined) this.#indexes.set(resource, (index = new RuleIndex(resource, this.#policies)));
    return index;
  }
}

export function followsOperator(resource: AclResource): boolean {
  return resource === 'mesh' || resource === 'peering';
}

/** The resource whose rules decide about `resource`. */
export function ruleResourceOf(resource: AclResource): PolicyRule['resource'] {
  return resource === 'intention' ? 'service' : resource;
}

function levelOf(rule: PolicyRule, resource: AclResource): AclLevel {
  if (resource !== 'intention') return rule.level;
  return rule.intentions ?? (rule.level === 'deny' ? 'deny' : 'read');
}

/** The winning rule for each name and prefix of one resource. A match costs one lookup for each distinct prefix length. */
class RuleIndex {
  readonly #exact = new Map<string, PolicyRule>();
  readonly #prefixes = new Map<string, PolicyRule>();
  /** The distinct lengths of the prefixes, longest first. */
  readonly #prefixLengths: readonly number[];

  constructor(resource: AclResource, policies: readonly (readonly PolicyRule[])[]) {
    for (const rule of policies.flat()) {
      if (rule.resource !== ruleResourceOf(resource)) continue;
      const rules = rule.isPrefix ? this.#prefixes : this.#exact;
      const name = comparableName(resource, rule.name);
      const known = rules.get(name);
      if (known === undefined || overrides(rule, known, resource)) rules.set(name, rule);
    }
    this.#prefixLengths = [...new Set([...this.#prefixes.keys()].map(({ length }) => length))].sort((a, b) => b - a);
  }

  match(name: string): PolicyRule | undefined {
    return this.#exact.get(name) ?? this.longestPrefix(name);
  }

  longestPrefix(name: string): PolicyRule | undefined {
    for (const length of this.#prefixLengths) {
      const rule = length <= name.length ? this.#prefixes.get(name.slice(0, length)) : undefined;
      if (rule !== undefined) return rule;
    }
    return undefined;
  }

  some(holds: (name: string, rule: PolicyRule) => boolean): boolean {
    for (const rules of [this.#exact, this.#prefixes]) for (const [name, rule] of rules) if (holds(name, rule)) return true;
    return false;
  }
}

function overrides(rule: PolicyRule, other: PolicyRule, resource: AclResource): boolean {
  const setsIntentions = rule.intentions !== undefined;
  if (resource === 'intention' && setsIntentions !== (other.intentions !== undefined)) return setsIntentions;
  return beats(levelOf(rule, resource), levelOf(other, resource));
}
