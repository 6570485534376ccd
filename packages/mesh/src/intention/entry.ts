import { createHash } from 'node:crypto';
import {
  type ConfigEntry,
  decode,
  DEFAULT_NAMESPACE,
  foldName,
  type Intention,
  intention,
  rejected,
  schema,
} from '@lictor/protocol/internal';
import { contentHash } from '../content-hash.ts';
import { type IntentionSourceFields, type ServiceIntentions, serviceIntentionsSchema } from './entry-schema.ts';
import { type IntentionWriteMode, normaliseSources, validateIntentionsEntry } from './validate-entry.ts';

/**
 * Converts an intention to Consul's JSON, with its order of fields and without empty ones. Only intentions created through the deprecated API
 * by id have an ID and times.
 */
export const encodeIntention = schema.encoder(intention) as (value: Intention) => Readonly<Record<string, unknown>>;

/** Decodes a `service-intentions` entry for editing. The result is a copy that the caller can change. */
export function decodeIntentionsEntry(entry: ConfigEntry): ServiceIntentions {
  return decode(serviceIntentionsSchema, entry);
}

/** Creates an entry without sources, for the first intention of a destination. */
export function createIntentionsEntry(destination: string): ServiceIntentions {
  return decode(serviceIntentionsSchema, { Kind: 'service-intentions', Name: destination });
}

const encodeIntentions = schema.encoder(serviceIntentionsSchema);

/**
 * Normalises and validates an edited entry and converts it to its stored form, with indexes 0. A `config-entry` write removes the legacy
 * ids of all sources, as in Consul. Sources whose names differ only by case are allowed, because earlier versions stored such entries,
 * which must stay editable.
 * @throws LictorError `rejected`
 */
export function encodeIntentionsEntry(entry: ServiceIntentions, mode: IntentionWriteMode): ConfigEntry {
  normaliseSources(entry, mode);
  validateIntentionsEntry(entry, mode);
  const fields = { ...(encodeIntentions(entry) as Record<string, unknown>) };
  for (const field of ['Hash', 'CreateIndex', 'ModifyIndex']) delete fields[field];
  const content = { ...fields, Kind: 'service-intentions' as const, Name: entry.Name };
  return { ...content, Hash: contentHash(content), CreateIndex: 0, ModifyIndex: 0 };
}

/**
 * Checks that the entry was created through the API by id, which can edit only such entries.
 * @throws LictorError `rejected` when a source or the entry belongs to the newer API
 */
export function checkLegacyEditAllowed(entry: ServiceIntentions): void {
  if (entry.Sources.every((source) => source.LegacyID !== '')) return;
  const name = JSON.stringify(entry.Name);
  throw rejected(
    `cannot use legacy intention API to edit intentions with a destination of ${name} after editing them via a service-intentions config entry`,
  );
}

/** Replaces the source with the same name and peer, or appends it, in place. @param keyOf names with equal keys are one service */
export function upsertSource(entry: ServiceIntentions, source: IntentionSourceFields, keyOf: (name: string) => string = foldName): void {
  const isSame = sourceTest(source.Name, source.Peer, keyOf);
  const index = entry.Sources.findIndex(isSame);
  const others = entry.Sources.filter((candidate) => !isSame(candidate));
  entry.Sources = others.toSpliced(index === -1 ? others.length : index, 0, source);
}

/** Removes a source in place. Returns false when there is no such source. */
export function deleteSource(entry: ServiceIntentions, name: string, peer = '', keyOf: (name: string) => string = foldName): boolean {
  const isSame = sourceTest(name, peer, keyOf);
  const kept = entry.Sources.filter((source) => !isSame(source));
  const found = kept.length < entry.Sources.length;
  entry.Sources = kept;
  return found;
}

function sourceTest(name: string, peer: string, keyOf: (name: string) => string): (source: IntentionSourceFields) => boolean {
  const [nameKey, peerKey] = [keyOf(name), keyOf(peer)];
  return (source) => keyOf(source.Name) === nameKey && keyOf(source.Peer) === peerKey;
}

/** Replaces the source with that legacy id in place and keeps its creation time. Returns false when there is none. */
export function updateSourceById(entry: ServiceIntentions, id: string, source: IntentionSourceFields): boolean {
  const index = entry.Sources.findIndex((candidate) => candidate.LegacyID === id);
  const previous = entry.Sources[index];
  if (previous === undefined) return false;
  const created = previous.LegacyCreateTime;
  entry.Sources[index] = created === undefined ? source : { ...source, LegacyCreateTime: created };
  return true;
}

export function deleteSourceById(entry: ServiceIntentions, id: string): boolean {
  const kept = entry.Sources.filter((source) => source.LegacyID !== id);
  const found = kept.length < entry.Sources.length;
  entry.Sources = kept;
  return found;
}

/** The intentions of an entry, one per source. */
export function intentionsOfEntry(entry: ConfigEntry): Intention[] {
  const sources = Array.isArray(entry.Sources) ? (entry.Sources as readonly Partial<IntentionSourceFields>[]) : [];
  return sources.map((source) => toIntention(entry, source));
}

function toIntention(entry: ConfigEntry, source: Partial<IntentionSourceFields>): Intention {
  const id = source.LegacyID ?? '';
  const intention: Intention = {
    ID: id,
    Description: source.Description ?? '',
    SourceNS: DEFAULT_NAMESPACE,
    SourceName: source.Name ?? '',
    ...(source.Peer && { SourcePeer: source.Peer }),
    DestinationNS: DEFAULT_NAMESPACE,
    DestinationName: entry.Name,
    SourceType: source.Type ?? 'consul',
    ...((source.Action === 'allow' || source.Action === 'deny') && { Action: source.Action }),
    ...(source.Audit === true && { Audit: true }),
    ...(source.Permissions !== undefined && source.Permissions.length > 0 && { Permissions: source.Permissions }),
    ...(entry.JWT !== undefined && { JWT: entry.JWT as NonNullable<Intention['JWT']> }),
    Meta: (id === '' ? entry.Meta : source.LegacyMeta) ?? {},
    Precedence: source.Precedence ?? 0,
    CreatedAt: source.LegacyCreateTime ?? '',
    UpdatedAt: source.LegacyUpdateTime ?? '',
    CreateIndex: entry.CreateIndex,
    ModifyIndex: entry.ModifyIndex,
  };
  return id === '' ? intention : { ...intention, Hash: legacyHash(intention) };
}

/** The hash of an intention with a legacy id. Clients must not interpret it. */
function legacyHash(intention: Intention): string {
  const meta = Object.entries(intention.Meta).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const fields = [
    intention.ID,
    intention.Description,
    intention.SourceName,
    intention.DestinationName,
    intention.SourceType,
    intention.Action ?? '',
    String(intention.Precedence),
    ...meta.flat(),
    ...(intention.Audit ? ['audit'] : []),
  ];
  return createHash('sha256').update(JSON.stringify(fields)).digest('base64');
}
