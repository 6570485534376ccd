import { isObject } from '@lictor/base';
import type { BuiltConfig } from './built-config.ts';
import { ALL_OPTIONS, type KnownOption, type OptionValues } from './options/index.ts';
import type { RawReader } from './source/index.ts';

/** The name of a field that lies directly below `Prefix`, or `never`. */
type NameBelow<Prefix extends string, Field> = Field extends `${Prefix}${infer Name}` ? Exclude<Name, `${string}.${string}`> : never;
type GroupOf<Field> = Field extends `${infer Group}.${string}` ? Group : never;
type OptionFields<Prefix extends string> = {
  readonly [Each in KnownOption as NameBelow<Prefix, Each['field']>]: OptionValues[Each['type']];
};
type OptionGroups = { readonly [Group in GroupOf<KnownOption['field']>]: OptionFields<`${Group}.`> };

/**
 * The agent's complete, frozen configuration with all defaults: the fields that are computed, and those that options name in `field`. It is
 * built from flags and files at start and at each reload (load.ts). docs/reference/config.md lists the options by their names in files.
 */
export type RuntimeConfig = BuiltConfig & OptionFields<''> & OptionGroups;

/** Adds the fields that options name, unless the configuration has them. */
export function withOptionFields(config: BuiltConfig, raw: RawReader): RuntimeConfig;
export function withOptionFields(config: BuiltConfig, raw: RawReader): BuiltConfig {
  for (const option of ALL_OPTIONS) {
    const { field } = option;
    if (field !== undefined && fieldOf(config, field) === undefined) config = withValueAt(config, field.split('.'), raw.read(option));
  }
  return config;
}

/** Reads a field by its dotted path. */
export function fieldOf(config: object, field: string): unknown {
  return field.split('.').reduce<unknown>((parent, name) => (isObject(parent) ? parent[name] : undefined), config);
}

/** A copy of `parent` with another value at `path`. The copy of a frozen object is frozen. */
export function withValueAt<T extends object>(parent: T, [name = '', ...rest]: readonly string[], value: unknown): T {
  const child = rest.length === 0 ? value : withValueAt(Reflect.get(parent, name) as object, rest, value);
  const copy = { ...parent, [name]: child };
  return Object.isFrozen(parent) ? Object.freeze(copy) : copy;
}
