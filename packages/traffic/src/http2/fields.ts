import type { HeaderList } from '../http/headers.ts';
import { fitsInField, splitCookies } from './field-size.ts';
import { FIELD_OVERHEAD_BYTES, MAX_BLOCK_BYTES } from './session.ts';

/** The headers that are never sent in HTTP/2. RFC 9113, section 8.2.2 forbids the hop-by-hop ones, and `:authority` replaces `host`. */
const DROPPED = new Set(['connection', 'host', 'http2-settings', 'keep-alive', 'proxy-connection', 'transfer-encoding', 'upgrade']);
const NAME = /^[-!#$%&'*+.^_`|~0-9a-z]+$/;
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/;

/** Turns a received block into a header list. Cookies are joined, as HTTP/1 needs them (RFC 9113, section 8.2.3). */
export function decodeFields(fields: readonly string[]): HeaderList {
  const headers: HeaderList = [];
  let cookieAt = -1;
  for (let at = 0; at < fields.length; at += 2) {
    const name = fields[at] ?? '';
    const value = fields[at + 1] ?? '';
    if (name.startsWith(':') || name === 'host') continue;
    if (name !== 'cookie') headers.push(name, value);
    else if (cookieAt < 0) cookieAt = headers.push(name, value) - 1;
    else headers[cookieAt] += `; ${value}`;
  }
  return headers;
}

/**
 * Returns the header block to send, or undefined when it is malformed or too large. Values are checked here because Node checks none, and
 * treats a NUL in a value as a separator.
 */
export function encodeFields(pseudoHeaders: HeaderList, headers: HeaderList): HeaderList | undefined {
  if (!pseudoHeaders.every((text) => VALUE.test(text))) return undefined;
  const fields = pseudoHeaders.slice();
  for (let at = 0; at < headers.length; at += 2) {
    const name = headers[at] ?? '';
    const value = headers[at + 1] ?? '';
    if (DROPPED.has(name) || (name === 'te' && value !== 'trailers')) continue;
    if (!NAME.test(name) || !VALUE.test(value)) return undefined;
    if (name === 'cookie') for (const cookies of splitCookies(value)) fields.push(name, trimBlanks(cookies));
    else fields.push(name, trimBlanks(value));
  }
  const bytes = sizeOf(fields);
  const isTooLarge = bytes + (fields.length / 2) * FIELD_OVERHEAD_BYTES > MAX_BLOCK_BYTES || !fields.every(fitsInField);
  return isTooLarge ? undefined : fields;
}

/** Like `encodeFields`, but as an object, which is the only form in which Node takes trailers. */
export function encodeTrailers(trailers: HeaderList): Record<string, string[]> | undefined {
  const fields = encodeFields([], trailers);
  if (fields === undefined) return undefined;
  const grouped = Object.create(null) as Record<string, string[]>;
  for (let at = 0; at < fields.length; at += 2) (grouped[fields[at] ?? ''] ??= []).push(fields[at + 1] ?? '');
  return grouped;
}

/** The bytes of all names and values, which is how Envoy measures headers. */
export function sizeOf(fields: readonly string[]): number {
  let bytes = 0;
  for (const text of fields) bytes += text.length;
  return bytes;
}

/** Whether a response has no body, whatever its frames say. */
export function forbidsBody(method: string, status: number): boolean {
  return method === 'HEAD' || status === 204 || status === 304;
}

/** Receivers refuse a value with blanks around it. `trim` would also remove the byte 0xA0, in which UTF-8 text can end. */
function trimBlanks(value: string): string {
  let start = 0;
  let end = value.length;
  while (start < end && value.charCodeAt(start) <= 0x20) start++;
  while (end > start && value.charCodeAt(end - 1) <= 0x20) end--;
  return value.slice(start, end);
}
