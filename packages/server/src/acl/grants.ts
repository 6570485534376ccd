import { isIdentityName, POLICY_TEMPLATES } from '@lictor/mesh/internal';
import { type AclGrants, rejected } from '@lictor/protocol/internal';
import { aclPoliciesTable } from '../state/tables/acl.ts';
import type { StateReader } from '../state/types.ts';
import { normalizeLinks } from './links.ts';
import { checkCount, checkDatacenters } from './rows.ts';

type Holder = 'token' | 'role';
type ServiceIdentity = AclGrants['ServiceIdentities'][number];
type NodeIdentity = AclGrants['NodeIdentities'][number];
type TemplatedPolicy = AclGrants['TemplatedPolicies'][number];

/** The maximum length of each list of policies, roles and identities in a token or role. */
export const MAX_GRANTS = 1024;

const INVALID_NAME = "has an invalid name. Only lowercase alphanumeric characters, '-' and '_' are allowed";

/** Validates the policies and identities of a token or role, and removes duplicates. @throws LictorError with Consul's message */
export function normalizeGrants(reader: StateReader, grants: AclGrants, holder: Holder): AclGrants {
  for (const field of ['Policies', 'ServiceIdentities', 'NodeIdentities', 'TemplatedPolicies'] as const)
    checkCount(field, grants[field], MAX_GRANTS);
  const services = grants.ServiceIdentities.map((each) => validServiceIdentity(each, holder));
  const nodes = grants.NodeIdentities.map((each) => validNodeIdentity(each, holder));
  const templated = grants.TemplatedPolicies.map((each) => validTemplatedPolicy(each, holder));
  return {
    Policies: normalizeLinks(reader, aclPoliciesTable, 'policy', grants.Policies),
    ServiceIdentities: mergeDatacenters(services, ({ ServiceName }) => ServiceName),
    NodeIdentities: [...new Map(nodes.map((each) => [`${each.NodeName} ${each.Datacenter}`, each])).values()],
    TemplatedPolicies: mergeDatacenters(templated, (each) => `${each.TemplateName} ${each.TemplateVariables?.name ?? ''}`),
  };
}

function validServiceIdentity({ ServiceName, Datacenters }: ServiceIdentity, holder: Holder): ServiceIdentity {
  if (ServiceName === '') throw rejected(`Service identity is missing the service name field on this ${holder}`);
  if (!isIdentityName(ServiceName)) throw rejected(`Service identity ${JSON.stringify(ServiceName)} ${INVALID_NAME}`);
  return { ServiceName, Datacenters };
}

function validNodeIdentity({ NodeName, Datacenter }: NodeIdentity, holder: Holder): NodeIdentity {
  if (NodeName === '') throw rejected(`Node identity is missing the node name field on this ${holder}`);
  if (Datacenter === '') throw rejected(`Node identity is missing the datacenter field on this ${holder}`);
  if (!isIdentityName(NodeName)) throw rejected(`Node identity ${INVALID_NAME}`);
  return { NodeName, Datacenter };
}

function validTemplatedPolicy({ TemplateName, TemplateVariables, Datacenters }: TemplatedPolicy, holder: Holder): TemplatedPolicy {
  if (TemplateName === '') throw rejected(`templated policy is missing the template name field on this ${holder}`);
  const template = POLICY_TEMPLATES.get(TemplateName);
  if (template === undefined) {
    throw rejected(
      holder === 'token'
        ? `no such ACL templated policy with Name ${JSON.stringify(TemplateName)}`
        : `templated policy with an invalid templated name: ${TemplateName} for this role`,
    );
  }
  const policy = { TemplateID: template.TemplateID, TemplateName, Datacenters };
  if (template.Schema === '') return policy;
  const name = TemplateVariables?.name ?? '';
  if (isIdentityName(name)) return { ...policy, TemplateVariables: { name } };
  const subject =
    holder === 'token' ? `validation error for templated policy "${TemplateName}"` : 'encountered role with invalid templated policy';
  const cause =
    name === '' ? 'name is required' : `${TemplateName.replace('builtin/', '')} identity ${JSON.stringify(name)} ${INVALID_NAME}`;
  throw rejected(`${subject}: ${cause}`);
}

/** Merges grants that have the same key into one, which applies in every datacenter that one of them lists. */
function mergeDatacenters<Grant extends ServiceIdentity | TemplatedPolicy>(
  grants: readonly Grant[],
  keyOf: (grant: Grant) => string,
): Grant[] {
  const merged = new Map<string, Grant>();
  for (const grant of grants) {
    const names = [...new Set([...(merged.get(keyOf(grant))?.Datacenters ?? []), ...grant.Datacenters])];
    checkDatacenters(names);
    merged.set(keyOf(grant), { ...grant, Datacenters: names.sort() });
  }
  return [...merged.values()];
}
