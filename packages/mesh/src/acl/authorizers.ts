import { WeakValueMap } from '@lictor/base';
import type { AclAccess, AclObservation, AclResource, AclRuleSource, AclSettings, ResolvedToken } from '@lictor/protocol/internal';
import type { Authorizer } from './authorizer.ts';
import { parseRules } from './parse-rules.ts';
import { Permissions } from './permissions.ts';
import type { PolicyRule } from './rule.ts';

/** Records one decision of a token's rules. */
export type AclObserver = (observation: AclObservation) => void;

export interface ResolvedAuthorizer extends Authorizer {
  readonly token: ResolvedToken;
  /** A key for sharing answers: it is the same object for all tokens that may get the same answer. */
  readonly permissions: object;
}

/**
 * Makes authorizers. A policy is parsed once for all tokens, and tokens with the same policies share their `Permissions`. Both are forgotten with
 * the last authorizer that uses them.
 */
export class Authorizers {
  readonly #settings: Pick<AclSettings, 'defaultPolicy' | 'isLogOnly'>;
  readonly #policies = new WeakValueMap<string, readonly PolicyRule[]>();
  /** Numbers the policies, for short keys of their combinations. */
  readonly #ids = new WeakMap<readonly PolicyRule[], number>();
  readonly #combinations = new WeakValueMap<string, Permissions>();
  #nextId = 0;

  constructor(settings: Pick<AclSettings, 'defaultPolicy' | 'isLogOnly'>) {
    this.#settings = settings;
  }

  /**
   * @param observe is told of every decision while the token is in learning mode, and otherwise of what `acl.log_only` lets pass
   * @throws InputError for rules that cannot be read
   */
  create(token: ResolvedToken, observe?: AclObserver): ResolvedAuthorizer {
    const plain = new PlainAuthorizer(token, this.#permissionsOf(token.sources));
    const { isLogOnly } = this.#settings;
    return observe !== undefined && (isLogOnly || token.isLearning) ? new ObservedAuthorizer(plain, isLogOnly, observe) : plain;
  }

  #permissionsOf(sources: readonly AclRuleSource[]): Permissions {
    const policies = sources.map(({ rules }) => this.#parse(rules)).sort((a, b) => a.id - b.id);
    const key = policies.map(({ id }) => id).join();
    let permissions = this.#combinations.get(key);
    if (permissions === undefined) {
      permissions = new Permissions(
        policies.map(({ rules }) => rules),
        this.#settings.defaultPolicy,
      );
      this.#combinations.set(key, permissions);
    }
    return permissions;
  }

  #parse(text: string): { readonly id: number; readonly rules: readonly PolicyRule[] } {
    let rules = this.#policies.get(text);
    if (rules === undefined) this.#policies.set(text, (rules = parseRules(text)));
    const id = this.#ids.get(rules) ?? this.#nextId++;
    this.#ids.set(rules, id);
    return { id, rules };
  }
}

class PlainAuthorizer implements ResolvedAuthorizer {
  readonly accessorId: string;
  readonly token: ResolvedToken;
  readonly permissions: Permissions;

  constructor(token: ResolvedToken, permissions: Permissions) {
    this.accessorId = token.accessorId;
    this.token = token;
    this.permissions = permissions;
  }

  allows(resource: AclResource, segment: string, access: AclAccess): boolean {
    return this.permissions.allows(resource, segment, access);
  }

  allowsPrefix(resource: AclResource, prefix: string, access: AclAccess): boolean {
    return this.permissions.allowsPrefix(resource, prefix, access);
  }

  allowsAny(resource: AclResource, access: AclAccess): boolean {
    return this.permissions.allowsAny(resource, access);
  }
}

class ObservedAuthorizer implements ResolvedAuthorizer {
  readonly accessorId: string;
  readonly token: ResolvedToken;
  /** This authorizer shares no answers, because the checks behind an answer for another token would not be recorded for this one. */
  readonly permissions = this;
  readonly unobserved: Authorizer;
  readonly #isLogOnly: boolean;
  readonly #observe: AclObserver;

  constructor(plain: PlainAuthorizer, isLogOnly: boolean, observe: AclObserver) {
    this.accessorId = plain.accessorId;
    this.token = plain.token;
    this.unobserved = plain;
    this.#isLogOnly = isLogOnly;
    this.#observe = observe;
  }

  allows(Resource: AclResource, Segment: string, Access: AclAccess): boolean {
    return this.#decide({ Resource, Segment, Access, Prefix: false, Allowed: this.unobserved.allows(Resource, Segment, Access) });
  }

  allowsPrefix(Resource: AclResource, Segment: string, Access: AclAccess): boolean {
    return this.#decide({ Resource, Segment, Access, Prefix: true, Allowed: this.unobserved.allowsPrefix(Resource, Segment, Access) });
  }

  /** This check names no object for which a rule could be suggested, so it is not recorded. */
  allowsAny(resource: AclResource, access: AclAccess): boolean {
    return this.unobserved.allowsAny(resource, access) || this.#letsPass(resource);
  }

  #decide(observation: AclObservation): boolean {
    if (!observation.Allowed || this.token.isLearning) this.#observe(observation);
    return observation.Allowed || this.#letsPass(observation.Resource);
  }

  /** `acl` stays enforced, because a token that was created or read now would go on working after the end of log-only mode. */
  #letsPass(resource: AclResource): boolean {
    return this.#isLogOnly && resource !== 'acl';
  }
}
