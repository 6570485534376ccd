import {
  type AclAuthMethod,
  aclAuthMethod,
  aclBindingRule,
  type AclLearning,
  type AclPolicy,
  aclPolicy,
  aclRole,
  type AclToken,
  aclToken,
  type AclTokenExpansion,
  schema,
} from '@lictor/protocol/internal';
import { sharedListSerializer } from '../reply/serializer.ts';

export const tokenJson = schema.encoder(aclToken) as (token: AclToken) => object;
export const policyJson = schema.encoder(aclPolicy);
export const roleJson = schema.encoder(aclRole);
export const authMethodJson = schema.encoder(aclAuthMethod) as (method: AclAuthMethod) => object;
export const bindingRuleJson = schema.encoder(aclBindingRule);

export const serializeTokens = sharedListSerializer(tokenJson);
export const serializePolicies = sharedListSerializer(listedPolicyJson);
export const serializeRoles = sharedListSerializer(roleJson);
export const serializeAuthMethods = sharedListSerializer(listedAuthMethodJson);
export const serializeBindingRules = sharedListSerializer(bindingRuleJson);
export const serializeLearnings = sharedListSerializer((learning: AclLearning) => learning);

export function expandedTokenJson(token: AclToken, expansion: AclTokenExpansion): object {
  return {
    ...tokenJson(token),
    ExpandedPolicies: nullWhenEmpty(expansion.ExpandedPolicies.map(policyJson)),
    ExpandedRoles: nullWhenEmpty(expansion.ExpandedRoles.map(roleJson)),
    NamespaceDefaultPolicyIDs: null,
    NamespaceDefaultRoleIDs: null,
    AgentACLDefaultPolicy: expansion.AgentACLDefaultPolicy,
    AgentACLDownPolicy: expansion.AgentACLDownPolicy,
    ResolvedByAgent: expansion.ResolvedByAgent,
  };
}

function listedPolicyJson({ ID, Name, Description, Datacenters, Hash, CreateIndex, ModifyIndex }: Omit<AclPolicy, 'Rules'>): object {
  return { ID, Name, Description, Datacenters: nullWhenEmpty(Datacenters), Hash, CreateIndex, ModifyIndex };
}

function listedAuthMethodJson(method: Omit<AclAuthMethod, 'Config'>): object {
  return { ...authMethodJson({ ...method, Config: {} }), Config: undefined };
}

function nullWhenEmpty<Item>(items: readonly Item[]): readonly Item[] | null {
  return items.length === 0 ? null : items;
}
