import { lazyValue } from '@lictor/base';

/** A request target, parsed once. Routing, authorisation, handlers and logs all use these values, so they cannot disagree. */
export interface RequestTarget {
  /** The decoded path, from which handlers read names and keys. */
  readonly path: string;
  /** The path as sent. */
  readonly escapedPath: string;
  /** The path that routes are matched against: decoded except for `%2F`, which never separates segments. */
  readonly routePath: string;
  readonly rawQuery: string;
}

/** Parses the origin form (`/v1/...`) or the absolute form (`http://host/v1/...`, RFC 9112 section 3.2.2). Undefined for anything else. */
export function parseTarget(url: string): RequestTarget | undefined {
  const origin = url.startsWith('/') ? url : stripAuthority(url);
  if (origin === undefined) return undefined;
  const question = origin.indexOf('?');
  const escapedPath = question < 0 ? origin : origin.slice(0, question);
  const rawQuery = question < 0 ? '' : origin.slice(question + 1);
  const path = percentDecode(escapedPath, false);
  if (path === undefined) return undefined;
  return { path, escapedPath, routePath: path === escapedPath ? path : decodeKeepingSlashes(escapedPath), rawQuery };
}

function stripAuthority(url: string): string | undefined {
  const match = /^https?:\/\/[^/?#]*/i.exec(url);
  if (match === null) return undefined;
  const rest = url.slice(match[0].length);
  if (rest.startsWith('/')) return rest;
  return rest === '' || rest.startsWith('?') ? `/${rest}` : undefined;
}

function decodeKeepingSlashes(escapedPath: string): string {
  return escapedPath
    .split(/%2f/i)
    .map((part) => percentDecode(part, false) ?? part)
    .join('%2F');
}

const unprintablePattern = lazyValue(() => /[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/u);

/** False for characters outside of Go's `unicode.IsPrint`, with which Consul refuses a path. */
export function isPrintablePath(path: string): boolean {
  for (let position = 0; position < path.length; position++) {
    const code = path.charCodeAt(position);
    if (code > 0x7e) return !unprintablePattern().test(path);
    if (code < 0x20) return false;
  }
  return true;
}

const MAX_PARAMETERS = 1_000;
const NO_VALUES: readonly string[] = [];

/** The parameters of a request target, as Go's `url.Values`. */
export class QueryString {
  readonly #values: ReadonlyMap<string, readonly string[]>;

  constructor(values: ReadonlyMap<string, readonly string[]>) {
    this.#values = values;
  }

  /** The parameter's first value, or an empty text. */
  get(name: string): string {
    return this.#values.get(name)?.[0] ?? '';
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  all(name: string): readonly string[] {
    return this.#values.get(name) ?? NO_VALUES;
  }

  /**
   * Encodes the parameters sorted by name, as Go's `Values.Encode()` does. The token is left out, because the text goes into errors and
   * logs.
   */
  encode(): string {
    const parts: string[] = [];
    for (const name of [...this.#values.keys()].sort()) {
      for (const value of this.all(name)) parts.push(name === 'token' ? 'token=<hidden>' : `${escape(name)}=${escape(value)}`);
    }
    return parts.join('&');
  }
}

const EMPTY_QUERY = new QueryString(new Map());

/**
 * Undefined when an escape is malformed, when `;` separates parameters (Go refuses it, because proxies disagree on it), or with too many
 * parameters.
 */
export function parseQueryString(raw: string): QueryString | undefined {
  if (raw === '') return EMPTY_QUERY;
  if (raw.includes(';')) return undefined;
  const values = new Map<string, string[]>();
  const pairs = raw.split('&', MAX_PARAMETERS + 1);
  if (pairs.length > MAX_PARAMETERS) return undefined;
  for (const pair of pairs) {
    if (pair === '') continue;
    const equals = pair.indexOf('=');
    const name = percentDecode(equals < 0 ? pair : pair.slice(0, equals), true);
    const value = equals < 0 ? '' : percentDecode(pair.slice(equals + 1), true);
    if (name === undefined || value === undefined) return undefined;
    const known = values.get(name);
    if (known === undefined) values.set(name, [value]);
    else known.push(value);
  }
  return new QueryString(values);
}

function escape(text: string): string {
  return encodeURIComponent(text).replaceAll('%20', '+');
}

const PERCENT = 0x25;
const PLUS = 0x2b;

/**
 * Undoes percent-encoding (RFC 3986 section 2.1). Node gives request targets as Latin-1, one character for each byte, so raw bytes above
 * 0x7f are read as UTF-8 too. Undefined when an escape is malformed or the bytes are not UTF-8: two different keys must never decode to the
 * same text.
 */
export function percentDecode(text: string, plusIsSpace: boolean): string | undefined {
  if (isPlain(text, plusIsSpace)) return text;
  const bytes = Buffer.allocUnsafe(text.length);
  let length = 0;
  for (let position = 0; position < text.length; position++) {
    const code = text.charCodeAt(position);
    if (code === PERCENT) {
      const high = hexDigit(text.charCodeAt(position + 1));
      const low = hexDigit(text.charCodeAt(position + 2));
      if (high < 0 || low < 0) return undefined;
      bytes[length++] = high * 16 + low;
      position += 2;
    } else if (code === PLUS && plusIsSpace) {
      bytes[length++] = 0x20;
    } else if (code > 0xff) {
      return undefined;
    } else {
      bytes[length++] = code;
    }
  }
  return decodeUtf8(bytes.subarray(0, length));
}

function isPlain(text: string, plusIsSpace: boolean): boolean {
  for (let position = 0; position < text.length; position++) {
    const code = text.charCodeAt(position);
    if (code === PERCENT || code > 0x7f || (plusIsSpace && code === PLUS)) return false;
  }
  return true;
}

/** The digit's value, or -1; NaN, which stands behind the end of the text, gives -1 too. */
function hexDigit(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  const lower = code | 0x20;
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : -1;
}

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}
