import {
  checkLegacyEditAllowed,
  createIntentionsEntry,
  decodeIntentionsEntry,
  deleteSource,
  deleteSourceById,
  encodeIntentionsEntry,
  exactSource,
  type IntentionWriteMode,
  legacySource,
  type ServiceIntentions,
  updateSourceById,
  upsertSource,
} from '@lictor/mesh/internal';
import { type ConfigEntry, type IntentionRequest, rejected } from '@lictor/protocol/internal';
import { configEntriesTable } from '../../state/tables/config-entries.ts';
import { foldName } from '../../state/tables/keys.ts';
import type { StateReader } from '../../state/types.ts';
import { hasFeature } from '../features.ts';
import { type NameKey, nameKeyOf, type NameRule } from './name-rule.ts';
import { readConfigEntry } from './write.ts';

/**
 * A change of one intention. The log carries the change instead of the resulting entry, so that concurrent changes of one destination do
 * not overwrite each other.
 */
export type IntentionEdit = IntentionChange & NameRule;

export type IntentionChange =
  | { readonly operation: 'create'; readonly id: string; readonly intention: IntentionRequest }
  | { readonly operation: 'update'; readonly id: string; readonly intention: IntentionRequest }
  | { readonly operation: 'delete'; readonly id: string }
  | { readonly operation: 'upsert'; readonly intention: IntentionRequest }
  | { readonly operation: 'delete-exact'; readonly source: string; readonly peer: string; readonly destination: string };

/** The destination's entry before and after an edit. `next` is undefined when the last source was removed, which removes an entry that is not in audit mode. */
export interface EditOutcome {
  readonly destination: string;
  readonly previous: ConfigEntry | undefined;
  readonly next: ConfigEntry | undefined;
}

/**
 * Computes the result of an edit, or undefined when there is nothing to change. It runs before the edit is proposed, to reject it early,
 * and again when it is applied.
 * @throws LictorError `rejected`, with Consul's message
 */
export function editIntentions(reader: StateReader, edit: IntentionEdit, timeMs: number): EditOutcome | undefined {
  const keyOf = nameKeyOf(edit);
  switch (edit.operation) {
    case 'create':
      return createLegacy(reader, edit.id, withoutUnsupportedAudit(reader, edit.intention), timeMs, keyOf);
    case 'update':
      return updateLegacy(reader, edit.id, withoutUnsupportedAudit(reader, edit.intention), timeMs, keyOf);
    case 'delete':
      return deleteLegacy(reader, edit.id);
    case 'upsert':
      return upsertExact(reader, withoutUnsupportedAudit(reader, edit.intention), keyOf);
    case 'delete-exact':
      return deleteExact(reader, edit, keyOf);
    default:
      throw rejected(`Invalid Intention operation: ${String((edit satisfies never as { operation: unknown }).operation)}`);
  }
}

export function findIntentionsEntryById(reader: StateReader, id: string): ConfigEntry | undefined {
  for (const entry of reader.find(configEntriesTable, 'intention-id', foldName(id))) return entry;
  return undefined;
}

/**
 * Clears `Audit` until the cluster has that feature. A leader of an earlier version proposes the field without acting on it, so all servers
 * must ignore it.
 */
function withoutUnsupportedAudit(reader: StateReader, intention: IntentionRequest): IntentionRequest {
  return intention.Audit && !hasFeature(reader, 'audit-mode') ? { ...intention, Audit: false } : intention;
}

function createLegacy(reader: StateReader, id: string, intention: IntentionRequest, timeMs: number, keyOf: NameKey): EditOutcome {
  const source = legacySource(intention, { id, now: toRfc3339(timeMs) });
  const previous = intentionsEntry(reader, intention.DestinationName, keyOf);
  const edited = previous === undefined ? createIntentionsEntry(intention.DestinationName) : decodeIntentionsEntry(previous);
  if (previous !== undefined) checkLegacyEditAllowed(edited);
  edited.Sources.push(source);
  const outcome = finish(previous, edited, 'legacy');
  refuseRepeated(edited, id, keyOf);
  return outcome;
}

/** Rejects an entry in which another source has the same name as the source with that id. @throws LictorError `rejected` */
function refuseRepeated({ Sources: sources }: ServiceIntentions, id: string, keyOf: NameKey): void {
  const position = sources.findIndex((source) => source.LegacyID === id);
  const name = sources[position]?.Name ?? '';
  if (!sources.some((source) => source.LegacyID !== id && keyOf(source.Name) === keyOf(name))) return;
  throw rejected(`Sources[${position}] defines ${JSON.stringify(name)} more than once`);
}

function updateLegacy(reader: StateReader, id: string, intention: IntentionRequest, timeMs: number, keyOf: NameKey): EditOutcome {
  const previous = findIntentionsEntryById(reader, id);
  const missing = `Cannot modify non-existent intention: '${id}'`;
  if (previous === undefined) throw rejected(missing);
  if (keyOf(intention.DestinationName) !== keyOf(previous.Name)) {
    throw rejected('Cannot modify Destination partition/namespace/name for an intention once it exists.');
  }
  const source = legacySource(intention, { id, now: toRfc3339(timeMs) });
  const edited = decodeIntentionsEntry(previous);
  checkLegacyEditAllowed(edited);
  const former = edited.Sources.find((candidate) => candidate.LegacyID === id);
  if (former === undefined || !updateSourceById(edited, id, source)) throw rejected(missing);
  const outcome = finish(previous, edited, 'legacy');
  // An earlier version may have stored a name twice; such a source can still be updated as long as it keeps its name.
  if (keyOf(former.Name) !== keyOf(source.Name)) refuseRepeated(edited, id, keyOf);
  return outcome;
}

function deleteLegacy(reader: StateReader, id: string): EditOutcome {
  const previous = findIntentionsEntryById(reader, id);
  const missing = `Cannot delete non-existent intention: '${id}'`;
  if (previous === undefined) throw rejected(missing);
  const edited = decodeIntentionsEntry(previous);
  checkLegacyEditAllowed(edited);
  if (!deleteSourceById(edited, id)) throw rejected(missing);
  return finish(previous, edited, 'legacy');
}

function upsertExact(reader: StateReader, intention: IntentionRequest, keyOf: NameKey): EditOutcome {
  const previous = intentionsEntry(reader, intention.DestinationName, keyOf);
  const source = exactSource(intention, previous === undefined ? undefined : (previous.Meta ?? {}));
  const edited = previous === undefined ? createIntentionsEntry(intention.DestinationName) : decodeIntentionsEntry(previous);
  upsertSource(edited, source, keyOf);
  return finish(previous, edited, 'config-entry');
}

function deleteExact(
  reader: StateReader,
  { source, peer, destination }: Extract<IntentionChange, { readonly operation: 'delete-exact' }>,
  keyOf: NameKey,
): EditOutcome | undefined {
  const previous = intentionsEntry(reader, destination, keyOf);
  if (previous === undefined) return undefined;
  const edited = decodeIntentionsEntry(previous);
  if (!deleteSource(edited, source, peer, keyOf)) return undefined;
  return finish(previous, edited, 'config-entry');
}

function finish(previous: ConfigEntry | undefined, edited: ServiceIntentions, mode: IntentionWriteMode): EditOutcome {
  const isEmpty = edited.Sources.length === 0;
  // The entry's JWT requirement is removed with its last source, even when audit mode keeps the entry.
  if (isEmpty) delete edited.JWT;
  return { destination: edited.Name, previous, next: isEmpty && !edited.Audit ? undefined : encodeIntentionsEntry(edited, mode) };
}

function intentionsEntry(reader: StateReader, destination: string, keyOf: NameKey): ConfigEntry | undefined {
  return readConfigEntry(reader, 'service-intentions', destination, keyOf);
}

function toRfc3339(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
