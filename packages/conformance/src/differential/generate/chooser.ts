import { type Random, randomInteger } from '@lictor/base';

/** Makes random choices from a seed. */
export class Chooser {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  pick<T>(options: readonly [T, ...T[]]): T {
    return options[randomInteger(this.#random, options.length)] ?? options[0];
  }

  /** Returns true in `percent` of all calls. */
  chance(percent: number): boolean {
    return this.#random.float() * 100 < percent;
  }

  /** Returns an integer from `low` to `high`, both included. */
  integer(low: number, high: number): number {
    return low + randomInteger(this.#random, high - low + 1);
  }

  /** Returns each option with a chance of one half, in the given order. */
  some<T>(options: readonly T[]): T[] {
    return options.filter(() => this.chance(50));
  }

  /** Returns an optional part of an object, for example `...maybe(30, () => ({ Tags: [] }))`. */
  maybe<T extends object>(percent: number, make: () => T): T | Record<string, never> {
    return this.chance(percent) ? make() : {};
  }
}
