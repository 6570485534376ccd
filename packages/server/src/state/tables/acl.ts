import {
  type AclAuthMethod,
  aclAuthMethod,
  type AclBindingRule,
  aclBindingRule,
  aclObservation,
  type AclPolicy,
  aclPolicy,
  type AclRole,
  aclRole,
  type AclToken,
  aclToken,
  raftIndex,
  schema,
} from '@lictor/protocol/internal';
import type { Table } from '../types.ts';
import { rowKey } from './keys.ts';

const { boolean, list, object, string } = schema;

/** The placeholder for a token's secret in answers to callers without acl:write. */
export const HIDDEN_SECRET = '<hidden>';

/** The index `expiry` finds tokens by the minute since the epoch in which they expire. */
export function minuteOf(timeMs: number): number {
  return Math.floor(timeMs / 60_000);
}

/** Tokens by AccessorID. Ids and names ignore case in all ACL tables; secrets do not. */
export const aclTokensTable: Table<AclToken> = {
  name: 'acl-tokens',
  schema: aclToken,
  key: (token) => rowKey(token.AccessorID),
  indexes: {
    secret: (token) => [token.SecretID],
    expiry: (token) => (token.ExpirationTime === '' ? [] : [String(minuteOf(Date.parse(token.ExpirationTime)))]),
    'auth-method': (token) => (token.AuthMethod === '' ? [] : [rowKey(token.AuthMethod)]),
  },
};

export const aclPoliciesTable: Table<AclPolicy> = {
  name: 'acl-policies',
  schema: aclPolicy,
  key: (policy) => rowKey(policy.ID),
  indexes: { name: (policy) => [rowKey(policy.Name)] },
};

export const aclRolesTable: Table<AclRole> = {
  name: 'acl-roles',
  schema: aclRole,
  key: (role) => rowKey(role.ID),
  indexes: { name: (role) => [rowKey(role.Name)] },
};

export const aclAuthMethodsTable: Table<AclAuthMethod> = {
  name: 'acl-auth-methods',
  schema: aclAuthMethod,
  key: (method) => rowKey(method.Name),
  indexes: {},
};

/** Matches a selector that can select only one account of Kubernetes, and captures its UID. */
const ONE_ACCOUNT = /^(?:serviceaccount\.\w+ == "[\w.-]+" and )?serviceaccount\.uid == "([\w-]+)"$/;

export const aclBindingRulesTable: Table<AclBindingRule> = {
  name: 'acl-binding-rules',
  schema: aclBindingRule,
  key: (rule) => rowKey(rule.ID),
  indexes: {
    'auth-method': (rule) => [rowKey(rule.AuthMethod)],
    // A method can have rules for each of thousands of accounts, and a login must not evaluate them all.
    account: (rule) => [accountKey(rule.AuthMethod, ONE_ACCOUNT.exec(rule.Selector)?.[1] ?? '')],
  },
};

/** Returns the value under which a method's rules for one account of Kubernetes are found. The empty UID finds all its other rules. */
export function accountKey(method: string, uid: string): string {
  return `${rowKey(method)}/${uid}`;
}

const learningMode = object({ AccessorID: string(), IsLearning: boolean(), ...raftIndex });
export type LearningMode = schema.Immutable<schema.Infer<typeof learningMode>>;

/**
 * The learning mode of each token. Resolving a token reads this row, so a write makes every agent and every blocked query resolve the token
 * again and report the permissions that it uses.
 */
export const aclLearningModesTable: Table<LearningMode> = {
  name: 'acl-learning-modes',
  schema: learningMode,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};

const observationRecord = object({ AccessorID: string(), Observations: list(aclObservation), IsTruncated: boolean(), ...raftIndex });
export type ObservationRecord = schema.Immutable<schema.Infer<typeof observationRecord>>;

/** The accesses that were recorded for each token in this datacenter, in learning mode or in log-only mode. */
export const aclObservationsTable: Table<ObservationRecord> = {
  name: 'acl-observations',
  schema: observationRecord,
  key: (row) => rowKey(row.AccessorID),
  indexes: {},
};
