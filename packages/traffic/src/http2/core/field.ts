import { HEADER_NAME, HEADER_VALUE, trimBlanks } from '../../http/headers.ts';
import { FIELD_OVERHEAD_BYTES } from './field-size.ts';

/** RFC 9113, section 8.2.2 forbids these headers, which describe a connection of HTTP/1. */
export const CONNECTION_HEADERS: ReadonlySet<string> = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'transfer-encoding',
  'upgrade',
]);

const AUTHORITY = /^[\w.~%!$&'()*+,;=:@[\]-]+$/;
/** The fields that the codec reads itself, with the form of their values. None of them may be repeated. */
const FORMS = new Map([
  [':method', /^[\w!#$%&'*+.^`|~-]+$/],
  [':scheme', /^[a-z][a-z0-9+.-]*$/i],
  [':authority', AUTHORITY],
  [':path', /^[!-~\x80-\xff]+$/],
  [':status', /^[1-9]\d\d$/],
  ['host', AUTHORITY],
  ['content-length', /^0*\d{1,15}$/],
]);

/** A received field. It is checked once, however often HPACK's table repeats it. */
export interface Field {
  readonly name: string;
  readonly value: string;
  /** The size as HPACK counts it, with any blanks that were removed from the value. */
  readonly size: number;
  /**
   * - `plain`: the field is passed on
   * - `read`: the codec reads the field, whose value has the right form
   * - `dropped`: the field has bytes that HTTP does not allow. The message is passed on without it
   * - `malformed`: the message is refused (RFC 9113, section 8.1.1)
   */
  readonly kind: 'plain' | 'read' | 'dropped' | 'malformed';
}

export function createField(name: string, received: string): Field {
  const value = name.startsWith(':') ? received : trimBlanks(received);
  return { name, value, size: name.length + received.length + FIELD_OVERHEAD_BYTES, kind: kindOf(name, value) };
}

function kindOf(name: string, value: string): Field['kind'] {
  const form = FORMS.get(name);
  if (form?.test(value) === true) return 'read';
  if (form !== undefined) return name === 'host' ? 'dropped' : 'malformed';
  if (!HEADER_NAME.test(name)) return /^:|[A-Z]/.test(name) ? 'malformed' : 'dropped';
  if (CONNECTION_HEADERS.has(name) || (name === 'te' && value.toLowerCase() !== 'trailers')) return 'malformed';
  return HEADER_VALUE.test(value) ? 'plain' : 'dropped';
}
