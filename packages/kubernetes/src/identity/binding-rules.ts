import { decode, schema } from '@lictor/protocol/internal';
import type { ApiBindingRule, BindingRuleInput } from '@lictor/sdk';
import type { Informer } from '../api/informer.ts';
import type { ServiceAccount } from '../api/resources.ts';
import type { ControllerContext } from '../common/context.ts';
import { ignoreMissing } from '../common/missing.ts';
import { namesOf } from '../common/names.ts';
import type { Claim } from './claim.ts';
import { bindingRulesOf, effectOf, gatewayPolicyOf, MANAGED, nameOfRule } from './grants.ts';

const { list, object, string } = schema;
const linkedServices = object({ Services: list(object({ Name: string() }, { ignoresUnknownKeys: true })) });

type RulesByName = Map<string, Map<string, ApiBindingRule>>;

/** This cluster's binding rules on the servers, and the policies that they bind. Calls for one name must not overlap. */
export class BindingRules {
  readonly #accounts: Informer<ServiceAccount>;
  readonly #clusterId: string;
  readonly #context: ControllerContext;
  #rules: RulesByName = new Map();
  /** The rules that were created since the last `refresh` began. Its answer may lack them. */
  #created: ApiBindingRule[] = [];

  constructor(accounts: Informer<ServiceAccount>, clusterId: string, context: ControllerContext) {
    this.#accounts = accounts;
    this.#clusterId = clusterId;
    this.#context = context;
  }

  names(): Iterable<string> {
    return this.#rules.keys();
  }

  async refresh(): Promise<void> {
    const { servers, settings, signal } = this.#context;
    this.#created = [];
    const { value } = await servers.acl.bindingRules.list({ authMethod: namesOf(settings).authMethod, signal });
    this.#rules = new Map();
    for (const rule of [...value, ...this.#created]) this.#note(rule);
  }

  /** Writes the rules that the claims to a name lack. Returns the claims that have theirs, which are those whose account exists. */
  async grant(name: string, claims: readonly Claim[]): Promise<Claim[]> {
    const { servers, signal } = this.#context;
    const present = new Set(this.#rulesOf(name).map(effectOf));
    const granted: Claim[] = [];
    for (const claim of claims) {
      const wanted = this.#wantedFor(claim);
      if (wanted.length === 0) continue;
      await this.#writePolicy(claim);
      for (const input of wanted.filter((each) => !present.has(effectOf(each)))) {
        const rule = await servers.acl.bindingRules.create(input, { signal });
        present.add(effectOf(input));
        this.#created.push(rule);
        this.#note(rule);
      }
      granted.push(claim);
    }
    return granted;
  }

  /** Deletes the rules of a name that none of the claims needs, and duplicates, which a write with a lost answer leaves. */
  async prune(name: string, claims: readonly Claim[]): Promise<void> {
    const { servers, signal } = this.#context;
    const wanted = claims.flatMap((claim) => this.#wantedFor(claim));
    const unmet = new Set(wanted.map(effectOf));
    for (const rule of this.#rulesOf(name).filter((each) => !unmet.delete(effectOf(each)))) {
      if (rule.BindType === 'policy' && !wanted.some(({ BindName }) => BindName === rule.BindName)) await this.#deletePolicy(rule.BindName);
      await servers.acl.bindingRules.delete(rule.ID, { signal }).catch(ignoreMissing);
      const rules = this.#rules.get(name);
      if (rules?.delete(rule.ID) === true && rules.size === 0) this.#rules.delete(name);
    }
  }

  #wantedFor(claim: Claim): BindingRuleInput[] {
    const uid = this.#accounts.get({ namespace: claim.namespace, name: claim.account })?.metadata.uid;
    return uid === undefined ? [] : bindingRulesOf(claim, uid, this.#clusterId, this.#context.settings);
  }

  #rulesOf(name: string): ApiBindingRule[] {
    return [...(this.#rules.get(name)?.values() ?? [])];
  }

  #note(rule: ApiBindingRule): void {
    const name = nameOfRule(rule, this.#clusterId);
    if (name !== undefined) this.#rules.set(name, (this.#rules.get(name) ?? new Map<string, ApiBindingRule>()).set(rule.ID, rule));
  }

  async #writePolicy(claim: Claim): Promise<void> {
    const { servers, settings, signal } = this.#context;
    const linked = claim.gateway === 'terminating-gateway' ? await this.#linkedServices(claim.name) : [];
    const wanted = gatewayPolicyOf(claim, linked, settings);
    if (wanted === undefined) return;
    const { value: stored } = await servers.acl.policies.findByName(wanted.Name, { signal });
    if (stored === undefined) await servers.acl.policies.create(wanted, { signal });
    else if (stored.Description === MANAGED && stored.Rules !== wanted.Rules)
      await servers.acl.policies.update(stored.ID, wanted, { signal });
  }

  async #deletePolicy(name: string): Promise<void> {
    const { servers, signal } = this.#context;
    const { value: stored } = await servers.acl.policies.findByName(name, { signal });
    if (stored?.Description === MANAGED) await servers.acl.policies.delete(stored.ID, { signal }).catch(ignoreMissing);
  }

  async #linkedServices(gateway: string): Promise<string[]> {
    const { servers, signal } = this.#context;
    const entry = (await servers.config.get('terminating-gateway', gateway, { signal }).catch(ignoreMissing))?.value;
    return decode(linkedServices, { Services: entry?.['Services'] }).Services.map(({ Name }) => Name);
  }
}
