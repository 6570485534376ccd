/**
 * What a schema decodes to, as data. Guards, encoders, hashes and tables of fields are derived from it, each by one small function that is
 * compiled once per type.
 *
 * 1. It describes the complete decoded value, as memory, log entries and snapshots hold it, and not the spellings that decoding accepts.
 * 2. A type that refers to itself does so through `lazy`, whose `resolve` returns the same object each time.
 */
export type SchemaType =
  /** `words` are the only valid values, where there is a closed set. */
  | { readonly kind: 'string'; readonly words?: readonly string[] }
  | { readonly kind: 'boolean' }
  /** A safe integer from `min` to `max`. */
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  /** A number, or a bigint where a number is not exact. */
  | { readonly kind: 'uint64' }
  | { readonly kind: 'float' }
  /** A number of milliseconds, also a fraction. Its JSON is text such as `"5s"`, or a number of nanoseconds. */
  | { readonly kind: 'duration'; readonly isNumberInJson?: boolean }
  /** A Uint8Array. */
  | { readonly kind: 'bytes'; readonly isNullWhenEmpty?: boolean }
  /** Any value. */
  | { readonly kind: 'opaque' }
  | { readonly kind: 'list'; readonly item: SchemaType; readonly isNullWhenEmpty?: boolean }
  /** An object with free keys. */
  | { readonly kind: 'record'; readonly item: SchemaType; readonly isNullWhenEmpty?: boolean }
  | { readonly kind: 'object'; readonly fields: Readonly<Record<string, SchemaField>>; readonly json?: ObjectJson }
  /** Null or a value of the inner type. */
  | { readonly kind: 'nullable'; readonly inner: SchemaType }
  | { readonly kind: 'lazy'; readonly resolve: () => SchemaType };

export interface SchemaField extends FieldTags {
  readonly type: SchemaType;
  /** Whether the property may be absent. */
  readonly isOptional: boolean;
}

/** The properties of a field other than its type, like the tags of a struct field in Go. */
export interface FieldTags {
  /** When the field appears in JSON, optionally for each form of an answer. Default: `set`. */
  readonly json?: JsonRules;
  /** False for a field that filter expressions cannot select. */
  readonly isSelectable?: boolean;
  /**
   * The feature level of the first version that stores an optional field of a catalog row (`packages/server/src/fsm/features.ts`). All
   * servers leave the field out until each of them knows it.
   */
  readonly since?: number;
  /** False for a field that Consul leaves out of its content hashes. */
  readonly isHashed?: boolean;
  /** True for an optional block of a config entry that takes effect by its presence alone. It is not stored when it sets nothing. */
  readonly isToggle?: boolean;
}

/** The settings for an object's JSON as a whole. */
export interface ObjectJson {
  /** The name of Consul's Go type, which is part of content hashes. */
  readonly goName?: string;
  /** By the form of an answer, the fields that come first there. The others follow in the order of the description. */
  readonly order?: Readonly<Record<string, readonly string[]>>;
}

/**
 * When an object's JSON has a field:
 * - `set`: unless it is zero, or an empty list or map, as with Go's `omitempty`. Objects are always written.
 * - `nonempty`: unless its own JSON would be empty. This is for objects that are pointers in Consul.
 * - `present`: unless it is absent. Zero is written.
 * - `always`: also when it is absent, as null.
 * - `filled`: also when it is absent or null, as an empty object.
 * - `never`
 */
export type JsonRule = 'set' | 'nonempty' | 'present' | 'always' | 'filled' | 'never';
export type JsonRules = JsonRule | Readonly<Record<string, JsonRule>>;
