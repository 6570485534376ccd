import { always, boolean, type Infer, integer, list, object, oneOf, optional, record, string, tag } from '../schema/index.ts';
import { raftIndex } from './common.ts';

const httpHeaderMatch = object({
  Name: always(string()),
  Present: boolean(),
  Exact: string(),
  Prefix: string(),
  Suffix: string(),
  Contains: string(),
  Regex: string(),
  Invert: boolean(),
  IgnoreCase: boolean(),
});
export type IntentionHeaderMatch = Infer<typeof httpHeaderMatch>;

const httpPermission = object({
  PathExact: string(),
  PathPrefix: string(),
  PathRegex: string(),
  Header: list(httpHeaderMatch),
  Methods: list(string()),
});
export type IntentionHttpPermission = Infer<typeof httpPermission>;

/** Any one of the providers must have verified the request's token, with all the claims it lists. */
export const intentionJwtRequirement = object({
  Providers: list(object({ Name: string(), VerifyClaims: list(object({ Path: list(string()), Value: string() })) })),
});
export type IntentionJwtRequirement = Infer<typeof intentionJwtRequirement>;

/** One L7 permission. Permissions are tried in order, and the first match decides. */
export const intentionPermission = object({
  Action: always(string()),
  HTTP: optional(httpPermission),
  JWT: tag({ isToggle: true }, optional(intentionJwtRequirement)),
});
export type IntentionPermission = Infer<typeof intentionPermission>;

/** One source of a `service-intentions` entry. It has either an Action or Permissions. */
export const sourceIntention = object({
  Name: string(),
  Peer: string(),
  SamenessGroup: string(),
  Namespace: string(),
  Partition: string(),
  Action: string(),
  Audit: optional(boolean()),
  Permissions: list(intentionPermission),
  Precedence: integer(),
  Type: string(),
  Description: string(),
  LegacyID: string(),
  LegacyMeta: record(string()),
  /** RFC 3339, or absent. */
  LegacyCreateTime: optional(string()),
  LegacyUpdateTime: optional(string()),
});
export type SourceIntention = Infer<typeof sourceIntention>;

/**
 * An intention as the `/v1/connect/intentions` endpoints show it: one source and one destination, derived from a
 * `service-intentions` entry.
 */
export const intention = object({
  CreatedAt: string(),
  UpdatedAt: string(),
  /** UUID, only for intentions made through the deprecated id endpoints. */
  ID: string(),
  Description: string(),
  SourceNS: always(string()),
  SourceName: always(string()),
  DestinationNS: always(string()),
  DestinationName: always(string()),
  SourcePeer: optional(string()),
  SourceType: always(string()),
  /** Absent when Permissions decide. */
  Action: optional(oneOf('allow', 'deny')),
  /** The denial is reported and not enforced. */
  Audit: optional(boolean()),
  Permissions: optional(list(intentionPermission)),
  /** The JWT that every request must carry in addition to Action or Permissions. */
  JWT: tag({ json: 'never' }, optional(intentionJwtRequirement)),
  Meta: record(string()),
  /** 9 exact to exact, 8 any to exact, 6 exact to any, 5 any to any. */
  Precedence: always(integer()),
  Hash: optional(string()),
  ...raftIndex,
});
export type Intention = Readonly<Omit<Infer<typeof intention>, 'Permissions'>> & { readonly Permissions?: readonly IntentionPermission[] };

/** The config entry that has put all calls to a destination into audit mode: its `service-intentions` entry, or the `mesh` entry. */
export type AuditScope = 'destination' | 'mesh';

/** An intention in an answer of `Intention.Match`. Only the default rule, which `withDefault` adds, has an `AuditScope`. */
export type MatchedIntention = Intention & { readonly AuditScope?: AuditScope };

/** Body of POST/PUT /v1/connect/intentions[/:id] and PUT /v1/connect/intentions/exact. */
export const intentionRequest = object({
  ID: string(),
  Description: string(),
  SourceNS: string(),
  SourceName: string(),
  SourcePartition: string(),
  SourcePeer: string(),
  DestinationNS: string(),
  DestinationName: string(),
  DestinationPartition: string(),
  SourceType: string(),
  Action: string(),
  Audit: optional(boolean()),
  Permissions: list(intentionPermission),
  Meta: record(string()),
  Precedence: integer(),
});
export type IntentionRequest = Infer<typeof intentionRequest>;
