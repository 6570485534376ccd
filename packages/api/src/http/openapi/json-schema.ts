export type JsonSchema = Readonly<Record<string, unknown>>;

type OptionalKey<T> = { [Key in keyof T]-?: object extends Pick<T, Key> ? Key : never }[keyof T];
type Properties<Key extends PropertyKey> = Readonly<Record<Key, JsonSchema>>;

export const text = { type: 'string' };
export const integer = { type: 'integer' };
export const number = { type: 'number' };
export const boolean = { type: 'boolean' };
export const time = { type: 'string', format: 'date-time' };

export const listOf = (items: JsonSchema): JsonSchema => ({ type: 'array', items });
export const enumOf = (...values: readonly string[]): JsonSchema => ({ type: 'string', enum: values });
export const orNull = (schema: JsonSchema): JsonSchema => ({ anyOf: [schema, { type: 'null' }] });

/** The schema of the type `T`. It does not compile while it lacks one of the type's fields, or has another. */
export function objectOf<T>(
  required: Properties<Exclude<keyof T, OptionalKey<T>>>,
  ...[optional]: [OptionalKey<T>] extends [never] ? [] : [Properties<OptionalKey<T>>]
): JsonSchema {
  return { type: 'object', required: Object.keys(required), properties: { ...required, ...optional } };
}
