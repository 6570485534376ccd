import { adviseDuration, explainDuration, parseDuration } from '../encoding/duration.ts';
import { type DecodeContext, DecodeError, mismatch, type Schema } from './schema.ts';

const MAX_PORT = 65_535;
const NS_PER_MS = 1e6;

export function string(): Schema<string> {
  return {
    goType: 'string',
    type: { kind: 'string' },
    zero: () => '',
    decode: (value, context) => {
      if (value === null || value === undefined) return '';
      if (typeof value === 'string') return value;
      if (context.options.weak && (typeof value === 'number' || typeof value === 'boolean')) return scalarText(value, context);
      throw mismatch(context, value, 'string');
    },
  };
}

/** Converts a scalar to text: as it was typed if that is known, else like Go's weak decoding, which converts true to 1. */
function scalarText(value: number | boolean, { options, path }: DecodeContext): string {
  if (options.source !== undefined) return options.source.literalOf(path) ?? String(value);
  return typeof value === 'boolean' ? (value ? '1' : '0') : String(value);
}

export function boolean(defaultValue = false): Schema<boolean> {
  return {
    goType: 'bool',
    type: { kind: 'boolean' },
    zero: () => defaultValue,
    decode: (value, context) => {
      if (value === null || value === undefined) return defaultValue;
      if (typeof value === 'boolean') return value;
      if (context.options.weak) {
        if (value === 'true' || value === '1' || value === 1) return true;
        if (value === 'false' || value === '0' || value === 0 || value === '') return false;
      }
      throw mismatch(context, value, 'bool');
    },
  };
}

/** A safe integer within [`min`, `max`]. */
export function integer(min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER): Schema<number> {
  const goType = min >= 0 ? 'uint64' : 'int';
  return {
    goType,
    type: { kind: 'integer', min, max },
    zero: () => 0,
    decode: (value, context) => {
      if (value === null || value === undefined) return 0;
      const number = context.options.weak && typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : value;
      if (typeof number !== 'number' || !Number.isInteger(number)) throw mismatch(context, value, goType);
      if (number >= min && number <= max) return number;
      if (context.options.source === undefined) throw mismatch(context, value, goType);
      throw new DecodeError(context.path, `${number} is out of range: expected a number from ${min} to ${max}`);
    },
  };
}

/** An unsigned 64-bit integer: a bigint where a number would not be exact. */
export function uint64(): Schema<number | bigint> {
  const exact = integer(0);
  return {
    goType: 'uint64',
    type: { kind: 'uint64' },
    zero: () => 0,
    decode: (value, context) => (typeof value === 'bigint' && value >= 0n && value < 2n ** 64n ? value : exact.decode(value, context)),
  };
}

/**
 * A TCP or UDP port. The API accepts any number here, as Consul does, and validates it later; in a file, a number out of range is an error.
 */
export function port(): Schema<number> {
  const inFiles = integer(0, MAX_PORT);
  const inRequests = integer();
  return {
    ...inRequests,
    decode: (value, context) => (context.options.source === undefined ? inRequests : inFiles).decode(value, context),
  };
}

export function float(): Schema<number> {
  return {
    goType: 'float64',
    type: { kind: 'float' },
    zero: () => 0,
    decode: (value, context) => {
      if (value === null || value === undefined) return 0;
      const number = context.options.weak && typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
      if (typeof number !== 'number' || !Number.isFinite(number)) throw mismatch(context, value, 'float64');
      return number;
    },
  };
}

/** A Go duration (`"10s"`) or, from API clients, a number of nanoseconds. It decodes to milliseconds. */
export function duration(): Schema<number> {
  const goType = 'time.Duration';
  return {
    goType,
    type: { kind: 'duration' },
    zero: () => 0,
    decode: (value, context) => {
      if (value === null || value === undefined || value === '') return 0;
      if (typeof value === 'number' && Number.isFinite(value) && acceptsNumber(value, context)) return value / NS_PER_MS;
      if (typeof value !== 'string') throw mismatch(context, value, goType);
      const durationMs = parseDuration(value);
      if (durationMs !== undefined) return durationMs;
      throw new DecodeError(context.path, context.options.source === undefined ? `time: ${explainDuration(value)}` : adviseDuration(value));
    },
  };
}

/** A duration whose JSON is a number of nanoseconds, like Go's `time.Duration`. */
export function nanoseconds(): Schema<number> {
  return { ...duration(), type: { kind: 'duration', isNumberInJson: true } };
}

/**
 * Whether a plain number is accepted as nanoseconds. In a user's text it usually means seconds or milliseconds, so only whole milliseconds
 * are accepted, as in entries that were copied from the API.
 */
function acceptsNumber(value: number, { options }: DecodeContext): boolean {
  if (options.source === undefined || value === 0) return true;
  return options.weak === true && value % NS_PER_MS === 0;
}

/** One of a closed set of words, the first being the zero value. */
export function oneOf<const Words extends readonly [string, ...string[]]>(...words: Words): Schema<Words[number]> {
  return {
    goType: 'string',
    type: { kind: 'string', words },
    zero: () => words[0],
    decode: (value, context) => {
      if (value === null || value === undefined) return words[0];
      if (typeof value !== 'string') throw mismatch(context, value, 'string');
      if (words.includes(value)) return value;
      const allowed = words.map((word) => JSON.stringify(word)).join(', ');
      throw new DecodeError(context.path.join('.'), `invalid value ${JSON.stringify(value)}: must be one of ${allowed}`);
    },
  };
}

/** Bytes, which JSON holds as base64, as Go does. Missing and null are empty. */
export function bytes(): Schema<Uint8Array> {
  const goType = '[]uint8';
  return {
    goType,
    type: { kind: 'bytes' },
    zero: () => new Uint8Array(0),
    decode: (value, context) => {
      if (value === null || value === undefined) return new Uint8Array(0);
      if (typeof value !== 'string') throw mismatch(context, value, goType);
      const illegal = illegalBase64At(value);
      if (illegal >= 0) throw new DecodeError(context.path, `illegal base64 data at input byte ${illegal}`);
      return Buffer.from(value, 'base64');
    },
  };
}

/** The position of the first byte that Go's decoder refuses, or -1. */
function illegalBase64At(text: string): number {
  const clean = /^[A-Za-z0-9+/\r\n]*/.exec(text)?.[0] ?? '';
  const rest = text.slice(clean.length);
  if (rest !== '' && !/^={1,2}[\r\n]*$/.test(rest)) return clean.length;
  return text.replace(/[\r\n]/g, '').length % 4 === 0 ? -1 : clean.length;
}

/** Any value, kept unchanged: for opaque maps that only a proxy interprets. */
export function unknown(): Schema<unknown> {
  return { goType: 'interface {}', type: { kind: 'opaque' }, zero: () => undefined, decode: (value) => value };
}
