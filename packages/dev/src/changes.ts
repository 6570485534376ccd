import { isDeepStrictEqual } from 'node:util';

/** What differs between two lists. `added` and `changed` have items of the new list, and `removed` those of the old one. */
export interface ListChanges<T> {
  readonly added: readonly T[];
  readonly changed: readonly T[];
  readonly removed: readonly T[];
}

export function compareLists<T>(
  before: readonly T[],
  after: readonly T[],
  idOf: (item: T) => string,
  contentOf: (item: T) => unknown,
): ListChanges<T> {
  const old = new Map(before.map((item) => [idOf(item), contentOf(item)]));
  const kept = new Set(after.map(idOf));
  return {
    added: after.filter((item) => !old.has(idOf(item))),
    changed: after.filter((item) => old.has(idOf(item)) && !isDeepStrictEqual(old.get(idOf(item)), contentOf(item))),
    removed: before.filter((item) => !kept.has(idOf(item))),
  };
}

/** Returns one line for each change, such as `added web`. */
export function describeChanges<T>({ added, changed, removed }: ListChanges<T>, nameOf: (item: T) => string): string[] {
  return Object.entries({ added, changed, removed }).flatMap(([verb, items]) => items.map((item) => `${verb} ${nameOf(item)}`));
}
