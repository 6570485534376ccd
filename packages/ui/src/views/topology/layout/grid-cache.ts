import type { PlainGraph } from './arrange.ts';
import { extend, type StoredGrid } from './extend.ts';

/** A change of `StoredGrid` needs a new key, because a tab outlives an upgrade of the agent. */
const STORAGE_KEY = 'lictor-topology-1';
const MAX_GRIDS = 100;

type Store = Pick<Storage, 'getItem' | 'setItem'>;

/** Keeps the grids that a tab has shown, so that services stay in place through changes of the mesh and through a reload. */
export class GridCache {
  readonly #store: Store;
  readonly #grids: Map<string, StoredGrid>;

  constructor(store: Store) {
    this.#store = store;
    this.#grids = new Map(JSON.parse(store.getItem(STORAGE_KEY) ?? '[]') as [string, StoredGrid][]);
  }

  /** Returns a grid for each part of a view. A grid is the same object for as long as it is unchanged. */
  gridsOf(view: string, parts: ReadonlyMap<string, PlainGraph>): ReadonlyMap<string, StoredGrid> {
    const grids = new Map(Array.from(parts, ([name, graph]) => [name, extend(this.#grids.get(`${view}\n${name}`), graph)]));
    if ([...grids].every(([name, grid]) => grid === this.#grids.get(`${view}\n${name}`))) return grids;
    for (const [name, grid] of grids) {
      this.#grids.delete(`${view}\n${name}`);
      this.#grids.set(`${view}\n${name}`, grid);
    }
    for (const key of [...this.#grids.keys()].slice(0, -Math.max(MAX_GRIDS, grids.size))) this.#grids.delete(key);
    this.#save();
    return grids;
  }

  forget(): void {
    this.#grids.clear();
    this.#save();
  }

  #save(): void {
    try {
      this.#store.setItem(STORAGE_KEY, JSON.stringify([...this.#grids]));
    } catch {
      // With a full storage, the positions last only until a reload.
    }
  }
}
