import { type Schema, type SchemaType, typeOf } from '@lictor/protocol/internal';

/**
 * Describes the fields of one type of object for filters, like the types that go-bexpr derives from Go structs: the valid selectors, their
 * operators, and how to read the value from Lictor's object.
 */
export type FieldType =
  | { readonly kind: 'string' | 'int' | 'bool' | 'float' }
  | { readonly kind: 'list'; readonly item: FieldType }
  /** A map with arbitrary keys. */
  | { readonly kind: 'map'; readonly value: FieldType }
  | FilterType;

/** The type of the objects that `compileFilter` gets. */
export interface FilterType {
  readonly kind: 'struct';
  readonly fields: Readonly<Record<string, FilterField>>;
}

export interface FilterField {
  readonly type: FieldType;
  /** Reads the field from the object that has it. */
  readonly get: (owner: Readonly<Record<string, unknown>>) => unknown;
}

export const STRING: FieldType = { kind: 'string' };
export const INT: FieldType = { kind: 'int' };
export const BOOL: FieldType = { kind: 'bool' };
export const STRING_LIST: FieldType = { kind: 'list', item: STRING };
export const STRING_MAP: FieldType = { kind: 'map', value: STRING };

/** A struct. A field is read from the property of the same name unless it is given as a `FilterField`. */
export function fields(types: Readonly<Record<string, FieldType | FilterField>>): FilterType {
  const out: Record<string, FilterField> = {};
  for (const [name, entry] of Object.entries(types)) out[name] = 'get' in entry ? entry : { type: entry, get: (owner) => owner[name] };
  return { kind: 'struct', fields: out };
}

/** Reads a nested property: `at(STRING, 'service', 'Service')`. */
export function at(type: FieldType, ...path: readonly string[]): FilterField {
  return {
    type,
    get: (owner) => {
      let current: unknown = owner;
      for (const step of path) {
        if (typeof current !== 'object' || current === null) return undefined;
        current = (current as Record<string, unknown>)[step];
      }
      return current;
    },
  };
}

/**
 * Derives the selectors of an API type from its schema: all fields except those that are opaque or tagged as not selectable.
 * @param special field types that replace the derived ones
 */
export function fieldsOf(
  schema: Schema<unknown>,
  special: ReadonlyMap<SchemaType, FieldType> = new Map(),
): Readonly<Record<string, FieldType>> {
  return selectable(typeOf(schema), special);
}

function selectable(type: SchemaType, special: ReadonlyMap<SchemaType, FieldType>): Readonly<Record<string, FieldType>> {
  const out: Record<string, FieldType> = {};
  if (type.kind !== 'object') return out;
  for (const [name, field] of Object.entries(type.fields)) {
    const selected = field.isSelectable === false || field.json === 'never' ? undefined : toFieldType(field.type, special);
    if (selected !== undefined) out[name] = selected;
  }
  return out;
}

function toFieldType(type: SchemaType, special: ReadonlyMap<SchemaType, FieldType>): FieldType | undefined {
  const known = special.get(type);
  if (known !== undefined) return known;
  switch (type.kind) {
    case 'string':
      return STRING;
    case 'boolean':
      return BOOL;
    case 'integer':
      return INT;
    case 'duration':
      return type.isNumberInJson ? INT : undefined;
    case 'float':
      return { kind: 'float' };
    case 'nullable':
      return toFieldType(type.inner, special);
    case 'list': {
      const item = toFieldType(type.item, special);
      return item && { kind: 'list', item };
    }
    case 'record': {
      const value = toFieldType(type.item, special);
      return value && { kind: 'map', value };
    }
    case 'object':
      return fields(selectable(type, special));
    default:
      return undefined;
  }
}
