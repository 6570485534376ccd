import { always, boolean, duration, type Immutable, type Infer, list, object, optional, record, string, unknown } from '../schema/index.ts';
import { raftIndex } from './common.ts';

/** The token of requests that carry none. */
export const ANONYMOUS_ACCESSOR_ID = '00000000-0000-0000-0000-000000000002';
export const ANONYMOUS_SECRET_ID = 'anonymous';
export const GLOBAL_MANAGEMENT_POLICY_ID = '00000000-0000-0000-0000-000000000001';
export const GLOBAL_READ_ONLY_POLICY_ID = '00000000-0000-0000-0000-000000000002';

/** The shortest lifetime of a token that expires. */
export const MIN_TOKEN_TTL_MS = 60_000;

/** A reference to a policy or role. Only `ID` identifies it once it is stored, and answers show its current name. */
const aclLink = object({ ID: always(string()), Name: always(string()) });
export type AclLink = Immutable<Infer<typeof aclLink>>;

export const aclTemplateVariables = object({ name: string() });

/** What tokens and roles grant. Empty `Datacenters` means all of them. */
const grantFields = {
  Policies: list(aclLink),
  ServiceIdentities: list(object({ ServiceName: always(string()), Datacenters: list(string()) })),
  NodeIdentities: list(object({ NodeName: always(string()), Datacenter: always(string()) })),
  TemplatedPolicies: list(
    object({
      TemplateID: string(),
      TemplateName: string(),
      TemplateVariables: optional(aclTemplateVariables),
      Datacenters: list(string()),
    }),
  ),
};

/** A digest of the content in base64, by which datacenters find the rows that differ. */
const hash = always(string());

export const aclPolicy = object({
  ID: always(string()),
  Name: always(string()),
  Description: always(string()),
  /** HCL or JSON, as it was written. */
  Rules: always(string()),
  /** The datacenters in which the policy counts; empty for all. */
  Datacenters: list(string()),
  Hash: hash,
  ...raftIndex,
});
export type AclPolicy = Immutable<Infer<typeof aclPolicy>>;

export const aclRole = object({
  ID: always(string()),
  Name: always(string()),
  Description: always(string()),
  ...grantFields,
  Hash: hash,
  ...raftIndex,
});
export type AclRole = Immutable<Infer<typeof aclRole>>;
export type AclGrants = Pick<AclRole, keyof typeof grantFields>;

export const aclToken = object({
  AccessorID: always(string()),
  SecretID: always(string()),
  Description: always(string()),
  ...grantFields,
  Roles: list(aclLink),
  /** A local token exists only in the datacenter that created it. */
  Local: always(boolean()),
  /** The auth method whose login created the token, or empty. */
  AuthMethod: string(),
  /** RFC 3339; empty for a token that does not expire. */
  ExpirationTime: string(),
  /** RFC 3339. */
  CreateTime: always(string()),
  Hash: hash,
  ...raftIndex,
});
export type AclToken = Immutable<Infer<typeof aclToken>>;

/** Body of PUT /v1/acl/token. */
export const aclTokenRequest = object({ ...aclToken.fields, ExpirationTTL: duration() });
export type AclTokenRequest = Immutable<Infer<typeof aclTokenRequest>>;

/** What `?expanded` adds to a token. */
export interface AclTokenExpansion {
  /** The policies of the token and of its roles, with those that identities and templates stand for. */
  readonly ExpandedPolicies: readonly AclPolicy[];
  readonly ExpandedRoles: readonly AclRole[];
  readonly AgentACLDefaultPolicy: string;
  readonly AgentACLDownPolicy: string;
  readonly ResolvedByAgent: string;
}

/** The answer of GET /v1/acl/replication. Times are RFC 3339. */
export interface AclReplicationStatus {
  readonly Enabled: boolean;
  readonly Running: boolean;
  readonly SourceDatacenter: string;
  readonly ReplicationType: '' | 'policies' | 'tokens';
  readonly ReplicatedIndex: number;
  readonly ReplicatedRoleIndex: number;
  readonly ReplicatedTokenIndex: number;
  readonly LastSuccess: string;
  readonly LastError: string;
  readonly LastErrorMessage: string;
}

export type AclReplicaKind = 'policy' | 'role' | 'token';

/** The ids and hashes of the rows that secondary datacenters replicate from the primary. */
export type AclReplicaHashes = Readonly<Record<AclReplicaKind, readonly (readonly [id: string, hash: string])[]>>;

export const aclAuthMethod = object({
  Name: always(string()),
  Type: always(string()),
  DisplayName: string(),
  Description: string(),
  /** The lifetime of the tokens that logins create; 0 for no limit. */
  MaxTokenTTL: duration(),
  /** `global` or `local`. Empty means `local`. */
  TokenLocality: string(),
  /** The settings for the method's type, as they were written. */
  Config: always(record(unknown())),
  ...raftIndex,
});
export type AclAuthMethod = Immutable<Infer<typeof aclAuthMethod>>;

export const aclBindingRule = object({
  ID: always(string()),
  Description: always(string()),
  AuthMethod: always(string()),
  /** A filter expression over the verified identity; empty matches every login. */
  Selector: always(string()),
  BindType: always(string()),
  BindName: always(string()),
  BindVars: optional(aclTemplateVariables),
  ...raftIndex,
});
export type AclBindingRule = Immutable<Infer<typeof aclBindingRule>>;

/** Body of PUT /v1/internal/acl/import: exactly one row of another cluster, with the IDs and the secret that it has there. */
export const aclImportRequest = object({
  Policy: optional(aclPolicy),
  Role: optional(aclRole),
  BindingRule: optional(aclBindingRule),
  Token: optional(aclToken),
});
export type AclImportRequest = Immutable<Infer<typeof aclImportRequest>>;

/** Body of POST /v1/acl/login. */
export const aclLoginRequest = object({ AuthMethod: string(), BearerToken: string(), Meta: record(string()) });
export type AclLoginRequest = Immutable<Infer<typeof aclLoginRequest>>;

/** Body of POST /v1/acl/oidc/auth-url. */
export const oidcAuthUrlRequest = object({ AuthMethod: string(), RedirectURI: string(), ClientNonce: string(), Meta: record(string()) });
export type OidcAuthUrlRequest = Immutable<Infer<typeof oidcAuthUrlRequest>>;

/** Body of POST /v1/acl/oidc/callback. */
export const oidcCallbackRequest = object({ AuthMethod: string(), State: string(), Code: string(), ClientNonce: string() });
export type OidcCallbackRequest = Immutable<Infer<typeof oidcCallbackRequest>>;
