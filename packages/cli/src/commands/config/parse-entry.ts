import { isObject } from '@lictor/base';
import { encodeConfigEntry, parseWrittenConfigEntry } from '@lictor/mesh/internal';
import { foldKey, parseInput } from '@lictor/protocol/internal';
import type { ConfigEntryInput } from '@lictor/sdk';
import type { TextInput } from '../../framework/data-source.ts';

export interface WrittenEntry {
  readonly kind: string;
  readonly name: string;
  /** The text's fields with the API's names and types. */
  readonly input: ConfigEntryInput;
}

/** Parses a config entry in HCL or JSON, and checks it by the rules of its kind. @throws InputError */
export function parseEntryText({ text, name: file }: TextInput): WrittenEntry {
  const document = parseInput(text, file, 'hcl');
  const entry = parseWrittenConfigEntry(document.plain, document);
  // Only the fields that the user has written are sent, because older servers refuse fields that they do not know.
  const { Kind: kind, Name: name } = entry;
  const written = onlyWritten(encodeConfigEntry(entry), { ...document.plain, Kind: kind, Name: name }) as Record<string, unknown>;
  return { kind, name, input: { ...written, Kind: kind } };
}

/** Returns a warning for an entry that lets unencrypted connections in, as Consul does, or that lets denied calls pass. */
export function permissiveWarning(entry: ConfigEntryInput): string | undefined {
  if ((entry.Kind === 'service-defaults' || entry.Kind === 'proxy-defaults') && entry.MutualTLSMode === 'permissive') {
    return `MutualTLSMode=permissive lets connections in that are neither encrypted nor authenticated (${entry.Kind}). Go back to strict as soon as every client is in the mesh.`;
  }
  if (entry.Kind === 'mesh' && entry.AllowEnablingPermissiveMutualTLS === true) {
    return 'AllowEnablingPermissiveMutualTLS=true lets services take connections that are neither encrypted nor authenticated. Turn it off once every service is in the mesh.';
  }
  if (entry.Audit === true || entry.AuditIntentions === true) {
    return `Audit mode lets calls pass that intentions deny (${entry.Kind}). Turn it off once every caller has its intention.`;
  }
  return undefined;
}

/**
 * Keeps only the members of `value` that `written` also has. The shapes may differ: in HCL one block can mean a list with one item, and
 * several blocks can form one map.
 */
function onlyWritten(value: unknown, written: unknown): unknown {
  if (Array.isArray(value)) {
    const items: readonly unknown[] = Array.isArray(written) ? written : [written];
    return value.length === items.length ? pairItems(value, items).map(([item, own]) => onlyWritten(item, own)) : value;
  }
  if (!isObject(value) || typeof written !== 'object' || written === null) return value;
  const members: object = Array.isArray(written) ? Object.assign({}, ...(written as object[])) : written;
  // The exact name takes precedence, because a map may have keys that differ only in case or underscores.
  const exact = new Map<string, unknown>(Object.entries(members));
  const byName = new Map([...exact].map(([name, member]) => [foldKey(name), member]));
  const kept = Object.entries(value).filter(([name]) => byName.has(foldKey(name)));
  return Object.fromEntries(kept.map(([name, member]) => [name, onlyWritten(member, exact.get(name) ?? byName.get(foldKey(name)))]));
}

/**
 * Pairs each item with its written form by name, because parsing sorts the sources of intentions by precedence. An item without a match gets
 * undefined, and so keeps all its fields.
 */
function pairItems(values: readonly unknown[], written: readonly unknown[]): (readonly [unknown, unknown])[] {
  const byName = Map.groupBy(written, nameOf);
  return values.map((value) => [value, byName.get(nameOf(value))?.shift()]);
}

function nameOf(item: unknown): string {
  const name = isObject(item) ? Object.entries(item).find(([key]) => foldKey(key) === 'name')?.[1] : undefined;
  return typeof name === 'string' || typeof name === 'number' ? String(name) : '';
}
