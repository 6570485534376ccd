import { foldName } from '@lictor/protocol/internal';

/** A row of the catalog, with the name of its service. */
type Row = readonly [name: string, modifyIndex: number];

/** No list has this version, so the next one reports the name. */
const UNSETTLED = '';

/** Remembers which rows each name had when it was last read, so that a list of all rows shows which names to read again. */
export class Versions {
  readonly #seen = new Map<string, string>();

  /** Call this before a name is read or written, because a list that arrives meanwhile may already show a later change. */
  unsettle(name: string): void {
    this.#seen.set(name, UNSETTLED);
  }

  settle(name: string, modifyIndexes: readonly number[]): void {
    if (modifyIndexes.length === 0) this.#seen.delete(name);
    else this.#seen.set(name, versionOf(modifyIndexes));
  }

  /** Returns the names, in small letters, whose rows in a list of all are not those that were read. */
  changedIn(rows: readonly Row[]): string[] {
    const listed = Map.groupBy(rows, ([name]) => foldName(name));
    const isChanged = (name: string): boolean => this.#seen.get(name) !== versionOf(listed.get(name)?.map(([, index]) => index) ?? []);
    return [...new Set([...listed.keys(), ...this.#seen.keys()])].filter(isChanged);
  }
}

/** A write raises the highest index, and a removal lowers the count. */
function versionOf(modifyIndexes: readonly number[]): string {
  return `${modifyIndexes.length} ${modifyIndexes.reduce((a, b) => Math.max(a, b), 0)}`;
}
