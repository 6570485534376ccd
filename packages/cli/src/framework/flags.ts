import { adviseDuration, closestTo, parseDuration } from '@lictor/protocol/internal';
import { parseBool } from '@lictor/sdk/internal';

/**
 * A flag in Go's syntax: `-x`, `--x`, `-x=value` or `-x value`. A boolean takes a value only after `=`, and parsing stops at the first
 * argument that is no flag, and after `--`. The errors have Go's texts, because scripts match them.
 */
export interface Flag<T> {
  readonly usage: string;
  /** The name of the value in the help text; empty for booleans. */
  readonly placeholder: string;
  readonly isBoolean?: boolean;
  readonly initial: T;
  /** Parses one occurrence. @throws FlagError */
  parse(text: string, previous: T): T;
}

export type Flags = Readonly<Record<string, Flag<unknown>>>;
export type FlagValues<F extends Flags> = { readonly [Name in keyof F]: F[Name]['initial'] };

/** The error of an invalid flag value. */
export class FlagError extends Error {
  override readonly name = 'FlagError';
}

export type ParsedFlags<F extends Flags> =
  | {
      readonly kind: 'parsed';
      readonly values: FlagValues<F>;
      /** The flags in the command line, including those with their default value. */
      readonly given: ReadonlySet<string>;
      readonly args: readonly string[];
    }
  | { readonly kind: 'help' }
  | {
      readonly kind: 'error';
      readonly message: string;
      /** A hint for the end of the help text, because a long text scrolls the error away. */
      readonly hint?: string;
    };

export function parseFlags<F extends Flags>(flags: F, argv: readonly string[]): ParsedFlags<F> {
  const values = new Map(Object.entries(flags).map(([name, flag]) => [name, flag.initial]));
  const given = new Set<string>();
  let position = 0;
  while (position < argv.length) {
    const argument = argv[position] ?? '';
    if (argument.length < 2 || !argument.startsWith('-')) break;
    position++;
    if (argument === '--') break;
    const outcome = parseOne(flags, argument, argv[position], values);
    if (outcome === 'help') return { kind: 'help' };
    if (typeof outcome === 'string') return { kind: 'error', message: outcome, ...hintFor(argument, flags) };
    given.add(outcome.name);
    if (outcome.tookNext) position++;
  }
  return { kind: 'parsed', values: Object.fromEntries(values) as FlagValues<F>, given, args: argv.slice(position) };
}

/**
 * Describes how the arguments at which parsing has stopped keep a flag from having the value that the user has written.
 * @param before the word of the command line that precedes `args`
 */
export function findIgnoredFlag(flags: Flags, before: string, args: readonly string[]): string | undefined {
  if (isFlag(flags, before) && !before.includes('=') && flags[nameOf(before)]?.isBoolean && parseBool(args[0] ?? '') === false)
    return `A boolean flag takes its value after "=": write ${before}=false`;
  const ignored = args.find((word) => isFlag(flags, word));
  return ignored && `-${nameOf(ignored)} would be ignored, because it follows an argument that is not a flag`;
}

export function isFlag(flags: Flags, word: string): boolean {
  return word.startsWith('-') && Object.hasOwn(flags, nameOf(word));
}

function nameOf(argument: string): string {
  return argument.replace(/^--?/, '').replace(/=.*/s, '');
}

function hintFor(argument: string, flags: Flags): { readonly hint?: string } {
  const name = nameOf(argument);
  const meant = Object.hasOwn(flags, name) ? undefined : closestTo(name, Object.keys(flags));
  return meant === undefined ? {} : { hint: `There is no flag -${name}. Did you mean -${meant}?` };
}

/** Parses one flag and stores its value. @returns the text of an error, or `help` */
function parseOne(
  flags: Flags,
  argument: string,
  next: string | undefined,
  values: Map<string, unknown>,
): string | { readonly name: string; readonly tookNext: boolean } {
  const body = argument.slice(argument.startsWith('--') ? 2 : 1);
  if (body === '' || body.startsWith('-') || body.startsWith('=')) return `bad flag syntax: ${argument}`;
  const equals = body.indexOf('=');
  const name = equals < 0 ? body : body.slice(0, equals);
  const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
  if (flag === undefined) return name === 'help' || name === 'h' ? 'help' : `flag provided but not defined: -${name}`;
  const attached = equals < 0 ? undefined : body.slice(equals + 1);
  const text = attached ?? (flag.isBoolean ? 'true' : next);
  if (text === undefined) return `flag needs an argument: -${name}`;
  try {
    values.set(name, flag.parse(text, values.get(name)));
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    const quoted = JSON.stringify(text);
    return flag.isBoolean
      ? `invalid boolean value ${quoted} for -${name}: ${error.message}`
      : `invalid value ${quoted} for flag -${name}: ${error.message}`;
  }
  return { name, tookNext: attached === undefined && !flag.isBoolean };
}

const MAX_PORT = 65_535;
const MAX_UINT64 = 2n ** 64n - 1n;
const INTEGER = /^[+-]?(0[xX][0-9a-fA-F_]+|0[bB][01_]+|0[oO]?[0-7_]+|[0-9][0-9_]*)$/;

/** The command validates this flag itself, because Consul's commands differ in the error and its exit code. */
export const formatFlag = stringFlag('Set the output format: pretty or json. Default: pretty.', 'pretty');

export function booleanFlag(usage: string, initial = false): Flag<boolean> {
  return {
    usage,
    placeholder: '',
    isBoolean: true,
    initial,
    parse: (text) => {
      const value = parseBool(text);
      if (value === undefined) throw new FlagError('parse error');
      return value;
    },
  };
}

export function stringFlag(usage: string, initial = '', placeholder = 'value'): Flag<string> {
  return { usage, placeholder, initial, parse: (text) => text };
}

/** A flag that may be repeated. */
export function listFlag(usage: string, placeholder = 'value'): Flag<readonly string[]> {
  return { usage, placeholder, initial: [], parse: (text, previous) => [...previous, text] };
}

/** A flag with a value `key=value` that may be repeated. */
export function mapFlag(usage: string, placeholder = 'key=value'): Flag<Readonly<Record<string, string>>> {
  return {
    usage,
    placeholder,
    initial: {},
    parse: (text, previous) => {
      const equals = text.indexOf('=');
      if (equals < 0) throw new FlagError(`Missing "=" value in argument: ${text}`);
      const next: Record<string, string> = Object.assign(Object.create(null) as Record<string, string>, previous);
      next[text.slice(0, equals)] = text.slice(equals + 1);
      return next;
    },
  };
}

export function integerFlag(usage: string, initial = 0): Flag<number> {
  return {
    usage,
    placeholder: 'int',
    initial,
    parse: (text) => {
      const value = parseInteger(text);
      if (value > BigInt(Number.MAX_SAFE_INTEGER) || value < BigInt(Number.MIN_SAFE_INTEGER)) throw new FlagError('value out of range');
      return Number(value);
    },
  };
}

/** A flag with a TCP or UDP port; 0 means none. */
export function portFlag(usage: string): Flag<number> {
  const number = integerFlag(usage);
  return {
    ...number,
    parse: (text, previous) => {
      const value = number.parse(text, previous);
      if (value < 0 || value > MAX_PORT) throw new FlagError(`a port is a number from 0 to ${MAX_PORT}`);
      return value;
    },
  };
}

/** A flag with an unsigned 64-bit integer: a number when it is exact, or else a bigint. */
export function uint64Flag(usage: string): Flag<number | bigint> {
  return {
    usage,
    placeholder: 'uint',
    initial: 0,
    parse: (text) => {
      const value = parseInteger(text);
      if (value < 0n) throw new FlagError('parse error');
      if (value > MAX_UINT64) throw new FlagError('value out of range');
      return value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : value;
    },
  };
}

/** A flag with a Go duration, which is returned in ms. */
export function durationFlag(usage: string, initialMs = 0): Flag<number> {
  return {
    usage,
    placeholder: 'duration',
    initial: initialMs,
    parse: (text) => {
      const durationMs = parseDuration(text);
      if (durationMs === undefined) throw new FlagError(adviseDuration(text));
      return durationMs;
    },
  };
}

/** Parses an integer as Go does with base 0: decimal, 0x, 0b, 0o and leading-zero octal, with underscores. */
function parseInteger(text: string): bigint {
  if (!INTEGER.test(text)) throw new FlagError('parse error');
  const negative = text.startsWith('-');
  let digits = text.replace(/^[+-]/, '').replaceAll('_', '').toLowerCase();
  if (/^0\d/.test(digits)) digits = `0o${digits.slice(1)}`;
  try {
    const value = BigInt(digits);
    return negative ? -value : value;
  } catch {
    throw new FlagError('parse error');
  }
}
