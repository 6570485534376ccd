import {
  ACL_RESOURCES,
  aclAuthMethod,
  aclBindingRule,
  aclImportRequest,
  aclLoginRequest,
  aclObservation,
  aclPolicy,
  aclRole,
  aclTokenRequest,
  oidcAuthUrlRequest,
  oidcCallbackRequest,
} from '../api/index.ts';
import { boolean, guard, integer, list, object, oneOf, string } from '../schema/index.ts';
import type { AclContract } from './acl-contract.ts';
import { accessTo, checked, open, required } from './acl-rule.ts';
import { byId, LOOKUP, type MethodTable, nothing, READ, WRITE } from './method-rules.ts';

const aclRead = required(() => accessTo('acl', 'read'));
const aclWrite = required(() => accessTo('acl', 'write'));
const ownToken = checked("none, because it concerns only the caller's own token");
const byName = guard(object({ name: string() }));
const byIdOrName = guard(object({ id: string(), name: string() }));

/** The rules of the ACL system's methods. Secrets of tokens are shown only with acl:write. */
export const ACL_METHODS: Pick<MethodTable, keyof AclContract> = {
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
