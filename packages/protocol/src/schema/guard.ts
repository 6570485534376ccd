import { isObject, lazyValue } from '@lictor/base';
import { type Schema, typeOf } from './schema.ts';
import type { SchemaType } from './type.ts';

/**
 * Compiles the description of a schema into a type guard for complete values that a program stored or sent. Nothing is converted.
 *
 * 1. It checks the TypeScript type, and that numbers are finite. Ranges of integers are rules about content: a later version may change
 *    them, and must still open what an earlier one stored.
 * 2. Optional fields may be absent, and unknown fields are accepted, because another version may have stored the value. So a field that a
 *    later version adds to a stored type must be optional.
 */
export function guard<T>(schema: Schema<T>): (value: unknown) => value is T {
  const type = typeOf(schema);
  const test = lazyValue(() => compile(type));
  return (value): value is T => test()(value);
}

type Test = (value: unknown) => boolean;

function compile(type: SchemaType): Test {
  switch (type.kind) {
    case 'string': {
      const { words } = type;
      return words === undefined ? isString : (value) => typeof value === 'string' && words.includes(value);
    }
    case 'boolean':
      return isBoolean;
    case 'integer':
    case 'float':
    case 'duration':
      return isNumber;
    case 'uint64':
      return isUint64;
    case 'bytes':
      return isBytes;
    case 'opaque':
      return isAnything;
    case 'list':
      return listOf(compile(type.item));
    case 'record':
      return recordOf(compile(type.item));
    case 'object':
      return objectWith(
        Object.entries(type.fields).map(([name, field]) => ({ name, test: compile(field.type), isOptional: field.isOptional })),
      );
    case 'nullable': {
      const test = compile(type.inner);
      return (value) => value === null || test(value);
    }
    case 'lazy':
      return compileLater(type);
  }
}

const isAnything: Test = () => true;
const isString: Test = (value) => typeof value === 'string';
const isNumber: Test = (value) => Number.isFinite(value);
const isBoolean: Test = (value) => typeof value === 'boolean';
const isBytes: Test = (value) => value instanceof Uint8Array;

function isUint64(value: unknown): boolean {
  if (typeof value === 'bigint') return value >= 0n && value < 2n ** 64n;
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

/** Most values are text. Testing those here saves a call that V8 cannot inline. */
function passes(test: Test, value: unknown): boolean {
  return test === isString ? typeof value === 'string' : test(value);
}

function listOf(test: Test): Test {
  return (value) => {
    if (!Array.isArray(value)) return false;
    for (const item of value) if (!passes(test, item)) return false;
    return true;
  };
}

function recordOf(test: Test): Test {
  if (test === isAnything) return isObject;
  return (value) => {
    if (!isObject(value)) return false;
    for (const key in value) if (!passes(test, value[key])) return false;
    return true;
  };
}

interface Field {
  readonly name: string;
  readonly test: Test;
  readonly isOptional: boolean;
}

/**
 * Stored values mostly have the order of their description, and V8 reads fields in their own order several times as fast as by name. From
 * the first difference on, the fields are looked up by name, so that many unknown fields cost nothing.
 */
function objectWith(fields: readonly Field[]): Test {
  const lastRequired = fields.findLastIndex((field) => !field.isOptional);
  return (value) => {
    if (!isObject(value)) return false;
    let position = 0;
    for (const key in value) {
      let field = fields[position++];
      while (field !== undefined && field.name !== key && field.isOptional) field = fields[position++];
      if (field === undefined || field.name !== key) return hasFields(value, fields);
      if (!fits(field, value[key])) return false;
    }
    return position > lastRequired || hasFields(value, fields);
  };
}

function hasFields(value: Readonly<Record<string, unknown>>, fields: readonly Field[]): boolean {
  return fields.every((field) => fits(field, value[field.name]));
}

function fits({ test, isOptional }: Field, value: unknown): boolean {
  return passes(test, value) || (isOptional && value === undefined);
}

const compiled = new WeakMap<SchemaType, Test>();

/** A type that refers to itself is compiled when the first value of it is tested. */
function compileLater(type: SchemaType & { readonly kind: 'lazy' }): Test {
  return (value) => {
    let test = compiled.get(type);
    if (test === undefined) {
      test = compile(type.resolve());
      compiled.set(type, test);
    }
    return test(value);
  };
}
