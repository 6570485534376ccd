import { always, duration, type Immutable, type Infer, object, optional, record, string, unknown } from '../schema/index.ts';
import { aclPolicy, aclRole, aclTemplateVariables, aclToken } from './acl.ts';
import { raftIndex } from './common.ts';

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
