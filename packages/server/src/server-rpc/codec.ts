import { runToEnd } from '@lictor/base';
import {
  type CallOptions,
  ERROR_CODES,
  type ErrorCode,
  LictorError,
  type QueryOptions,
  RetryElsewhereError,
  RetryLaterError,
  Secret,
  TokenMissingError,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import { checkMsgpack, MAX_ENTRY_DEPTH } from '../msgpack/measure.ts';
import { Body } from './body.ts';
import { encodeSteps, needsSteps } from './encode-steps.ts';
import { MAX_DEPTH, MAX_VALUES, VIEWED_BYTES } from './limits.ts';
import { pack, packr, viewingPackr } from './msgpack.ts';
import { invalidFrame } from './record.ts';

export interface DecodedRequest {
  readonly method: string;
  readonly request: unknown;
  /** The options of the call without a signal, which the stream adds. */
  readonly options: CallOptions;
}

/** The limit for the length of a method's name. It bounds the bytes that `methodOf` reads. */
const MAX_METHOD_LENGTH = 63;
/** The msgpack type byte of a list with five elements. */
const REQUEST_HEAD = 0x95;
/**
 * The msgpack type byte of a string of up to 31 bytes, to which the length is added. A longer string begins with `TEXT_8` and its length.
 */
const SHORT_TEXT = 0xa0;
const MAX_SHORT_TEXT = 31;
const TEXT_8 = 0xd9;
const CODES: ReadonlySet<string> = new Set(ERROR_CODES);

/** Encodes a request as a list of five elements. The method comes first, so that `methodOf` finds it in the first part of a long request. */
export function encodeRequest(
  method: string,
  request: unknown,
  { token, datacenter, query, wantsUpdates }: CallOptions,
): Uint8Array | Body {
  if (method.length > MAX_METHOD_LENGTH) throw new UnknownMethodError(method);
  requireDecodable(request, MAX_ENTRY_DEPTH - 1);
  // The request for updates is a member of the query, where earlier releases ignore it.
  const rest = [
    token === undefined ? null : token.reveal(),
    datacenter ?? '',
    wantsUpdates === true ? { ...query, wantsUpdates } : (query ?? null),
  ];
  if (!needsSteps(request)) return pack([method, request, ...rest]);
  const pieces = runToEnd(encodeSteps(request, Infinity));
  return new Body([Buffer.of(REQUEST_HEAD), pack(method), ...pieces, ...rest.map((each) => pack(each))]);
}

/** A callee that cannot decode a request ends the stream with all its calls. Released ones decode only the levels of a log entry. */
function requireDecodable(value: unknown, levels: number): void {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  if (Object.hasOwn(value, '__proto__')) throw new LictorError('invalid-argument', 'the key "__proto__" is refused');
  for (const child of Object.values(value)) {
    if (levels === 0) throw new LictorError('invalid-argument', 'a value is nested too deeply');
    requireDecodable(child, levels - 1);
  }
}

/** The method of a request or of its first part; undefined when the bytes are not a request. */
export function methodOf(body: Uint8Array): string | undefined {
  const isLong = body[1] === TEXT_8;
  const start = isLong ? 3 : 2;
  const length = isLong ? (body[2] ?? 0) : (body[1] ?? 0) - SHORT_TEXT;
  const most = isLong ? MAX_METHOD_LENGTH : MAX_SHORT_TEXT;
  if (body[0] !== REQUEST_HEAD || length < 0 || length > most || body.length < start + length) return undefined;
  return String.fromCharCode(...body.subarray(start, start + length));
}

/** @throws LictorError `invalid-argument` */
export function decodeRequest(body: Uint8Array): DecodedRequest {
  return toRequest(decodeValue(body));
}

/** @throws LictorError `invalid-argument` */
export function toRequest(decoded: unknown): DecodedRequest {
  const [method, request, token, datacenter, query] = toList(decoded, 5);
  if (typeof method !== 'string' || typeof datacenter !== 'string') throw invalidFrame('a request without a method');
  if (token !== null && typeof token !== 'string') throw invalidFrame('a token is not a string');
  return { method, request, options: { datacenter, ...withToken(token), ...decodeQuery(query) } };
}

/** Encodes a value in one step. `needsSteps` tells which ones take too long for that. */
export function encodeValue(value: unknown): Uint8Array {
  return pack(value);
}

/**
 * Decodes a value in one step, for values of up to `SLICED_BYTES`.
 * @throws LictorError `invalid-argument`
 */
export function decodeValue(body: Uint8Array): unknown {
  const fault = checkMsgpack(body, MAX_VALUES, MAX_DEPTH);
  if (fault !== undefined) throw invalidFrame(fault);
  return (body.length < VIEWED_BYTES ? packr : viewingPackr).unpack(body) as unknown;
}

export function encodeError({ code, message }: LictorError): Uint8Array {
  return pack([code, message]);
}

/** @throws LictorError `invalid-argument` when the bytes are not an error */
export function decodeError(body: Uint8Array): LictorError {
  const [code, message] = toList(decodeValue(body), 2);
  if (typeof code !== 'string' || typeof message !== 'string') throw invalidFrame('an error without a code');
  // Released peers send and accept exactly a code and a text, so the text has to identify these errors on the wire.
  const Known = [RetryElsewhereError, RetryLaterError, TokenMissingError].find(({ MESSAGE }) => message === MESSAGE);
  if (Known !== undefined) return new Known();
  if (message.startsWith(UnknownMethodError.PREFIX)) return new UnknownMethodError(message.slice(UnknownMethodError.PREFIX.length));
  // A newer peer may know codes that this one does not.
  return new LictorError(isCode(code) ? code : 'internal', message);
}

function toList(value: unknown, length: number): readonly unknown[] {
  if (!Array.isArray(value) || value.length !== length) throw invalidFrame('a list has the wrong length');
  return value;
}

function withToken(token: string | null): { readonly token?: Secret } {
  return token === null ? {} : { token: new Secret(token) };
}

function decodeQuery(value: unknown): Pick<CallOptions, 'query' | 'wantsUpdates'> {
  if (value === null) return {};
  if (typeof value !== 'object') throw invalidFrame('a query is not an object');
  const { consistency, maxStaleMs, minIndex, maxWaitMs, appliedIndex, wantsUpdates } = value as Record<string, unknown>;
  const query: { -readonly [K in keyof QueryOptions]: QueryOptions[K] } = {};
  if (consistency === 'default' || consistency === 'consistent' || consistency === 'stale') query.consistency = consistency;
  else if (consistency !== undefined) throw invalidFrame('a query has an unknown consistency');
  if (maxStaleMs !== undefined) query.maxStaleMs = amount(maxStaleMs);
  if (minIndex !== undefined) query.minIndex = amount(minIndex);
  if (maxWaitMs !== undefined) query.maxWaitMs = amount(maxWaitMs);
  if (appliedIndex !== undefined) query.appliedIndex = amount(appliedIndex);
  return wantsUpdates === true ? { query, wantsUpdates } : { query };
}

function amount(value: unknown): number {
  if (typeof value !== 'number' || !Number.isFinite(value)) throw invalidFrame('a query has an invalid number');
  return value;
}

function isCode(code: string): code is ErrorCode {
  return CODES.has(code);
}
