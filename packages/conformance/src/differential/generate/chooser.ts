import { type Random, randomInteger } from '@lictor/base';

/** The pools of names are small, so that requests often concern the objects of earlier ones. */
export const NODES = ['n1', 'n2', 'n3'] as const;
export const SERVICES = ['web', 'db', 'api'] as const;
export const AGENT_SERVICES = ['front', 'back', 'cache'] as const;
export const SESSIONS = ['s1', 's2', 's3'] as const;
export const KEYS = ['a', 'a/b', 'a/b/c', 'a/', 'b', 'b/x', 'sp%20ace', '%C3%BC', 'q%3Fr'] as const;
export const CHECK_STATUSES = ['passing', 'warning', 'critical'] as const;

/** Makes random choices from a seed. */
export class Chooser {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  pick<T>(options: readonly T[]): T {
    return options[randomInteger(this.#random, options.length)]!;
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
