import type { HeaderList } from '@lictor/traffic/internal';

/** Returns the list of values for each header name. */
export function groupHeaders(list: HeaderList): Record<string, string[]> {
  const groups = Object.create(null) as Record<string, string[]>;
  for (let at = 0; at < list.length; at += 2) (groups[list[at] ?? ''] ??= []).push(list[at + 1] ?? '');
  return groups;
}

/** Returns the value for each header name, or a list of values when the header is repeated. */
export function headerRecord(list: HeaderList): Record<string, string | string[]> {
  const record = Object.create(null) as Record<string, string | string[]>;
  for (let at = 0; at < list.length; at += 2) {
    const name = list[at] ?? '';
    const value = list[at + 1] ?? '';
    const former = record[name];
    if (Array.isArray(former)) former.push(value);
    else record[name] = former === undefined ? value : [former, value];
  }
  return record;
}

/** Converts Node's raw headers to the form of the inbound layers: names in lower case, without `host` and pseudo-headers. */
export function ruleHeaders(raw: readonly string[]): HeaderList {
  const headers: HeaderList = [];
  for (let at = 0; at < raw.length; at += 2) {
    const name = raw[at]?.toLowerCase() ?? '';
    if (name !== 'host' && !name.startsWith(':')) headers.push(name, raw[at + 1] ?? '');
  }
  return headers;
}

/** Applies the differences between `before` and `after` to Node's parsed headers. Returns whether there were any. */
export function applyHeaderChanges(parsed: Record<string, unknown>, before: HeaderList, after: HeaderList): boolean {
  let first = 0;
  while (first < before.length && before[first] === after[first] && before[first + 1] === after[first + 1]) first += 2;
  if (first === before.length && first === after.length) return false;
  const [former, present] = [groupHeaders(before), groupHeaders(after)];
  const rest = before.slice(first).concat(after.slice(first));
  for (let at = 0; at < rest.length; at += 2) {
    const name = rest[at] ?? '';
    const separator = name === 'cookie' ? '; ' : ', ';
    const value = present[name]?.join(separator);
    if (value === undefined) Reflect.deleteProperty(parsed, name);
    else if (value !== former[name]?.join(separator)) parsed[name] = value;
  }
  return true;
}
