import { HEADER_NAME, HEADER_VALUE, type HeaderList, trimBlanks } from '../../http/headers.ts';
import { FIELD_OVERHEAD_BYTES, fitsInField, MAX_BLOCK_BYTES, MAX_CODED_BYTES, sizeOf, splitCookies } from './field-size.ts';
import { CONNECTION_HEADERS } from './field.ts';

/** The headers that are never sent in HTTP/2, where `:authority` replaces `host`. */
const DROPPED = new Set([...CONNECTION_HEADERS, 'host', 'http2-settings']);

/** Appends the headers to the pseudo-headers in `fields`. Returns that list, or undefined when it is malformed or too large to send. */
export function encodeFields(fields: HeaderList, headers: HeaderList): HeaderList | undefined {
  for (let at = 1; at < fields.length; at += 2) if (!HEADER_VALUE.test(fields[at] ?? '')) return undefined;
  for (let at = 0; at < headers.length; at += 2) {
    const name = headers[at] ?? '';
    const value = headers[at + 1] ?? '';
    if (DROPPED.has(name) || (name === 'te' && value !== 'trailers')) continue;
    if (!HEADER_NAME.test(name) || !HEADER_VALUE.test(value)) return undefined;
    if (name === 'cookie') for (const cookies of splitCookies(value)) fields.push(name, trimBlanks(cookies));
    else fields.push(name, trimBlanks(value));
  }
  const bytes = sizeOf(fields);
  if (bytes + (fields.length / 2) * FIELD_OVERHEAD_BYTES > MAX_BLOCK_BYTES) return undefined;
  return bytes <= MAX_CODED_BYTES || fields.every(fitsInField) ? fields : undefined;
}
