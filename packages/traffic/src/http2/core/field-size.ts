import { MAX_HEADER_BYTES } from '../../http/headers.ts';
import { huffmanLength } from './huffman.ts';

export const MAX_FIELDS = 1024;
/** What RFC 9113, section 6.5.2 adds to the size of a header block for each field. */
export const FIELD_OVERHEAD_BYTES = 32;
/** The size of a header block as that section counts it. It leaves room for the headers that layers add to the largest request. */
export const MAX_BLOCK_BYTES = MAX_HEADER_BYTES + MAX_FIELDS * FIELD_OVERHEAD_BYTES;
/** nghttp2, and so Node and many servers, end the whole connection when one name or value is longer than this after HPACK's coding. */
export const MAX_CODED_BYTES = 64 * 1024;

/** The bytes of all names and values, which is how Envoy measures headers. */
export function sizeOf(fields: readonly string[]): number {
  let bytes = 0;
  for (const text of fields) bytes += text.length;
  return bytes;
}

/** Whether a name or value can be sent without the risk of ending the other streams of its connection. */
export function fitsInField(text: string): boolean {
  return text.length <= MAX_CODED_BYTES || huffmanLength(text) <= MAX_CODED_BYTES;
}

/** Divides cookies that are too long for one field into several, which the receiver joins again (RFC 9113, section 8.2.3). */
export function splitCookies(cookies: string): string[] {
  const cut = cookies.length > MAX_CODED_BYTES ? cookies.lastIndexOf('; ', MAX_CODED_BYTES) : -1;
  return cut <= 0 ? [cookies] : [cookies.slice(0, cut), ...splitCookies(cookies.slice(cut + 2))];
}
