import type {
  AclAuthMethod,
  AclBindingRule,
  AclExplanation,
  AclLearning,
  AclImportRequest,
  AclLoginRequest,
  AclObservation,
  AclPolicy,
  AclReplicaHashes,
  AclReplicaKind,
  AclReplicationStatus,
  AclResource,
  AclRole,
  AclToken,
  AclTokenExpansion,
  AclTokenRequest,
  OidcAuthUrlRequest,
  OidcCallbackRequest,
  ResolvedToken,
} from '../api/index.ts';
import type { Read, Write } from './reply.ts';

type ById = { readonly id: string };
type ByName = { readonly name: string };

/** Selects tokens. An empty member does not restrict the selection. */
export interface AclTokenFilter {
  readonly policy: string;
  readonly role: string;
  readonly authMethod: string;
  readonly serviceName: string;
}

/**
 * The RPC methods of the ACL system. While ACLs are disabled they fail with `acl-disabled`, except for `ACL.ResolveToken`. Reads answer null for
 * what does not exist. A server of a secondary datacenter passes on to the primary what only the primary may write or know.
 */
export interface AclContract {
  /** `secret` is the SecretID for the new token, or empty for a random one. */
  'ACL.Bootstrap': Write<{ readonly secret: string }, AclToken>;
  'ACL.TokenSet': Write<{ readonly token: AclTokenRequest; readonly isCreate: boolean }, AclToken>;
  'ACL.TokenClone': Write<ById & { readonly description: string }, AclToken>;
  'ACL.TokenDelete': Write<ById, void>;
  'ACL.TokenRead': Read<
    ById & { readonly isExpanded: boolean },
    { readonly token: AclToken; readonly expansion?: AclTokenExpansion } | null
  >;
  /** The caller's own token. */
  'ACL.TokenSelf': Read<object, AclToken>;
  'ACL.TokenList': Read<AclTokenFilter, readonly AclToken[]>;

  /** An empty `ID` creates a policy. The same holds for roles and binding rules. */
  'ACL.PolicySet': Write<AclPolicy, AclPolicy>;
  'ACL.PolicyDelete': Write<ById, void>;
  /** Reads a policy by `id`, or by `name` when `id` is empty. */
  'ACL.PolicyRead': Read<ById & ByName, AclPolicy | null>;
  'ACL.PolicyList': Read<object, readonly Omit<AclPolicy, 'Rules'>[]>;

  'ACL.RoleSet': Write<AclRole, AclRole>;
  'ACL.RoleDelete': Write<ById, void>;
  'ACL.RoleRead': Read<ById & ByName, AclRole | null>;
  'ACL.RoleList': Read<{ readonly policy: string }, readonly AclRole[]>;

  /** Creates or replaces a row under the ID that another cluster gave it. */
  'ACL.Import': Write<AclImportRequest, void>;

  'ACL.ReplicationStatus': Read<object, AclReplicationStatus>;
  /** `knownIndex` is the index of the caller's last answer. The call fails when the server has not reached it. */
  'ACL.ReplicaList': Read<{ readonly hasTokens: boolean; readonly knownIndex: number }, AclReplicaHashes>;
  /** The stored rows in the order of `ids`, with null for those that are gone. A large answer ends early. */
  'ACL.ReplicaRead': Read<
    { readonly kind: AclReplicaKind; readonly ids: readonly string[] },
    readonly (AclPolicy | AclRole | AclToken | null)[]
  >;

  'ACL.AuthMethodSet': Write<AclAuthMethod, AclAuthMethod>;
  /** Deletes an auth method with its binding rules and tokens. */
  'ACL.AuthMethodDelete': Write<ByName, void>;
  'ACL.AuthMethodRead': Read<ByName, AclAuthMethod | null>;
  'ACL.AuthMethodList': Read<object, readonly Omit<AclAuthMethod, 'Config'>[]>;
  'ACL.BindingRuleSet': Write<AclBindingRule, AclBindingRule>;
  'ACL.BindingRuleDelete': Write<ById, void>;
  'ACL.BindingRuleRead': Read<ById, AclBindingRule | null>;
  'ACL.BindingRuleList': Read<{ readonly authMethod: string }, readonly AclBindingRule[]>;
  'ACL.Login': Write<AclLoginRequest, AclToken>;
  /** Deletes the caller's token, which a login must have created. */
  'ACL.Logout': Write<object, void>;
  /** The auth methods of type `oidc`, for a user who has no token yet. */
  'ACL.OidcMethodList': Read<object, readonly Pick<AclAuthMethod, 'Name' | 'DisplayName'>[]>;
  /** Begins a login in a browser, and returns the provider's URL. */
  'ACL.OidcAuthUrl': Write<OidcAuthUrlRequest, string>;
  'ACL.OidcCallback': Write<OidcCallbackRequest, AclToken>;

  /** The rules that the caller's token has in `datacenter`; null while the servers have ACLs disabled. */
  'ACL.ResolveToken': Read<{ readonly datacenter: string }, ResolvedToken | null>;
  /** `id` is an AccessorID, or empty for the caller's own token. */
  'ACL.Explain': Read<ById & { readonly resource: AclResource; readonly segment: string }, AclExplanation>;
  /** Records the permissions for which the caller's token was checked. */
  'ACL.Observe': Write<{ readonly observations: readonly AclObservation[] }, void>;
  /** `start` begins a token's learning mode with an empty record, `stop` ends it and keeps the record, `clear` ends it and drops the record. */
  'ACL.LearnSet': Write<ById & { readonly operation: 'start' | 'stop' | 'clear' }, void>;
  /** The record of one AccessorID, or all records for an empty `id`. */
  'ACL.LearnList': Read<ById, readonly AclLearning[]>;
}
