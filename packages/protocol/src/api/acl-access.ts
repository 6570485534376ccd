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

/** Each one includes those before it. `list` exists only for keys and allows listing the keys under a prefix. */
export const ACL_ACCESSES = ['read', 'list', 'write'] as const;
export type AclAccess = (typeof ACL_ACCESSES)[number];

export const ACL_DOWN_POLICIES = ['extend-cache', 'async-cache', 'allow', 'deny'] as const;

/** The `acl` block of an agent's configuration, as far as servers and client agents both decide by it. */
export interface AclSettings {
  readonly defaultPolicy: 'allow' | 'deny';
  /** What counts when the servers that know a token have not answered for `tokenTtlMs`. */
  readonly downPolicy: (typeof ACL_DOWN_POLICIES)[number];
  readonly tokenTtlMs: number;
  /** Requests that would be refused are recorded and carried out. The resource `acl` is enforced all the same. */
  readonly isLogOnly: boolean;
}

/** The rules of one policy, identity or templated policy of a token. */
export interface AclRuleSource {
  /** Names it for people: `policy "web" of role "frontend"`. */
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

/** One permission that a token was asked for. */
export const aclObservation = object({
  Resource: oneOf(...ACL_RESOURCES),
  Access: oneOf(...ACL_ACCESSES),
  Segment: string(),
  /** True when it was asked for every name that begins with `Segment`. */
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
  /** `Allowed` says what the token's rules decide now. */
  readonly Observations: readonly AclObservation[];
  /** The least policy that allows all observations, in HCL. */
  readonly Rules: string;
  /** The least policy that allows those which the token is refused. */
  readonly MissingRules: string;
}

/** Why a token may or may not access one object. */
export interface AclExplanation {
  readonly AccessorID: string;
  readonly Resource: AclResource;
  readonly Segment: string;
  /** One for each access that the resource has. `Grant` is a rule that allows a refused access, or empty when a `deny` would beat it. */
  readonly Decisions: readonly { readonly Access: AclAccess; readonly Allow: boolean; readonly Grant: string }[];
  /** A sentence that says what decides. */
  readonly Reason: string;
  /** The rules that match, the deciding one first. Without any, the default policy decides. */
  readonly Rules: readonly { readonly Rule: string; readonly Origin: string; readonly Decides: boolean }[];
}
