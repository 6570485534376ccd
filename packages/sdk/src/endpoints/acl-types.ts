import type { AclAuthMethod, AclBindingRule, AclLink, AclPolicy, AclRole, AclToken, AclTokenExpansion } from '@lictor/protocol/internal';
import type { InJson, Sparse } from './endpoint-group.ts';

/** Grants the permissions that a service and its sidecar need. */
export interface ServiceIdentity {
  readonly ServiceName: string;
  /** The datacenters in which the identity is valid. Absent or empty means all. */
  readonly Datacenters?: readonly string[];
}

/** Grants the permissions that the agent of a node needs. */
export interface NodeIdentity {
  readonly NodeName: string;
  readonly Datacenter: string;
}

export interface TemplateVariables {
  readonly name?: string;
}

/** Grants the rules of a built-in template, such as `builtin/service`. */
export interface TemplatedPolicy {
  readonly TemplateName: string;
  readonly TemplateVariables?: TemplateVariables;
  /** The datacenters in which the policy is valid. Absent or empty means all. */
  readonly Datacenters?: readonly string[];
}

/** The policies and identities from which a token or a role has its permissions. */
export interface ApiGrants<Link = AclLink> {
  readonly Policies?: readonly Link[];
  readonly ServiceIdentities?: readonly ServiceIdentity[];
  readonly NodeIdentities?: readonly NodeIdentity[];
  readonly TemplatedPolicies?: readonly TemplatedPolicy[];
}

/** Names a policy or a role by its ID or by its name. */
export type LinkInput = Partial<AclLink>;

export type ApiToken = InJson<Sparse<AclToken, 'Roles' | 'AuthMethod' | 'ExpirationTime'>, ApiGrants>;
export type ExpandedToken = ApiToken &
  InJson<AclTokenExpansion, { readonly ExpandedPolicies: readonly ApiPolicy[] | null; readonly ExpandedRoles: readonly ApiRole[] | null }>;
export interface TokenInput
  extends ApiGrants<LinkInput>,
    Partial<Pick<AclToken, 'AccessorID' | 'SecretID' | 'Description' | 'Local' | 'ExpirationTime'>> {
  readonly Roles?: readonly LinkInput[];
  /** The lifetime of a new token as a Go duration, such as `1h`. Default: the token expires at `ExpirationTime`, or never. */
  readonly ExpirationTTL?: string;
}

export type ApiPolicy = InJson<AclPolicy, { readonly Datacenters?: readonly string[] | null }> & {
  /** The parts of the rules that are skipped, each with its line and column. Absent when there are none, and in lists. */
  readonly Warnings?: readonly string[];
};
export type PolicySummary = Omit<ApiPolicy, 'Rules'>;
export type PolicyInput = Sparse<Pick<ApiPolicy, 'Name' | 'Description' | 'Rules' | 'Datacenters'>, 'Description' | 'Rules'>;

export type ApiRole = InJson<AclRole, ApiGrants>;
export interface RoleInput extends ApiGrants<LinkInput> {
  readonly Name: string;
  readonly Description?: string;
}

/** An auth method as the API returns it. `MaxTokenTTL` is a Go duration, such as `1h`. */
export type ApiAuthMethod = InJson<
  Sparse<AclAuthMethod, 'DisplayName' | 'Description' | 'TokenLocality'>,
  { readonly MaxTokenTTL?: string }
>;
export type AuthMethodSummary = Omit<ApiAuthMethod, 'Config'>;
export type AuthMethodInput = Omit<ApiAuthMethod, 'CreateIndex' | 'ModifyIndex'>;

export type ApiBindingRule = InJson<AclBindingRule, { readonly BindVars?: TemplateVariables | undefined }>;
export type BindingRuleInput = Sparse<Omit<ApiBindingRule, 'ID' | 'CreateIndex' | 'ModifyIndex'>, 'Description' | 'Selector'>;

export interface ApiPolicyTemplate {
  readonly TemplateName: string;
  /** The JSON schema of the variables; empty for a template without any. */
  readonly Schema: string;
  readonly Template: string;
  readonly Description: string;
}
