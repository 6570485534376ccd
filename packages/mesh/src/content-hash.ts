import { createHash } from 'node:crypto';
import { isObject } from '@lictor/base';

/** A hash of a value that does not depend on the order of keys. It is a safe integer, so JSON represents it exactly. */
export function contentHash(value: unknown): number {
  const digest = createHash('sha256').update(stableStringify(value)).digest();
  return Number(digest.readBigUInt64BE(0) >> 11n);
}

/** Serialises to JSON with sorted keys. */
function stableStringify(value: unknown): string {
  return JSON.stringify(value, (_key, member: unknown) => {
    if (!isObject(member)) return member;
    const sorted = Object.create(null) as Record<string, unknown>;
    for (const key of Object.keys(member).toSorted()) sorted[key] = (member as Record<string, unknown>)[key];
    return sorted;
  });
}
