import { formatDuration } from '../encoding/duration.ts';
import { jsonInteger } from '../encoding/json-integer.ts';
import { type Immutable, type Schema, typeOf } from './schema.ts';
import type { JsonRule, SchemaField, SchemaType } from './type.ts';

/** Converts a value to what JSON.stringify writes for it; undefined omits a field. */
type Encode = (value: unknown) => unknown;
type JsonObject = Record<string, unknown>;

/**
 * Derives the function that converts values of a type to Consul's JSON, which omits some fields when they are zero. The result has exactly
 * the fields that are written, so it can be stored and hashed.
 * @param form the form of the answer, for fields whose rule depends on it (see `JsonRule`)
 */
export function encoder<T>(schema: Schema<T>, form?: string): (value: Immutable<T>) => unknown {
  return compile(typeOf(schema), form) ?? identity;
}

const identity: Encode = (value) => value;

/** Returns undefined for a type whose JSON is the value itself. */
function compile(type: SchemaType, form: string | undefined): Encode | undefined {
  switch (type.kind) {
    case 'duration':
      return type.isNumberInJson ? toNanoseconds : (value) => formatDuration(value as number);
    case 'bytes':
      return type.isNullWhenEmpty ? (value) => ((value as Uint8Array).length === 0 ? null : toBase64(value)) : toBase64;
    case 'uint64':
      return (value) => jsonInteger(value as number | bigint);
    case 'list':
      return listEncoder(compile(type.item, form), type.isNullWhenEmpty ?? false);
    case 'record':
      return recordEncoder(compile(type.item, form), type.isNullWhenEmpty ?? false);
    case 'object':
      return exactObject(membersOf(type, form));
    case 'nullable': {
      const encode = compile(type.inner, form);
      return encode && ((value) => (value === null ? null : encode(value)));
    }
    case 'lazy':
      return lazyEncoder(type, form);
    default:
      return undefined;
  }
}

function toBase64(value: unknown): string {
  const { buffer, byteOffset, byteLength } = value as Uint8Array;
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64');
}

function toNanoseconds(value: unknown): number {
  return Math.round((value as number) * 1e6);
}

function listEncoder(encode: Encode | undefined, isNullWhenEmpty: boolean): Encode | undefined {
  if (encode === undefined && !isNullWhenEmpty) return undefined;
  return (value) => {
    const items = value as readonly unknown[];
    if (items.length === 0 && isNullWhenEmpty) return null;
    return encode === undefined ? items : items.map((item) => encode(item));
  };
}

function recordEncoder(encode: Encode | undefined, isNullWhenEmpty: boolean): Encode | undefined {
  if (encode === undefined && !isNullWhenEmpty) return undefined;
  return (value) => {
    if (isNullWhenEmpty && !hasMembers(value)) return null;
    const out = Object.create(null) as JsonObject;
    for (const [key, item] of Object.entries(value as JsonObject)) out[key] = encode === undefined ? item : encode(item);
    return out;
  };
}

function lazyEncoder(type: SchemaType & { readonly kind: 'lazy' }, form: string | undefined): Encode {
  let encode: Encode | undefined;
  return (value) => {
    encode ??= compile(type.resolve(), form) ?? identity;
    return encode(value);
  };
}

type ObjectType = SchemaType & { readonly kind: 'object' };

interface Member {
  readonly name: string;
  /** The field's encoder; undefined when its JSON is the value itself. */
  readonly encode: Encode | undefined;
}

function membersOf({ fields, json }: ObjectType, form: string | undefined): readonly Member[] {
  const first = form === undefined ? undefined : json?.order?.[form];
  const names = new Set([...(first ?? []), ...Object.keys(fields)]);
  return [...names].flatMap((name) => {
    const field = fields[name];
    const rule = field === undefined ? 'never' : ruleOf(field, form);
    if (field === undefined || rule === 'never') return [];
    return [{ name, encode: applyRule(rule, field, compile(field.type, form)) }];
  });
}

function ruleOf({ json = 'set' }: SchemaField, form: string | undefined): JsonRule {
  return typeof json === 'string' ? json : ((form === undefined ? undefined : json[form]) ?? 'set');
}

function applyRule(rule: Exclude<JsonRule, 'never'>, { type, isOptional }: SchemaField, encode: Encode | undefined): Encode | undefined {
  const write = encode ?? identity;
  switch (rule) {
    case 'set': {
      const isUnset = unsetTest(type);
      return (value) => (isUnset(value) ? undefined : write(value));
    }
    case 'nonempty':
      return (value) => {
        const json = value === undefined || value === null ? undefined : write(value);
        return hasMembers(json) ? json : undefined;
      };
    case 'present':
      return encode && ((value) => (value === undefined ? undefined : encode(value)));
    case 'always':
      if (encode === undefined && !isOptional) return undefined;
      return (value) => (value === undefined || value === null ? null : write(value));
    case 'filled':
      return (value) => (value === undefined || value === null ? {} : write(value));
  }
}

const isFalsy = (value: unknown): boolean => !value;
const isAbsent = (value: unknown): boolean => value === undefined || value === null;

/** What Go's `omitempty` omits: zero scalars, empty lists and maps, but no objects. */
function unsetTest(type: SchemaType): (value: unknown) => boolean {
  switch (type.kind) {
    case 'object':
    case 'lazy':
    case 'opaque':
      return isAbsent;
    case 'list':
    case 'record':
      return (value) => !hasMembers(value);
    case 'bytes':
      return (value) => isAbsent(value) || (value as Uint8Array).length === 0;
    case 'nullable':
      return unsetTest(type.inner);
    default:
      return isFalsy;
  }
}

/** Whether JSON.stringify would write a member of this object or list. */
function hasMembers(value: unknown): boolean {
  for (const key in value as JsonObject) if ((value as JsonObject)[key] !== undefined) return true;
  return false;
}

function exactObject(members: readonly Member[]): Encode {
  return (value) => {
    const out: JsonObject = {};
    for (const { name, encode } of members) {
      const member = (value as JsonObject)[name];
      const json = encode === undefined ? member : encode(member);
      if (json !== undefined) out[name] = json;
    }
    return out;
  };
}
