/** nghttp2, and so Node and many servers, end the whole connection when one name or value is longer than this after HPACK's coding. */
const MAX_CODED_BYTES = 64 * 1024;

/** The lengths of HPACK's Huffman codes in bits (RFC 7541, appendix B). Bytes that are not listed count as the longest code. */
const CHARACTERS_BY_BITS: readonly (readonly [number, string])[] = [
  [5, '012aceiost'],
  [6, ' %-./3456789=A_bdfghlmnpru'],
  [7, ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz'],
  [8, '&*,;XZ'],
  [10, '!"()?'],
  [11, "'+|"],
  [12, '#>'],
  [13, '$@[]~'],
  [14, '^}'],
  [15, '<`{'],
];
const BITS = new Uint8Array(256).fill(30);
for (const [bits, characters] of CHARACTERS_BY_BITS) for (const byte of Buffer.from(characters)) BITS[byte] = bits;

/** Whether a name or value can be sent without the risk of ending the other streams of its connection. */
export function fitsInField(text: string): boolean {
  if (text.length <= MAX_CODED_BYTES) return true;
  let bits = 0;
  for (let at = 0; at < text.length; at++) bits += BITS[text.charCodeAt(at)] ?? 0;
  return bits <= 8 * MAX_CODED_BYTES;
}

/** Divides cookies that are too long for one field into several, which the receiver joins again (RFC 9113, section 8.2.3). */
export function splitCookies(cookies: string): string[] {
  const cut = cookies.length > MAX_CODED_BYTES ? cookies.lastIndexOf('; ', MAX_CODED_BYTES) : -1;
  return cut <= 0 ? [cookies] : [cookies.slice(0, cut), ...splitCookies(cookies.slice(cut + 2))];
}
