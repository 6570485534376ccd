import { isObject, lazyValue } from '@lictor/base';
import { closestTo } from '../encoding/closest.ts';
import { foldKey } from '../encoding/fold-key.ts';
import { type DecodeContext, DecodeError, descend, type Infer, mismatch, type Schema, typeOf } from './schema.ts';
import type { FieldTags, ObjectJson, SchemaField, SchemaType } from './type.ts';

type Fields = Readonly<Record<string, Schema<unknown>>>;
export interface OptionalSchema<T> extends Schema<T> {
  readonly isOptional: true;
}
type OptionalKeys<F extends Fields> = { [K in keyof F]: F[K] extends { readonly isOptional: true } ? K : never }[keyof F];
type RequiredKeys<F extends Fields> = Exclude<keyof F, OptionalKeys<F>>;
type Simplify<T> = { [K in keyof T]: T[K] };
export type ObjectOf<F extends Fields> = Simplify<{ [K in RequiredKeys<F>]: Infer<F[K]> } & { [K in OptionalKeys<F>]?: Infer<F[K]> }>;

export interface ObjectSchema<F extends Fields> extends Schema<ObjectOf<F>> {
  readonly fields: F;
}

export interface ObjectOptions {
  /** Ignores all unknown keys from API clients, or only these, as Consul does for this type. In files they are errors. */
  readonly ignoresUnknownKeys?: boolean | readonly string[];
  /** Other names of a field, in any casing: `{ ScriptArgs: ['args'] }`. */
  readonly aliases?: Readonly<Record<string, readonly string[]>>;
  readonly json?: ObjectJson;
}

/** An object with known fields. Its zero value has every required field at its own zero. */
export function object<F extends Fields>(fields: F, options: ObjectOptions = {}): ObjectSchema<F> {
  const names = lazyValue(() => fieldNames(fields, options));
  const described = lazyValue(() => describeFields(fields));
  const ignored = options.ignoresUnknownKeys ?? false;
  const ignoresKey = typeof ignored === 'boolean' ? (): boolean => ignored : (key: string): boolean => ignored.includes(key);
  const required = lazyValue(() => Object.entries(fields).filter(([, schema]) => !schema.isOptional));
  const zero = (): ObjectOf<F> => {
    const out: Record<string, unknown> = {};
    for (const [name, schema] of required()) out[name] = schema.zero();
    return out as ObjectOf<F>;
  };
  return {
    goType: 'struct',
    type: {
      kind: 'object',
      get fields() {
        return described();
      },
      ...(options.json !== undefined && { json: options.json }),
    },
    fields,
    zero,
    decode: (value, context) => {
      if (value === null || value === undefined) return zero();
      const source = unwrapBlock(value, context);
      if (!isObject(source)) throw mismatch(context, value, 'struct');
      const found = readFields(source, { fields, names: names(), ignoresKey }, context);
      const out: Record<string, unknown> = {};
      for (const [name, schema] of Object.entries(fields)) {
        if (name in found) out[name] = found[name];
        else if (!schema.isOptional) out[name] = schema.zero();
      }
      return out as ObjectOf<F>;
    },
  };
}

function describeFields(fields: Fields): Readonly<Record<string, SchemaField>> {
  const describe = (schema: Schema<unknown>): SchemaField => ({
    type: typeOf(schema),
    isOptional: schema.isOptional ?? false,
    ...schema.tags,
  });
  return Object.fromEntries(Object.entries(fields).map(([name, schema]) => [name, describe(schema)]));
}

function fieldNames(fields: Fields, options: ObjectOptions): Map<string, string> {
  const names = new Map<string, string>();
  for (const name of Object.keys(fields)) names.set(foldKey(name), name);
  for (const [name, aliases] of Object.entries(options.aliases ?? {})) {
    for (const alias of aliases) names.set(foldKey(alias), name);
  }
  return names;
}

/** HCL and some JSON generators wrap an object in a list with one item. */
function unwrapBlock(value: unknown, { options }: DecodeContext): unknown {
  const isWrapped = (options.weak || options.source !== undefined) && Array.isArray(value) && value.length === 1;
  return isWrapped ? (value[0] as unknown) : value;
}

interface Reading {
  readonly fields: Fields;
  readonly names: ReadonlyMap<string, string>;
  readonly ignoresKey: (key: string) => boolean;
}

function readFields(source: object, { fields, names, ignoresKey }: Reading, context: DecodeContext): Record<string, unknown> {
  const isTyped = context.options.source !== undefined;
  const found: Record<string, unknown> = {};
  const spellings = new Map<string, string>();
  for (const [key, value] of Object.entries(source)) {
    const name = names.get(foldKey(key));
    const schema = name === undefined ? undefined : fields[name];
    if (context.options.isAbsent?.(key, value, schema && typeOf(schema), context.path)) continue;
    if (name === undefined || schema === undefined) {
      const steps = [...context.path, key];
      if (isTyped)
        context.unknown.push({
          steps,
          meant: context.unknown.length < MAX_HINTS ? (meantField(key, fields) ?? meantName(key, value, fields)) : undefined,
        });
      else if (!ignoresKey(key)) context.unknown.push({ steps });
      continue;
    }
    const earlier = spellings.get(name);
    if (isTyped && earlier !== undefined) throw new DecodeError([...context.path, key], `${key} was already set as ${earlier}`);
    spellings.set(name, key);
    // A null under another spelling of a field does not erase its value.
    if ((schema.isOptional || earlier !== undefined) && (value === null || value === undefined)) continue;
    if (isTyped) readTypedField(found, name, () => schema.decode(value, descend(context, key)), context);
    else found[name] = schema.decode(value, descend(context, name));
  }
  return found;
}

/** Decodes a field of a user's text. Errors name the key as it is spelled there and are collected, so that all are reported together. */
function readTypedField(found: Record<string, unknown>, name: string, decodeField: () => unknown, { faults }: DecodeContext): void {
  try {
    found[name] = decodeField();
  } catch (error) {
    if (!(error instanceof DecodeError) || faults === undefined) throw error;
    faults.push(error);
  }
}

/** Hints for misspelled keys are given for at most this many unknown keys: a text with more is probably not a configuration. */
const MAX_HINTS = 20;

function meantField(key: string, fields: Fields): string | undefined {
  const names = Object.keys(fields);
  return closestTo(key, /^[A-Z]/.test(key) ? names : names.map(toSnakeCase));
}

/** In `service "web" { port = 80 }` the name is written as a label, which Terraform has and Consul does not. */
function meantName(key: string, value: unknown, fields: Fields): string | undefined {
  return typeof value === 'object' && value !== null && 'Name' in fields ? `name = ${JSON.stringify(key)}` : undefined;
}

/** Converts `TLSServerName` to `tls_server_name`, the spelling in files. */
function toSnakeCase(name: string): string {
  return name
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1_$2')
    .replaceAll(/([A-Z])([A-Z][a-z])/g, '$1_$2')
    .toLowerCase();
}

/** A field that stays absent when the input does not have it. */
export function optional<T>(schema: Schema<T>): OptionalSchema<T> {
  return {
    get goType() {
      return schema.goType;
    },
    type: typeOf(schema),
    zero: () => schema.zero(),
    decode: (value, context) => schema.decode(value, context),
    isOptional: true,
    ...(schema.tags !== undefined && { tags: schema.tags }),
  };
}

/** Adds tags to a field, which describe its JSON, hash and selectors (see `FieldTags`). */
export function tag<S extends Schema<unknown>>(tags: FieldTags, schema: S): S {
  return { ...schema, tags: { ...schema.tags, ...tags } };
}

/** A field that JSON has in every form of an answer, also when it is zero. */
export function always<S extends Schema<unknown>>(schema: S): S {
  return tag({ json: 'always' }, schema);
}

/** An object whose JSON has every field that is there, also when it is zero, except for fields with a rule of their own. */
export function completeObject<F extends Fields>(fields: F, options?: ObjectOptions): ObjectSchema<F> {
  const ruled = Object.entries(fields).map(([name, schema]) => [
    name,
    tag({ json: schema.tags?.json ?? (schema.isOptional ? 'present' : 'always') }, schema),
  ]);
  return object(Object.fromEntries(ruled) as F, options);
}

/** Makes the JSON of empty bytes, an empty list or an empty map null, like Go's nil, wherever the field is not omitted. */
export function nullWhenEmpty<T>(schema: Schema<T>): Schema<T> {
  return { ...schema, type: { ...typeOf(schema), isNullWhenEmpty: true } as SchemaType };
}

/** The same fields, each of which may be absent: for requests that change some settings, and for objects that hold only what was set. */
export function partial<F extends Fields>(fields: F): { readonly [K in keyof F]: OptionalSchema<Infer<F[K]>> } {
  return Object.fromEntries(Object.entries(fields).map(([name, schema]) => [name, optional(schema)])) as {
    readonly [K in keyof F]: OptionalSchema<Infer<F[K]>>;
  };
}

/**
 * Derives a function that extracts the optional fields of a type from another form of it, such as a request. It omits fields that are
 * missing, zero or empty lists, and fields that are newer than the cluster's feature level. It returns undefined when no field is left.
 */
export function optionalFields<F extends Fields>({
  fields,
}: ObjectSchema<F>): (form: object, featureLevel?: number) => Pick<ObjectOf<F>, OptionalKeys<F>> | undefined {
  const optionals = Object.entries(fields).flatMap(([name, { isOptional, tags }]) =>
    isOptional ? [{ name, since: tags?.since ?? 0 }] : [],
  );
  return (form, featureLevel = Number.POSITIVE_INFINITY) => {
    let out: Record<string, unknown> | undefined;
    for (const { name, since } of optionals) {
      const value = (form as Readonly<Record<string, unknown>>)[name];
      if (!value || since > featureLevel || (Array.isArray(value) && value.length === 0)) continue;
      out ??= {};
      out[name] = value;
    }
    return out as Pick<ObjectOf<F>, OptionalKeys<F>> | undefined;
  };
}

/** A list; missing or null is empty. */
export function list<T>(item: Schema<T>, maxItems = 100_000): Schema<T[]> {
  const goType = `[]${item.goType}`;
  return {
    goType,
    type: { kind: 'list', item: typeOf(item) },
    zero: () => [],
    decode: (value, context) => {
      if (value === null || value === undefined) return [];
      if (!Array.isArray(value)) {
        if (standsForList(value, context)) return [item.decode(value, context)];
        throw mismatch(context, value, goType);
      }
      if (value.length > maxItems) throw mismatch(context, value, `${goType} of at most ${maxItems} items`);
      return value.map((element, position) => item.decode(element, descend(context, String(position))));
    },
  };
}

/**
 * Whether one value is accepted in place of a list. In a user's text, a string with separators is rejected, because several values may be
 * meant.
 */
function standsForList(value: unknown, { options }: DecodeContext): boolean {
  if (options.source === undefined) return options.weak ?? false;
  if (typeof value === 'object') return true;
  return options.weak === true && typeof value === 'string' && !/[,;\s]/.test(value);
}

/** A map with free keys, kept verbatim on a null-prototype object; missing or null is empty. */
export function record<T>(item: Schema<T>): Schema<Record<string, T>> {
  const goType = `map[string]${item.goType}`;
  return {
    goType,
    type: { kind: 'record', item: typeOf(item) },
    zero: () => Object.create(null) as Record<string, T>,
    decode: (value, context) => {
      const out = Object.create(null) as Record<string, T>;
      if (value === null || value === undefined) return out;
      const takesBlocks = context.options.weak || context.options.source !== undefined;
      const source = takesBlocks && isBlockList(value) ? mergeBlocks(value, context) : value;
      if (!isObject(source)) throw mismatch(context, value, goType);
      for (const [key, element] of Object.entries(source as object)) out[key] = item.decode(element, descend(context, key));
      return out;
    },
  };
}

/** HCL represents a map as a list of blocks, which are merged. */
function isBlockList(value: unknown): value is readonly object[] {
  return Array.isArray(value) && value.every(isObject);
}

function mergeBlocks(blocks: readonly object[], context: DecodeContext): object {
  const merged = Object.create(null) as Record<string, unknown>;
  for (const [position, block] of blocks.entries()) {
    for (const [key, value] of Object.entries(block)) {
      if (context.options.source !== undefined && key in merged) {
        throw new DecodeError([...context.path, String(position), key], 'was already set in another block');
      }
      merged[key] = value;
    }
  }
  return merged;
}

/** Keeps null for null and missing values, for fields whose JSON distinguishes null from empty. */
export function nullable<T>(schema: Schema<T>): Schema<T | null> {
  return {
    goType: schema.goType,
    type: { kind: 'nullable', inner: typeOf(schema) },
    zero: () => null,
    decode: (value, context) => (value === null || value === undefined ? null : schema.decode(value, context)),
  };
}

/** For recursive types: the schema is built at first use. */
export function lazy<T>(build: () => Schema<T>): Schema<T> {
  const get = lazyValue(build);
  return {
    get goType() {
      return get().goType;
    },
    type: { kind: 'lazy', resolve: () => typeOf(get()) },
    zero: () => get().zero(),
    decode: (value, context) => get().decode(value, context),
  };
}
