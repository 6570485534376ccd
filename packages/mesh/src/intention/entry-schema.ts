import { intentionJwtRequirement, intentionPermission, schema } from '@lictor/protocol/internal';
import { boolean, commonFields, integer, kept, list, MAX_ITEMS, object, pointer, record, string, toggle } from '../fields.ts';

/** One source of a `service-intentions` entry. */
export const intentionSourceSchema = object({
  Name: kept(string()),
  Action: string(),
  Audit: schema.optional(boolean()),
  Permissions: list(intentionPermission),
  Precedence: kept(integer()),
  LegacyID: string(),
  Type: kept(string()),
  Description: string(),
  LegacyMeta: record(string()),
  LegacyCreateTime: pointer(string()),
  LegacyUpdateTime: pointer(string()),
  Peer: string(),
  SamenessGroup: string(),
});

/** A `service-intentions` entry, which has all intentions for one destination. */
export const serviceIntentionsSchema = object({
  ...commonFields,
  Audit: schema.optional(boolean()),
  Sources: kept(schema.list(intentionSourceSchema, MAX_ITEMS)),
  JWT: toggle(intentionJwtRequirement),
});
export type ServiceIntentions = schema.Infer<typeof serviceIntentionsSchema>;
export type IntentionSourceFields = ServiceIntentions['Sources'][number];
