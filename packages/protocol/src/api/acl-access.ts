import { boolean, type Immutable, type Infer, object, oneOf, string } from '../schema/index.ts';

/** The resources of Consul's ACL rules. `intention` is the field `intentions` of service rules. */
export const ACL_RESOURCES = [
  'acl',
  'agent',
  'event',
  'intention',
  'key',
  'keyring',
  'mesh',
  'node',
  'operator',
  'peering',
  'query',
  'service',
  'session',
] as const;
export type AclResource = (typeof ACL_RESOURCES)[number];

/** The levels of access, each of which includes those before it. `list` exists only for keys, and allows listing those under a prefix. */
export const ACL_ACCESSES = ['read', 'list', 'write'] as const;
export type AclAccess = (typeof ACL_ACCESSES)[number];

export const ACL_DOWN_POLICIES = ['extend-cache', 'async-cache', 'allow', 'deny'] as const;

/** The settings of an agent's `acl` block that both servers and client agents use. */
export interface AclSettings {
  /** The decision when no rule matches (`acl.default_policy`). */
  readonly defaultPolicy: 'allow' | 'deny';
  /** How a token is treated when the servers that store it have not answered for `tokenTtlMs` (`acl.down_policy`). */
  readonly downPolicy: (typeof ACL_DOWN_POLICIES)[number];
  /** How long a cached token stays valid without an answer from the servers, in ms (`acl.token_ttl`). */
  readonly tokenTtlMs: number;
  /** Requests that would be refused are recorded and carried out. The resource `acl` is enforced all the same. */
  readonly isLogOnly: boolean;
}

/** The rules of one policy, identity or templated policy of a token. */
export interface AclRuleSource {
  /** A description of the source for users, such as `policy "web" of role "frontend"`. */
  readonly origin: string;
  readonly rules: string;
}

/** What an agent needs to decide the requests of one token in one datacenter. */
export interface ResolvedToken {
  readonly accessorId: string;
  /** In ms since the epoch; 0 for a token that does not expire. */
  readonly expiresAtMs: number;
  readonly sources: readonly AclRuleSource[];
  readonly isLearning: boolean;
  /** The log index at which the token's record was last started, stopped or cleared. Agents report everything again when it changes. */
  readonly recordedSince: number;
}

/** One permission for which a token was checked. */
export const aclObservation = object({
  Resource: oneOf(...ACL_RESOURCES),
  Access: oneOf(...ACL_ACCESSES),
  Segment: string(),
  /** True when the check was for every name that begins with `Segment`. */
  Prefix: boolean(),
  Allowed: boolean(),
});
export type AclObservation = Immutable<Infer<typeof aclObservation>>;

/** What was recorded of one token, in learning mode or by `acl.log_only`. */
export interface AclLearning {
  readonly AccessorID: string;
  readonly Description: string;
  /** True while the token is in learning mode. */
  readonly Learning: boolean;
  /** True when a limit was reached and observations were dropped. */
  readonly Truncated: boolean;
  /** The recorded checks. `Allowed` is what the token's rules decide now, not what they decided then. */
  readonly Observations: readonly AclObservation[];
  /** The smallest policy that allows all observations, in HCL. */
  readonly Rules: string;
  /** The smallest policy that allows the observations which the token is denied, in HCL. */
  readonly MissingRules: string;
}

/** Why a token may or may not access one object. */
export interface AclExplanation {
  readonly AccessorID: string;
  readonly Resource: AclResource;
  readonly Segment: string;
  /**
   * One decision for each level of access that the resource has. `Grant` is a rule that would allow a denied access, or empty when a `deny`
   * rule would override it.
   */
  readonly Decisions: readonly { readonly Access: AclAccess; readonly Allow: boolean; readonly Grant: string }[];
  /** A sentence that names the deciding rule or default. */
  readonly Reason: string;
  /** The rules that match, the deciding one first. Without any, the default policy decides. */
  readonly Rules: readonly { readonly Rule: string; readonly Origin: string; readonly Decides: boolean }[];
}
