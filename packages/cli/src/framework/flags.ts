import { closestTo } from '@lictor/protocol/internal';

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

function hintFor(argument: string, flags: Flags): { readonly hint?: string } {
  const name = argument.replace(/^--?/, '').replace(/=.*/s, '');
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
