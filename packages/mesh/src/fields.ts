import {
  always,
  boolean,
  duration,
  float,
  integer,
  list as listOf,
  nanoseconds,
  nullWhenEmpty,
  object,
  optional,
  type OptionalSchema,
  port,
  record as recordOf,
  type Schema,
  string,
  tag,
  unknown,
} from '@lictor/protocol/internal';

/** The building blocks of the schemas of config entries. The helpers below describe how a field appears in an entry's JSON. */
export { always as kept, boolean, duration, float, integer, nanoseconds, object, port, string };

export const MAX_ITEMS = 10_000;

export const list = <T>(item: Schema<T>): Schema<T[]> => nullWhenEmpty(listOf(item, MAX_ITEMS));
export const record = <T>(item: Schema<T>): Schema<Record<string, T>> => nullWhenEmpty(recordOf(item));
/** A map that only proxies interpret. */
export const opaque = (): Schema<Record<string, unknown>> => record(unknown());
/** An optional field, like a pointer in Go: a value that was set is never omitted, even if it is zero. */
export const pointer = <T>(field: Schema<T>): OptionalSchema<T> => tag({ json: 'present' }, optional(field));
/** An optional field that is null in JSON when it is absent. */
export const nullPointer = <T>(field: Schema<T>): OptionalSchema<T> => always(optional(field));
/** An optional block that takes effect by its presence alone, so that an empty one is not stored (see `config-entry/empty-values.ts`). */
export const toggle = <T>(field: Schema<T>): OptionalSchema<T> => tag({ isToggle: true }, pointer(field));
/** A field that filter expressions cannot select. */
export const unselectable = <S extends Schema<unknown>>(field: S): S => tag({ isSelectable: false }, field);

/** Fields of every config entry. */
export const commonFields = {
  /** The kind was already used to find the definition. */
  Kind: string(),
  Name: string(),
  Meta: record(string()),
  /** Clients that edit an entry send the hash back. It is computed again. */
  Hash: unselectable(integer()),
  CreateIndex: unselectable(integer()),
  ModifyIndex: unselectable(integer()),
};
