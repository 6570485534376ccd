/**
 * A request path in canonical form, which is used both for the decision and for the forwarded request (CVE-2024-10005; Envoy CVE-2019-9901,
 * CVE-2021-29492, CVE-2021-32779). Servers interpret unusual paths differently, so ambiguous paths are rejected, and all others are
 * rewritten to one spelling.
 */
export interface CanonicalPath {
  /**
   * The path to forward: unreserved characters are not escaped, other escapes are in upper case, and there are no `.`, `..` or empty
   * segments.
   */
  readonly path: string;
  /**
   * Other interpretations that the destination may use: without `;parameters`, without trailing dots. Rules that deny match any of them;
   * rules that allow must match all.
   */
  readonly readings: readonly string[];
}

/** The characters of RFC 3986's pchar without `%`, `;` and characters that some servers treat as separators. */
const PLAIN = /^[A-Za-z0-9\-._~!$&'()*+,=:@]$/;
/**
 * Matches paths that are already canonical and have one interpretation, which are most. No two parts of the pattern match the same text, so
 * matching takes linear time.
 */
const CANONICAL = /^(?:\/[A-Za-z0-9\-_~!$&'()*+,=:@]+(?:\.[A-Za-z0-9\-_~!$&'()*+,=:@]+)*)*\/?$/;
const HEX_PAIR = /^[0-9a-fA-F]{2}$/;
const MAX_PATH_LENGTH = 16_384;

const utf8 = new TextDecoder('utf-8', { fatal: true });

/**
 * Returns the canonical form of a raw path without query, or why it is rejected. `raw` contains bytes as node:http returns them (latin1).
 */
export function canonicalisePath(raw: string): CanonicalPath | { readonly refused: string } {
  if (raw.length > MAX_PATH_LENGTH) return { refused: 'path is too long' };
  if (!raw.startsWith('/')) return { refused: "path doesn't start with '/'" };
  if (CANONICAL.test(raw)) return { path: raw, readings: [raw] };
  return canonicaliseSegments(raw);
}

function canonicaliseSegments(raw: string): CanonicalPath | { readonly refused: string } {
  const segments: string[] = [];
  const parts = raw.slice(1).split('/');
  let isDirectory = false;
  for (const part of parts) {
    const decoded = decodeSegment(part);
    if (typeof decoded !== 'object') return { refused: decoded };
    const refused = refuseBytes(decoded);
    if (refused !== undefined) return { refused };
    const segment = encodeSegment(decoded);
    isDirectory = segment === '' || segment === '.' || segment === '..';
    if (segment === '..') segments.pop();
    else if (!isDirectory) segments.push(segment);
    if (/^\.{1,2};/.test(segment)) return { refused: 'dot segment with parameters' };
  }
  const path = join(segments, isDirectory);
  return { path, readings: findReadings(path, segments, isDirectory) };
}

/** Rewrites the path of a rule to the spelling of `canonicalisePath`. Dot segments are kept, because they never match a canonical path. */
export function spellRulePath(path: string): string {
  const bytes = Buffer.from(path, 'utf8').toString('latin1');
  return bytes
    .split('/')
    .map((part) => {
      const decoded = decodeSegment(part);
      return typeof decoded === 'object' ? encodeSegment(decoded) : part;
    })
    .join('/');
}

function join(segments: readonly string[], isDirectory: boolean): string {
  return segments.length === 0 ? '/' : `/${segments.join('/')}${isDirectory ? '/' : ''}`;
}

function findReadings(path: string, segments: readonly string[], isDirectory: boolean): string[] {
  const bare = segments.map((segment) => segment.replace(/;.*$/, ''));
  const undotted = bare.map((segment) => segment.replace(/\.+$/, ''));
  return [...new Set([path, join(bare.filter(Boolean), isDirectory), join(undotted.filter(Boolean), isDirectory)])];
}

/** Decodes one segment to bytes, or returns why it is invalid. */
function decodeSegment(part: string): Uint8Array | string {
  const bytes: number[] = [];
  for (let at = 0; at < part.length; at += 1) {
    const code = part.charCodeAt(at);
    if (code > 0xff) return 'path is not a byte string';
    if (code !== 0x25) {
      bytes.push(code);
      continue;
    }
    const digits = part.slice(at + 1, at + 3);
    if (!HEX_PAIR.test(digits)) return 'invalid percent-encoding';
    bytes.push(Number.parseInt(digits, 16));
    at += 2;
  }
  return Uint8Array.from(bytes);
}

function refuseBytes(bytes: Uint8Array): string | undefined {
  for (const byte of bytes) {
    if (byte < 0x20 || byte === 0x7f) return 'control character in path';
    if (byte === 0x2f) return 'encoded slash in path';
    if (byte === 0x5c) return 'backslash in path';
    if (byte === 0x23) return "'#' in path";
    if (byte === 0x3f) return "encoded '?' in path";
  }
  try {
    utf8.decode(bytes);
  } catch {
    return 'path is not UTF-8';
  }
  return undefined;
}

function encodeSegment(bytes: Uint8Array): string {
  let out = '';
  for (const byte of bytes) {
    const char = String.fromCharCode(byte);
    out += PLAIN.test(char) || char === ';' ? char : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  }
  return out;
}
