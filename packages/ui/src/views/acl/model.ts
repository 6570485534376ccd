import type { AclPolicy, AclToken } from '@lictor/protocol/internal';

export const NOUNS = { tokens: 'token', policies: 'policy', roles: 'role' } as const;
export type Tab = keyof typeof NOUNS;

export interface Link {
  readonly ID: string;
  readonly Name: string;
}
export interface ServiceIdentity {
  readonly ServiceName: string;
  readonly Datacenters?: readonly string[];
}
export interface NodeIdentity {
  readonly NodeName: string;
  readonly Datacenter: string;
}
export interface TemplatedPolicy {
  readonly TemplateName: string;
  readonly TemplateVariables?: { readonly name: string };
  readonly Datacenters?: readonly string[];
}

/** What a token or a role grants, as the API's JSON has it. */
export interface Grants {
  readonly Policies?: readonly Link[];
  readonly Roles?: readonly Link[];
  readonly ServiceIdentities?: readonly ServiceIdentity[];
  readonly NodeIdentities?: readonly NodeIdentity[];
  readonly TemplatedPolicies?: readonly TemplatedPolicy[];
}

/** A token, policy or role as the API's JSON has it, without the secret. */
export type AclObject = Grants &
  Partial<Pick<AclPolicy, 'Name' | 'Description' | 'Rules' | 'Datacenters' | 'ModifyIndex'>> &
  Partial<Pick<AclToken, 'Local' | 'AuthMethod' | 'CreateTime' | 'ExpirationTime'>> & { readonly ExpirationTTL?: string | undefined };

/** Identities are written as the command line takes them: `web`, `web:dc1,dc2` and `node-1:dc1`. */
export function formatService({ ServiceName, Datacenters }: ServiceIdentity): string {
  return Datacenters?.length ? `${ServiceName}:${Datacenters.join()}` : ServiceName;
}

export function formatNode({ NodeName, Datacenter }: NodeIdentity): string {
  return `${NodeName}:${Datacenter}`;
}

export function formatTemplate({ TemplateName, TemplateVariables, Datacenters }: TemplatedPolicy): string {
  const name = TemplateVariables?.name ? `${TemplateName}:${TemplateVariables.name}` : TemplateName;
  return Datacenters?.length ? `${name} in ${Datacenters.join()}` : name;
}

export function describeGrants({ Policies, Roles, ServiceIdentities, NodeIdentities, TemplatedPolicies }: Grants): string[] {
  return [
    Policies?.map(({ Name }) => `policy ${Name}`),
    Roles?.map(({ Name }) => `role ${Name}`),
    ServiceIdentities?.map((identity) => `service ${formatService(identity)}`),
    NodeIdentities?.map((identity) => `node ${formatNode(identity)}`),
    TemplatedPolicies?.map(formatTemplate),
  ].flatMap((texts) => texts ?? []);
}

/** Writes what a form can change as lines, for showing differences. */
export function describeObject(object: AclObject): string {
  const { Name, Description, Local, ExpirationTTL, Datacenters, Rules } = object;
  const lines = [
    Name,
    Description,
    Local && 'valid in this datacenter only',
    ExpirationTTL && `expires after ${ExpirationTTL}`,
    Datacenters?.length && `valid in ${Datacenters.join(', ')}`,
    ...describeGrants(object),
    Rules,
  ];
  return lines.map((line) => (line ? `${line}\n` : '')).join('');
}
