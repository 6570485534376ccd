import { filterText } from '@lictor/mesh/internal';
import type { ApiBindingRule, BindingRuleInput, PolicyInput } from '@lictor/sdk';
import { namesOf } from '../common/names.ts';
import type { Settings } from '../common/settings.ts';
import { type Claim, problemOfName } from './claim.ts';

/** The start of the description of every auth method, binding rule and policy that a controller has written. */
export const MANAGED = "Managed by Lictor's Kubernetes controller";

type Binding = Pick<BindingRuleInput, 'BindType' | 'BindName' | 'BindVars'>;

/**
 * Returns the rules that let the pods of a claim log in. They select the account by its UID. Its name would not do, because the auth method
 * replaces that by the account's annotation `consul.hashicorp.com/service-name`, which is any text.
 */
export function bindingRulesOf(claim: Claim, accountUid: string, clusterId: string, settings: Settings): BindingRuleInput[] {
  const { name, namespace, account } = claim;
  return [{ BindType: 'service', BindName: name }, ...gatewayBindings(claim, settings)].map((binding) => ({
    AuthMethod: namesOf(settings).authMethod,
    Description: `${MANAGED} in ${clusterId}: ${name} for ${namespace}/${account}`,
    Selector: filterText`serviceaccount.namespace == ${namespace} and serviceaccount.uid == ${accountUid}`,
    ...binding,
  }));
}

/** Returns the name in the mesh for which this cluster has written a rule, and undefined for the rule of anyone else. */
export function nameOfRule({ Description }: ApiBindingRule, clusterId: string): string | undefined {
  const start = `${MANAGED} in ${clusterId}: `;
  return Description.startsWith(start) ? Description.slice(start.length).split(' ', 1)[0] : undefined;
}

/** Returns a text that is equal for rules with the same effect. */
export function effectOf({ Selector, BindType, BindName, BindVars }: BindingRuleInput): string {
  return JSON.stringify([Selector, BindType, BindName, BindVars?.name]);
}

/**
 * Returns the policy that a mesh or terminating gateway needs besides the identity of its service.
 * @param linked the services of a terminating gateway's config entry, of which a wildcard and the servers' name are left out
 */
export function gatewayPolicyOf({ name, gateway }: Claim, linked: readonly string[], settings: Settings): PolicyInput | undefined {
  if (gateway !== 'mesh-gateway' && gateway !== 'terminating-gateway') return undefined;
  const services = linked.map((each) => each.toLowerCase()).filter((each) => problemOfName(each, settings) === undefined);
  const rules =
    gateway === 'mesh-gateway' ? ['mesh = "write"', 'peering = "read"'] : services.map((each) => `service "${each}" { policy = "write" }`);
  return {
    Name: policyNameOf(name, gateway, settings),
    Description: MANAGED,
    Rules: rules.join('\n'),
    Datacenters: [settings.global.datacenter],
  };
}

function gatewayBindings({ name, gateway }: Claim, settings: Settings): Binding[] {
  if (gateway === undefined) return [];
  if (gateway === 'api-gateway') {
    // The template adds `mesh:read` to the identity of the service, and with it the keys of all gateways.
    const template = { BindType: 'templated-policy', BindName: 'builtin/api-gateway', BindVars: { name } };
    return settings.connectInject.compatibilityVersion === '0.2' ? [template] : [];
  }
  // Users of consul-k8s attach further policies to the role of this name. A login skips it while it does not exist.
  const role = { BindType: 'role', BindName: `${settings.release.name}-${name}-acl-role` };
  return gateway === 'ingress-gateway' ? [role] : [role, { BindType: 'policy', BindName: policyNameOf(name, gateway, settings) }];
}

/** Policies are replicated to all datacenters, so the name has that of its own. */
function policyNameOf(name: string, gateway: string, { release, global }: Settings): string {
  return `${release.name}-${global.datacenter}-${gateway}-${name}`;
}
