import { foldName } from '@lictor/protocol/internal';
import { KEY_SEPARATOR } from '../types.ts';

/** Folds service names for secondary indexes: lookups ignore case, and rows keep the spelling. */
export { foldName };

/**
 * The primary key for a name; it ignores case. No version may change this function: a server that replays the log must reach the rows of a
 * server that restored an older snapshot. JavaScript lower-cases `İ` and a final `Σ` differently from `foldName`, so one service may have
 * two rows; indexes over `foldName` find both.
 */
export function rowKey(name: string): string {
  return name.toLowerCase();
}

/** The canonical form of an IPv6 address; any other text in lower case. */
export function foldAddress(address: string): string {
  const canonical = address.includes(':') ? URL.parse(`http://[${address}]`)?.hostname : undefined;
  return canonical ?? address.toLowerCase();
}

/** The primary key for a pair of names. */
export function compositeKey(first: string, second: string): string {
  return rowKey(first) + KEY_SEPARATOR + rowKey(second);
}

/** The prefix of all composite keys whose first name is `part`. */
export function keyPrefix(part: string): string {
  return rowKey(part) + KEY_SEPARATOR;
}
