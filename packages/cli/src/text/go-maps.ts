import { isObject } from '@lictor/base';

/** The fields of API objects that are maps in Go. Go sorts the keys of maps in JSON. */
const MAP_FIELDS: ReadonlySet<string> = new Set([
  'Config',
  'Header',
  'Labels',
  'LegacyMeta',
  'Meta',
  'NodeMeta',
  'ServiceMeta',
  'State',
  'TaggedAddresses',
]);

/** Returns a copy with the keys of its maps sorted, as Go prints them. `isMap` means that the value itself is a map. */
export function sortMaps(value: unknown, isMap = false): unknown {
  if (Array.isArray(value)) return value.map((item) => sortMaps(item));
  if (!isObject(value)) return value;
  const keys = isMap ? Object.keys(value).sort() : Object.keys(value);
  return Object.fromEntries(keys.map((key) => [key, sortMaps(value[key], MAP_FIELDS.has(key))]));
}

/** Formats a map as `key=value` pairs in the order of their keys. */
export function formatPairs(map: Readonly<Record<string, string>> | null, separator: string): string {
  const keys = Object.keys(map ?? {}).sort();
  return keys.map((key) => `${key}=${map?.[key]}`).join(separator);
}
