import { isObject } from '@lictor/base';
import type { FieldTags, SchemaType } from './type.ts';

/**
 * Schemas decode what clients and files send into complete, typed objects: one declaration gives the TypeScript type, the accepted JSON and
 * HCL keys, the zero values and the error texts.
 *
 * 1. Keys match as in Go's JSON and mapstructure: case and underscores are ignored (`ServiceID`, `serviceid`, `service_id`).
 * 2. A missing or null field takes Go's zero value, so decoded objects are complete; `optional` fields may be absent.
 * 3. Records (`Meta`, `Config`) keep their keys verbatim on null-prototype objects, so `__proto__` is just a key.
 * 4. Values from a user's text (`source`) are decoded strictly, with plain error messages: a number is not accepted as a duration or text,
 *    text is not accepted as a list, ports must fit into 16 bits, and no field may be set twice. Values from API clients (no `source`) are
 *    decoded as Go's decoder does.
 * 5. Decoding never mutates its input. The result shares only opaque values with it.
 */
export interface Schema<T> {
  /** Go's name for the expected type, as error messages contain it: `string`, `int`, `[]string`. */
  readonly goType: string;
  /** @throws DecodeError when `value` does not fit. */
  decode(value: unknown, context: DecodeContext): T;
  /** The value of a missing field; undefined makes the field optional. */
  readonly zero: () => T;
  readonly isOptional?: boolean;
  /** What `decode` returns, as data (see `typeOf`). */
  readonly type?: SchemaType;
  /** The tags of a field that has this schema. */
  readonly tags?: FieldTags;
}

const OPAQUE: SchemaType = { kind: 'opaque' };

/** The description of a schema's values. A schema that a program wrote by hand may have none, and its values are opaque. */
export function typeOf(schema: Schema<unknown>): SchemaType {
  return schema.type ?? OPAQUE;
}

export type Infer<S> = S extends Schema<infer T> ? T : never;

/** A type whose fields, lists and maps are read-only at every depth, as those of stored rows are. */
export type Immutable<T> = T extends Uint8Array ? T : T extends object ? { readonly [K in keyof T]: Immutable<T[K]> } : T;

export interface DecodeOptions {
  /** `error` collects unknown keys into one DecodeError, as config files and config entries do; `ignore` is Go's JSON default. */
  readonly unknownKeys?: 'ignore' | 'error';
  /** Go's name of the whole value's struct in error texts, such as `structs.RegisterRequest`. */
  readonly goType?: string | undefined;
  /** Go's name of the struct before a field: `.Alias` in `Go struct field .Alias.Port`. */
  readonly goStruct?: string | undefined;
  /**
   * Accepts one scalar type for another and one value for a list, like mapstructure's weak decoding. With a `source`, it does so only where
   * the spelling leaves no doubt. Default: false.
   */
  readonly weak?: boolean;
  /** The user's text from which the value (its `plain` form) was read. It makes decoding strict. Default: none, as for API clients. */
  readonly source?: DecodeSource;
  /**
   * Whether a member of an object, at any depth, is read as if it were absent. `type` is that of its field, or undefined for an unknown key.
   * `path` leads to the object. Default: none is.
   */
  readonly isAbsent?: (key: string, value: unknown, type: SchemaType | undefined, path: readonly string[]) => boolean;
}

/** The parts of a parsed text that decoding needs. */
export interface DecodeSource {
  /** The number at `path` as it was typed, when JavaScript would format it differently. */
  literalOf(path: readonly string[]): string | undefined;
}

/** A key without a matching field. */
export interface UnknownKey {
  readonly steps: readonly string[];
  /** The field that was probably meant, as it is spelled in files. */
  readonly meant?: string | undefined;
}

export interface DecodeContext {
  readonly options: DecodeOptions;
  /** Keys from the root to the value being decoded. */
  readonly path: readonly string[];
  readonly unknown: (string | UnknownKey)[];
  /** The errors in a user's text, collected so that all are reported together. */
  readonly faults?: DecodeError[];
}

export class DecodeError extends Error {
  override readonly name = 'DecodeError';
  /** Dotted path of the offending value, empty at the root. */
  readonly path: string;
  readonly unknownKeys: readonly string[];
  /** The steps of `path`. They are needed because keys can contain dots. */
  readonly steps: readonly string[];
  readonly unknown: readonly UnknownKey[];
  /** Further errors in the same value; only for a user's text. */
  others: readonly DecodeError[] = [];

  constructor(path: string | readonly string[], message: string, unknown: readonly (string | UnknownKey)[] = []) {
    super(message);
    this.steps = typeof path === 'string' ? splitPath(path) : path;
    this.path = this.steps.join('.');
    this.unknown = unknown.map((key) => (typeof key === 'string' ? { steps: splitPath(key) } : key));
    this.unknownKeys = this.unknown.map(({ steps }) => steps.join('.'));
  }
}

function splitPath(path: string): readonly string[] {
  return path === '' ? [] : path.split('.');
}

/** @throws DecodeError */
export function decode<T>(schema: Schema<T>, value: unknown, options: DecodeOptions = {}): T {
  const unknown: UnknownKey[] = [];
  const faults: DecodeError[] = [];
  const context: DecodeContext = { options, path: [], unknown, faults };
  const decoded = schema.decode(value, context);
  if (options.unknownKeys === 'error' && unknown.length > 0) faults.push(unknownKeysError(unknown));
  const [first, ...others] = faults;
  if (first === undefined) return decoded;
  first.others = others;
  throw first;
}

function unknownKeysError(unknown: readonly UnknownKey[]): DecodeError {
  const lines = unknown.map(({ steps }) => `\t* invalid config key ${steps.join('.')}`);
  const count = lines.length === 1 ? '1 error' : `${lines.length} errors`;
  return new DecodeError(unknown[0]?.steps ?? [], `${count} occurred:\n${lines.join('\n')}\n\n`, unknown);
}

export function descend(context: DecodeContext, key: string): DecodeContext {
  return { ...context, path: [...context.path, key] };
}

/** The error for a value of the wrong type: a plain message for a user's text, the message of Go's encoding/json for API clients. */
export function mismatch(context: DecodeContext, value: unknown, goType: string): DecodeError {
  if (context.options.source !== undefined) {
    return new DecodeError(context.path, `expected ${describeType(goType)}, got ${describeKind(value)}${explainText(value, goType)}`);
  }
  const { path, options } = context;
  const where = path.length === 0 ? 'Go value' : `Go struct field ${options.goStruct ?? ''}.${path.join('.')}`;
  const type = path.length === 0 && goType === 'struct' ? (options.goType ?? goType) : goType;
  return new DecodeError(path, `json: cannot unmarshal ${jsonKind(value)} into ${where} of type ${type}`);
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'text in quotation marks',
  bool: 'true or false',
  int: 'a whole number',
  uint64: 'a whole number from 0',
  float64: 'a number',
  'time.Duration': 'a duration with its unit, such as "10s"',
};

function describeType(goType: string): string {
  if (goType.startsWith('[]')) return 'a list in square brackets';
  return TYPE_NAMES[goType] ?? 'a block';
}

/** Returns a hint for a value that is in quotation marks by mistake, as templates often produce it. */
function explainText(value: unknown, goType: string): string {
  if (typeof value !== 'string') return '';
  const isBoolean = goType === 'bool' && /^(?:true|false)$/i.test(value);
  const isNumber = /^(?:u?int|float)/.test(goType) && /^-?\d+(?:\.\d+)?$/.test(value);
  return isBoolean || isNumber ? ': leave out the quotation marks' : '';
}

/** Describes the type of a value. It never contains the value, which may be a secret. */
export function describeKind(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value)) return value.length > 1 && value.every(isObject) ? `${value.length} blocks` : 'a list';
  if (typeof value === 'number') return Number.isInteger(value) ? 'a number' : 'a fraction';
  if (typeof value === 'boolean') return String(value);
  return typeof value === 'object' ? 'a block' : 'text';
}

function jsonKind(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'number') return Number.isInteger(value) ? 'number' : `number ${value}`;
  return typeof value;
}
