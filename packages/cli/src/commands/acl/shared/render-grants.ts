import type { AclLink } from '@lictor/protocol/internal';
import type { ApiGrants, ApiToken, NodeIdentity, ServiceIdentity, TemplatedPolicy } from '@lictor/sdk';
import { indented, section } from './output.ts';

export type Grants = ApiGrants & Pick<ApiToken, 'Roles'>;

/** Formats the policies, roles and identities of a token or a role. */
export function grantLines({
  Policies = [],
  Roles = [],
  ServiceIdentities = [],
  NodeIdentities = [],
  TemplatedPolicies = [],
}: Grants): string[] {
  const link = ({ ID, Name }: AclLink): string => `${ID} - ${Name}`;
  return [
    ...section('Policies', Policies.map(link)),
    ...section('Roles', Roles.map(link)),
    ...section('Service Identities', ServiceIdentities.map(describeServiceIdentity)),
    ...section('Node Identities', NodeIdentities.map(describeNodeIdentity)),
    ...section(
      'Templated Policies',
      TemplatedPolicies.flatMap((each) => [each.TemplateName, ...indented(templateDetails(each))]),
    ),
  ];
}

export function describeServiceIdentity({ ServiceName, Datacenters }: ServiceIdentity): string {
  return `${ServiceName} (Datacenters: ${Datacenters?.join(', ') || 'all'})`;
}

export function describeNodeIdentity({ NodeName, Datacenter }: NodeIdentity): string {
  return `${NodeName} (Datacenter: ${Datacenter})`;
}

export function templateDetails({ TemplateVariables: variables, Datacenters }: TemplatedPolicy): string[] {
  return [...(variables?.name ? [`Name: ${variables.name}`] : []), `Datacenters: ${Datacenters?.join(', ') || 'all'}`];
}
