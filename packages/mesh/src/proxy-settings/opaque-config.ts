import { foldKey, parseDuration } from '@lictor/protocol/internal';

/** Reports a part of the configuration that is ignored. */
export type Warn = (problem: string) => void;

export const NS_PER_MS = 1e6;
const MAX_COUNT = 2 ** 32 - 1;

/** Reads the `config` of a proxy or an upstream, which the catalog keeps as it was written. A setting that is absent or unusable is undefined. */
export class OpaqueConfig {
  readonly #values: ReadonlyMap<string, unknown>;
  readonly #warn: Warn;

  constructor(block: unknown, warn: Warn) {
    this.#values = new Map(fieldsOf(block).map(([key, value]) => [foldKey(key), value]));
    this.#warn = warn;
  }

  block(key: string): OpaqueConfig {
    return new OpaqueConfig(this.#values.get(foldKey(key)), this.#warn);
  }

  /** Returns the blocks inside a block whose keys are names that the user has chosen. */
  namedBlocks(key: string): readonly (readonly [string, OpaqueConfig])[] {
    return fieldsOf(this.#values.get(foldKey(key))).map(([name, block]) => [name, new OpaqueConfig(block, this.#warn)]);
  }

  text(key: string): string | undefined {
    return this.#read(key, 'text', (value) => (typeof value === 'string' ? value : undefined)) || undefined;
  }

  flag(key: string): boolean {
    const parse = (value: unknown) => [true, false].find((truth) => value === truth || value === String(truth));
    return this.#read(key, 'true or false', parse) ?? false;
  }

  count(key: string): number | undefined {
    return this.number(key, 'a whole number', (value) => Number.isInteger(value) && value >= 0 && value <= MAX_COUNT);
  }

  percent(key: string): number | undefined {
    return this.number(key, 'a number from 0 to 100', (value) => value >= 0 && value <= 100);
  }

  number(key: string, expected: string, isValid: (value: number) => boolean): number | undefined {
    return this.#read(key, expected, (value) => {
      const parsed = typeof value === 'string' && value.trim() !== '' ? Number(value) : value;
      return typeof parsed === 'number' && isValid(parsed) ? parsed : undefined;
    });
  }

  /** Reads a duration. A plain number means nanoseconds, as in Go. */
  durationMs(key: string): number | undefined {
    return this.#read(key, 'a duration such as "5s"', (value) => {
      if (typeof value !== 'number' && typeof value !== 'string') return undefined;
      const ms = typeof value === 'number' ? value / NS_PER_MS : parseDuration(value);
      return ms !== undefined && ms >= 0 ? ms : undefined;
    });
  }

  #read<T>(key: string, expected: string, parse: (value: unknown) => T | undefined): T | undefined {
    const value = this.#values.size === 0 ? undefined : this.#values.get(foldKey(key));
    if (value === undefined || value === null) return undefined;
    const parsed = parse(value);
    if (parsed === undefined) this.#warn(`${key} must be ${expected}, not ${JSON.stringify(value)}`);
    return parsed;
  }
}

/** HCL turns a block into a list of objects. */
function fieldsOf(block: unknown): [string, unknown][] {
  return Array.isArray(block) ? block.flatMap((fields) => Object.entries(fields ?? {})) : Object.entries(block ?? {});
}
