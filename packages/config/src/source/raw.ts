import type { OptionSources } from '../built-config.ts';
import type { KeyOf, KnownOption, Option, OptionValues } from '../options/index.ts';

/** The decoded values of one source by option key. Unset options are missing. */
export type RawConfig = ReadonlyMap<string, unknown>;

const EMPTY_VALUES: Partial<OptionValues> = {
  string: '',
  bool: false,
  int: 0,
  float: 0,
  duration: 0,
  strings: [],
  stringMap: {},
  map: {},
  maps: [],
};

/**
 * Merges sources in their order: lists are appended, maps are merged by key, and other values are replaced. The operation is associative,
 * so files can be merged in any grouping.
 */
export function mergeRaw(sources: readonly RawConfig[]): RawConfig {
  const merged = new Map<string, unknown>();
  for (const source of sources) {
    for (const [key, value] of source) merged.set(key, mergeValue(merged.get(key), value));
  }
  return merged;
}

function mergeValue(earlier: unknown, later: unknown): unknown {
  if (Array.isArray(earlier) && Array.isArray(later)) return [...(earlier as unknown[]), ...(later as unknown[])];
  if (isPlainMap(earlier) && isPlainMap(later)) return Object.assign(Object.create(null) as object, earlier, later);
  return later;
}

/** True for the value of a map option, which has no prototype. Decoded definitions have one, and replace each other as a whole. */
function isPlainMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === null;
}

/** Keeps the values in private fields, so that printing or serialising a configuration does not show the secrets among them. */
export class MergedSources implements OptionSources {
  readonly #values: RawConfig;
  readonly #written: RawConfig;

  constructor(values: RawConfig, written: RawConfig) {
    this.#values = values;
    this.#written = written;
  }

  get(key: string): unknown {
    return this.#values.get(key);
  }

  getWritten(key: string): unknown {
    return this.#written.get(key);
  }
}

/** Typed access to a merged configuration; a key of the wrong type does not compile. */
export class RawReader {
  readonly #values: RawConfig;

  constructor(values: RawConfig) {
    this.#values = values;
  }

  isSet(key: KnownOption['key']): boolean {
    return this.#values.has(key);
  }

  /** The value of any option, which is empty when no source sets it. */
  read({ key, type }: Option): unknown {
    return this.#values.get(key) ?? EMPTY_VALUES[type];
  }

  string(key: KeyOf<'string'>): string {
    return (this.#values.get(key) as string | undefined) ?? '';
  }

  /** The value; undefined when no source sets it. */
  maybeBoolean(key: KeyOf<'bool'>): boolean | undefined {
    return this.#values.get(key) as boolean | undefined;
  }

  boolean(key: KeyOf<'bool'>): boolean {
    return this.maybeBoolean(key) ?? false;
  }

  integer(key: KeyOf<'int'>): number {
    return (this.#values.get(key) as number | undefined) ?? 0;
  }

  float(key: KeyOf<'float'>): number {
    return (this.#values.get(key) as number | undefined) ?? 0;
  }

  durationMs(key: KeyOf<'duration'>): number {
    return (this.#values.get(key) as number | undefined) ?? 0;
  }

  strings(key: KeyOf<'strings'>): readonly string[] {
    return (this.#values.get(key) as readonly string[] | undefined) ?? [];
  }

  stringMap(key: KeyOf<'stringMap'>): Readonly<Record<string, string>> {
    return (this.#values.get(key) as Record<string, string> | undefined) ?? {};
  }

  map(key: KeyOf<'map'>): Readonly<Record<string, unknown>> {
    return (this.#values.get(key) as Record<string, unknown> | undefined) ?? {};
  }

  maps(key: KeyOf<'maps'>): readonly Readonly<Record<string, unknown>>[] {
    return (this.#values.get(key) as Record<string, unknown>[] | undefined) ?? [];
  }

  /** The definitions under `service`/`services` or `check`/`checks`, decoded by their schema. */
  definitions<T>(key: 'services' | 'checks'): readonly T[] {
    return (this.#values.get(key) as T[] | undefined) ?? [];
  }
}
