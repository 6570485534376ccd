import {
  ACL_RESOURCES,
  type AclAuthMethod,
  aclAuthMethod,
  type AclBindingRule,
  aclBindingRule,
  type AclExplanation,
  type AclImportRequest,
  aclImportRequest,
  type AclLearning,
  type AclLoginRequest,
  aclLoginRequest,
  type AclObservation,
  aclObservation,
  type AclPolicy,
  aclPolicy,
  type AclReplicaHashes,
  type AclReplicaKind,
  type AclReplicationStatus,
  type AclResource,
  type AclRole,
  aclRole,
  type AclToken,
  type AclTokenExpansion,
  type AclTokenRequest,
  aclTokenRequest,
  type OidcAuthUrlRequest,
  oidcAuthUrlRequest,
  type OidcCallbackRequest,
  oidcCallbackRequest,
  type ResolvedToken,
} from '../../api/index.ts';
import { boolean, guard, integer, list, object, oneOf, string } from '../../schema/index.ts';
import { accessTo, aclWrite, checked, open, required } from '../acl-rule.ts';
import { byId, byName, LOOKUP, type MethodTable, nothing, READ, WRITE } from '../method-rules.ts';
import type { Read, Write } from '../reply.ts';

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

const aclRead = required(() => accessTo('acl', 'read'));
const ownToken = checked("none, because it concerns only the caller's own token");
const byIdOrName = guard(object({ id: string(), name: string() }));

/** The rules of the ACL system's methods. Secrets of tokens are shown only with acl:write. */
export const ACL_METHODS: MethodTable<AclContract> = {
  'ACL.Bootstrap': { ...WRITE, isRequest: guard(object({ secret: string() })), acl: open },
  'ACL.TokenSet': { ...WRITE, isRequest: guard(object({ token: aclTokenRequest, isCreate: boolean() })), acl: aclWrite },
  'ACL.TokenClone': { ...WRITE, isRequest: guard(object({ id: string(), description: string() })), acl: aclWrite },
  'ACL.TokenDelete': { ...WRITE, isRequest: byId, acl: aclWrite },
  'ACL.TokenRead': { ...LOOKUP, isRequest: guard(object({ id: string(), isExpanded: boolean() })), acl: aclRead },
  'ACL.TokenSelf': { ...LOOKUP, isRequest: nothing, acl: ownToken, isPerToken: true },
  'ACL.TokenList': {
    ...READ,
    isRequest: guard(object({ policy: string(), role: string(), authMethod: string(), serviceName: string() })),
    acl: aclRead,
  },

  'ACL.PolicySet': { ...WRITE, isRequest: guard(aclPolicy), acl: aclWrite },
  'ACL.PolicyDelete': { ...WRITE, isRequest: byId, acl: aclWrite },
  'ACL.PolicyRead': { ...LOOKUP, isRequest: byIdOrName, acl: aclRead },
  'ACL.PolicyList': { ...READ, isRequest: nothing, acl: aclRead },

  'ACL.RoleSet': { ...WRITE, isRequest: guard(aclRole), acl: aclWrite },
  'ACL.RoleDelete': { ...WRITE, isRequest: byId, acl: aclWrite },
  'ACL.RoleRead': { ...LOOKUP, isRequest: byIdOrName, acl: aclRead },
  'ACL.RoleList': { ...READ, isRequest: guard(object({ policy: string() })), acl: aclRead },

  'ACL.Import': { ...WRITE, isRequest: guard(aclImportRequest), acl: aclWrite },

  'ACL.ReplicationStatus': { ...READ, runsOn: 'leader', isRequest: nothing, acl: open },
  'ACL.ReplicaList': {
    ...READ,
    isRequest: guard(object({ hasTokens: boolean(), knownIndex: integer() })),
    acl: required(({ hasTokens }) => accessTo('acl', hasTokens ? 'write' : 'read')),
  },
  'ACL.ReplicaRead': {
    ...LOOKUP,
    isRequest: guard(object({ kind: oneOf('policy', 'role', 'token'), ids: list(string()) })),
    acl: required(({ kind }) => accessTo('acl', kind === 'token' ? 'write' : 'read')),
  },

  'ACL.AuthMethodSet': { ...WRITE, isRequest: guard(aclAuthMethod), acl: aclWrite },
  'ACL.AuthMethodDelete': { ...WRITE, isRequest: byName, acl: aclWrite },
  'ACL.AuthMethodRead': { ...LOOKUP, isRequest: byName, acl: aclRead },
  'ACL.AuthMethodList': { ...READ, isRequest: nothing, acl: aclRead },
  'ACL.BindingRuleSet': { ...WRITE, isRequest: guard(aclBindingRule), acl: aclWrite },
  'ACL.BindingRuleDelete': { ...WRITE, isRequest: byId, acl: aclWrite },
  'ACL.BindingRuleRead': { ...LOOKUP, isRequest: byId, acl: aclRead },
  'ACL.BindingRuleList': { ...READ, isRequest: guard(object({ authMethod: string() })), acl: aclRead },
  'ACL.Login': { ...WRITE, isRequest: guard(aclLoginRequest), acl: open },
  'ACL.Logout': { ...WRITE, isRequest: nothing, acl: ownToken },
  'ACL.OidcMethodList': { ...LOOKUP, isRequest: nothing, acl: open },
  'ACL.OidcAuthUrl': { ...WRITE, isRequest: guard(oidcAuthUrlRequest), acl: open },
  'ACL.OidcCallback': { ...WRITE, isRequest: guard(oidcCallbackRequest), acl: open },

  'ACL.ResolveToken': { ...LOOKUP, isRequest: guard(object({ datacenter: string() })), acl: ownToken, isPerToken: true },
  'ACL.Explain': {
    ...LOOKUP,
    isRequest: guard(object({ id: string(), resource: oneOf(...ACL_RESOURCES), segment: string() })),
    acl: checked("acl:read, except for the caller's own token"),
    isPerToken: true,
  },
  'ACL.Observe': { ...WRITE, isRequest: guard(object({ observations: list(aclObservation) })), acl: ownToken },
  'ACL.LearnSet': { ...WRITE, isRequest: guard(object({ id: string(), operation: oneOf('start', 'stop', 'clear') })), acl: aclWrite },
  'ACL.LearnList': { ...READ, isRequest: byId, acl: aclRead },
};
