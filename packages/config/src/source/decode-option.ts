import { checkDefinition, decode, DecodeError, schema, serviceDefinition } from '@lictor/protocol/internal';
import { ALL_OPTIONS, type Option, type OptionType } from '../options/index.ts';
import type { RawConfig } from './raw.ts';

const SCHEMAS: Readonly<Record<OptionType, schema.Schema<unknown>>> = {
  string: schema.string(),
  bool: schema.boolean(),
  int: schema.integer(),
  float: schema.float(),
  duration: schema.duration(),
  strings: schema.list(schema.string()),
  stringMap: schema.record(schema.string()),
  map: schema.record(schema.unknown()),
  maps: schema.list(schema.record(schema.unknown())),
  service: serviceDefinition,
  services: schema.list(serviceDefinition),
  check: checkDefinition,
  checks: schema.list(checkDefinition),
};
const SCALARS: ReadonlySet<OptionType> = new Set(['string', 'bool', 'int', 'float', 'duration']);
/** Consul's files may have this field in a service, where nothing reads it. */
const IGNORED_FIELD = /(?:^|\.)expose(?:\.0)?\.port$/i;
const AS_TYPED: schema.DecodeSource = { literalOf: () => undefined };

/**
 * Decodes an option's value by Consul's rules for files: types are not converted, unknown keys are errors, and one block may stand for a
 * list.
 * @returns the decoded value; `service` and `check` become a list with one item, so that they merge with `services` and `checks`
 * @throws DecodeError whose path begins after the option's key
 */
export function decodeOption(option: Option, value: unknown, warn?: (warning: string) => void): unknown {
  const single: unknown = SCALARS.has(option.type) && Array.isArray(value) && value.length === 1 ? value[0] : value;
  const isAbsent = (key: string, _value: unknown, _type: unknown, path: readonly string[]): boolean => {
    const isIgnored = IGNORED_FIELD.test([...path, key].join('.'));
    if (isIgnored) warn?.('"proxy.expose.port" is accepted and ignored, because each path has its own listener_port, as in Consul');
    return isIgnored;
  };
  const decoded = decode(SCHEMAS[option.type], single, { unknownKeys: 'error', source: AS_TYPED, isAbsent });
  if (option.type === 'duration' && (decoded as number) < 0) throw new DecodeError([], 'a duration cannot be negative here');
  return option.type === 'service' || option.type === 'check' ? [decoded] : decoded;
}

/** The defaults of the option table, with those of -dev when it is set. */
export function defaultSource(isDevMode: boolean): RawConfig {
  const values = new Map<string, unknown>();
  for (const entry of ALL_OPTIONS as readonly Option[]) {
    const written = isDevMode && entry.dev !== undefined ? entry.dev : entry.default;
    if (written !== undefined && entry.status !== 'enterprise') values.set(entry.key, decodeOption(entry, written));
  }
  return values;
}
