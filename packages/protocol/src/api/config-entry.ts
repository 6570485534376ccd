import { type Immutable, type Infer, integer, object, oneOf, optional, record, string } from '../schema/index.ts';
import { raftIndex } from './common.ts';

export const CONFIG_ENTRY_KINDS = [
  'service-defaults',
  'proxy-defaults',
  'service-router',
  'service-splitter',
  'service-resolver',
  'service-intentions',
  'mesh',
  'ingress-gateway',
  'terminating-gateway',
  'exported-services',
  'api-gateway',
  'bound-api-gateway',
  'http-route',
  'tcp-route',
  'inline-certificate',
  'file-system-certificate',
  'jwt-provider',
] as const;
export type ConfigEntryKind = (typeof CONFIG_ENTRY_KINDS)[number];

/**
 * A piece of central configuration, one per (Kind, Name). `@lictor/mesh` normalises and validates it before it is proposed. Kind-specific
 * fields stand beside the common ones, in CamelCase, as in the API.
 */
export const configEntry = object({
  Kind: oneOf(...CONFIG_ENTRY_KINDS),
  Name: string(),
  Meta: optional(record(string())),
  /** A hash of the content (uint64 in JSON). It is used to skip writes that change nothing. */
  Hash: optional(integer()),
  ...raftIndex,
});
export type ConfigEntry = Immutable<Infer<typeof configEntry>> & { readonly [field: string]: unknown };

/** The effect of a batch on one config entry. */
export interface ConfigEntryChange {
  readonly Action: 'create' | 'update' | 'none';
  readonly Before: ConfigEntry | null;
  /** The normalised entry, without indexes. */
  readonly After: ConfigEntry;
}
