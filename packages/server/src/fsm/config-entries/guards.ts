import { isReadableConfigEntry } from '@lictor/mesh/internal';
import { type ConfigEntry, configEntry, schema } from '@lictor/protocol/internal';

const hasCommonFields = schema.guard(configEntry);

/**
 * Whether an entry of a log or a snapshot has a known kind and fields of the right types. Rules about their content may change between
 * versions, and entries that an earlier version stored must stay readable.
 */
export function isConfigEntry(value: unknown): value is ConfigEntry {
  return hasCommonFields(value) && isReadableConfigEntry(value) && !hasNullItem(value);
}

/** Decoding takes `null` in a list for an empty item, but a row is stored as it is. Deeper lists may be free-form, and are not checked. */
function hasNullItem(entry: ConfigEntry): boolean {
  return Object.values(entry).some((field) => Array.isArray(field) && field.includes(null));
}
