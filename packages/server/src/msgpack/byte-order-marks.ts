import { hasAt } from '@lictor/base';
import { readHead } from './walk.ts';

const MARK = Buffer.from('\ufeff');
/** msgpackr decodes longer strings with a `TextDecoder`, which drops one leading byte order mark. */
const MAX_EXACT_BYTES = 64;
/** A larger encoding is mostly long values, which are faster to skip than to search. */
const MAX_SEARCHED_BYTES = 64 * 1024;
const TEXT_32 = 0xdb;

/**
 * Adds the byte order mark that msgpackr will drop to each string that begins with one. Otherwise a key would change between its ACL check and
 * the log, and again in each snapshot. The decoder cannot be corrected instead, because all releases must read the same log alike.
 */
export function preserveByteOrderMarks(packed: Buffer): Buffer {
  if (packed.length <= MAX_SEARCHED_BYTES && !packed.includes(MARK)) return packed;
  const pieces: Uint8Array[] = [];
  let copiedTo = 0;
  for (let at = 0, head = readHead(packed, 0); head !== undefined; at = head.end, head = readHead(packed, at)) {
    const length = head.end - head.start;
    if (head.kind !== 'string' || length <= MAX_EXACT_BYTES || !hasAt(packed, head.start, MARK)) continue;
    const longerHead = Buffer.of(TEXT_32, 0, 0, 0, 0);
    longerHead.writeUInt32BE(MARK.length + length, 1);
    pieces.push(packed.subarray(copiedTo, at), longerHead, MARK);
    copiedTo = head.start;
  }
  return pieces.length === 0 ? packed : Buffer.concat([...pieces, packed.subarray(copiedTo)]);
}
