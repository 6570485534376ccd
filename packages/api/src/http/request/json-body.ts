import { decode, DecodeError, foldKey, LictorError, type schema } from '@lictor/protocol/internal';
import type { ApiRequest } from './api-request.ts';
import { readBody } from './body.ts';
import { goJsonError } from './go-json-error.ts';

export const JSON_BODY_MAX_BYTES = 2 * 1024 * 1024;
/** Limits against hash flooding and deep recursion (Node CVE-2025-27209, CVE-2026-21717), far above what any definition needs. */
const MAX_KEYS = 100_000;
const MAX_DEPTH = 128;
/** Matches an escaped backslash, a surrogate pair, or in its group half of a pair. */
const SURROGATE_ESCAPE = /\\\\|\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|(\\ud[89a-f][\da-f]{2})/gi;

export interface JsonBodyOptions {
  readonly limitBytes?: number;
  /** Go's name of the whole value's type, as its error texts show it: `structs.RegisterRequest`. */
  readonly goType?: string;
  /** Go's name of the struct before a field: `.Alias` in `Go struct field .Alias.Port`. */
  readonly goStruct?: string;
  /** Keys that Consul accepts and this schema ignores, in any case. */
  readonly ignoredKeys?: readonly string[];
  /** Keys that this schema lacks and that are accepted only while they are empty or null, because a value would change the meaning. */
  readonly emptyKeys?: readonly string[];
  /** Accepts unknown keys, which Consul's strict decoder refuses. */
  readonly allowUnknownKeys?: boolean;
  /** Makes the endpoint's error from Go's text; by default 400 `Request decode failed: …`. */
  readonly fail?: (reason: string) => LictorError;
}

/** Reads and decodes a JSON body whatever its Content-Type says (fastify CVE-2025-32442: a type must never skip validation). */
export async function readJsonBody<T>(request: ApiRequest, as: schema.Schema<T>, options: JsonBodyOptions = {}): Promise<T> {
  const fail = options.fail ?? decodeFailed;
  return decodeJson(await readJson(request, options), as, options, fail);
}

/** @throws what `options.fail` makes of a malformed body */
export async function readJson(request: ApiRequest, options: JsonBodyOptions = {}): Promise<unknown> {
  return parseJson(await readJsonBytes(request, options), options.fail ?? decodeFailed);
}

/** The body's bytes, up to the limit. */
export function readJsonBytes(request: ApiRequest, { limitBytes = JSON_BODY_MAX_BYTES }: JsonBodyOptions = {}): Promise<Buffer> {
  return readBody(request.message, limitBytes);
}

export function parseJson(body: Buffer, fail: (reason: string) => LictorError): unknown {
  const text = jsonTextOf(body);
  const excess = findExcess(text);
  if (excess !== undefined) throw fail(excess);
  const value = parse(text, fail);
  // Escapes can spell the key too. The log's codec refuses it (CVE-2023-52079), so it could never be replicated. Consul has no such check;
  // every endpoint answers 400.
  if (/__proto__|\\u/.test(text) && hasProtoKey(value)) throw decodeFailed('the key "__proto__" is refused');
  return value;
}

/**
 * Replaces each escape for half of a surrogate pair by U+FFFD, as Go does. UTF-8 cannot carry such a character, so the servers would store
 * another name than the agent has, and no URL could name it.
 */
export function jsonTextOf(body: Buffer): string {
  const text = body.toString('utf8');
  if (!/\\u[dD]/.test(text)) return text;
  return text.replace(SURROGATE_ESCAPE, (escape, half?: string) => (half === undefined ? escape : '\ufffd'));
}

function parse(text: string, fail: (reason: string) => LictorError): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    throw fail(goJsonError(text));
  }
}

/** Recursion ends at MAX_DEPTH, which the text was checked for. */
function hasProtoKey(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.hasOwn(value, '__proto__') || Object.values(value).some(hasProtoKey);
}

export function decodeJson<T>(value: unknown, as: schema.Schema<T>, options: JsonBodyOptions, fail: (reason: string) => LictorError): T {
  try {
    const { goType, goStruct, allowUnknownKeys } = options;
    return decode(as, value, { goType, goStruct, unknownKeys: allowUnknownKeys ? 'ignore' : 'error' });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    if (error.unknownKeys.length === 0) throw fail(error.message);
    const { emptyKeys, ...others } = options;
    if (emptyKeys === undefined) {
      const unknownKey = error.unknownKeys.map(lastSegment).find((key) => !includesKey(options.ignoredKeys ?? [], key));
      if (unknownKey !== undefined) throw fail(`json: unknown field ${JSON.stringify(unknownKey)}`);
    } else {
      // The copy without empty values is decoded only to find other unknown keys, because the user's maps, such as `Meta`, must keep
      // theirs.
      decodeJson(withoutEmpty(value, emptyKeys), as, others, fail);
    }
    return decodeJson(value, as, { ...others, allowUnknownKeys: true }, fail);
  }
}

function includesKey(keys: readonly string[], key: string): boolean {
  return keys.some((each) => foldKey(each) === foldKey(key));
}

/** Returns a copy that lacks the keys at any depth where their value is empty or null. */
function withoutEmpty(value: unknown, keys: readonly string[]): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => withoutEmpty(item, keys));
  const kept = Object.entries(value).filter(([key, item]) => !((item === '' || item === null) && includesKey(keys, key)));
  return Object.fromEntries(kept.map(([key, item]) => [key, withoutEmpty(item, keys)]));
}

export function decodeFailed(reason: string): LictorError {
  return new LictorError('invalid-argument', `Request decode failed: ${reason}`);
}

function lastSegment(path: string): string {
  return path.slice(path.lastIndexOf('.') + 1);
}

/** Checks depth and number of keys in one pass over the text, before any value is built from it. Strings are skipped. */
function findExcess(text: string): string | undefined {
  let depth = 0;
  let keys = 0;
  for (let position = 0; position < text.length; position++) {
    const code = text.charCodeAt(position);
    if (code === 0x22) position = endOfString(text, position);
    else if (code === 0x7b || code === 0x5b) {
      if (++depth > MAX_DEPTH) return 'exceeded max depth';
    } else if (code === 0x7d || code === 0x5d) depth--;
    else if (code === 0x3a && ++keys > MAX_KEYS) return 'too many keys';
  }
  return undefined;
}

function endOfString(text: string, start: number): number {
  for (let position = start + 1; position < text.length; position++) {
    const code = text.charCodeAt(position);
    if (code === 0x5c) position++;
    else if (code === 0x22) return position;
  }
  return text.length;
}
