import type { ConfigEntryKind } from '@lictor/protocol/internal';
import type { DecodedEntries } from './kinds/index.ts';

/** The fields that hold durations. Their decoded type is `number` like that of a count, so a test compares this list with the schemas. */
export type DurationField =
  | 'BaseEjectionTime'
  | 'BaseInterval'
  | 'CacheDuration'
  | 'ConnectTimeout'
  | 'IdleTimeout'
  | 'Interval'
  | 'MaxInterval'
  | 'RequestTimeout'
  | 'TTL';

/** The form in which a decoded value is written. Any field may be left out. A duration is text, because a number would mean nanoseconds. */
type Written<T> = T extends readonly (infer Item)[]
  ? readonly Written<Item>[]
  : T extends object
    ? string extends keyof T
      ? { readonly [key: string]: Written<T[keyof T]> }
      : { readonly [Field in keyof T]?: (Field extends DurationField ? string : Written<T[Field]>) | undefined }
    : T;

/** The kinds `mesh` and `proxy-defaults` have one entry each, whose name is fixed. */
type Naming<Kind> = Kind extends 'mesh'
  ? { readonly Name?: 'mesh' }
  : Kind extends 'proxy-defaults'
    ? { readonly Name?: 'global' }
    : { readonly Name: string };

/**
 * A config entry for writing, with exactly the fields of its kind, such as `TypedConfigEntry<'service-splitter'>`. Without a parameter it is
 * an entry of any kind. Durations are text, such as `'1.5s'`.
 */
export type TypedConfigEntry<Kind extends ConfigEntryKind = ConfigEntryKind> = Kind extends unknown
  ? { readonly Kind: Kind } & Naming<Kind> & Written<Omit<DecodedEntries[Kind], 'Kind' | 'Name'>>
  : never;
