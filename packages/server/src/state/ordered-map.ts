import BTreeModule from 'sorted-btree';
import { bulkLoad } from 'sorted-btree/extended/bulkLoad.js';
import unionModule from 'sorted-btree/extended/union.js';

type BTreeOf<V> = InstanceType<typeof BTreeModule.default<string, V>>;
/** `sorted-btree` is CommonJS: Node exposes its class as `default` of the default import, bundlers and vitest as the import itself. */
const BTree = (typeof (BTreeModule as unknown) === 'function' ? BTreeModule : BTreeModule.default) as typeof BTreeModule.default;
const union = (typeof (unionModule as unknown) === 'function' ? unionModule : unionModule.default) as typeof unionModule.default;

/** Entries per tree node: larger nodes scan faster, smaller ones copy faster after a clone. */
const MAX_NODE_SIZE = 32;
/** The number of entries that a loader adds at once, which takes well under a millisecond. */
const RUN_ENTRIES = 2048;

/**
 * A map from strings to values in key order (UTF-16 code units), cloned in O(1): the clone and the original share tree nodes, and the first
 * write to either copies the nodes on its path.
 */
export class OrderedMap<V> {
  #tree: BTreeOf<V> = new BTree<string, V>(undefined, compareKeys, MAX_NODE_SIZE);

  get size(): number {
    return this.#tree.size;
  }

  get(key: string): V | undefined {
    return this.#tree.get(key);
  }

  set(key: string, value: V): void {
    this.#tree.set(key, value);
  }

  /** Sets keys that are in strictly ascending order. It builds their nodes directly, without a search for each. */
  setAscending(keys: string[], values: V[]): void {
    this.#tree = union(this.#tree, bulkLoad(keys, values, MAX_NODE_SIZE, compareKeys), (_key: string, _old: V, value: V) => value);
  }

  /** False when there was no such key. */
  delete(key: string): boolean {
    return this.#tree.delete(key);
  }

  clone(): OrderedMap<V> {
    const clone = new OrderedMap<V>();
    clone.#tree = this.#tree.clone();
    return clone;
  }

  /** Visits every key that starts with `prefix`, in key order. The map must not change during the visit. */
  forEach(prefix: string, visit: (value: V, key: string) => void): void {
    if (prefix === '') {
      this.#tree.forEach(visit);
      return;
    }
    const end = prefixEnd(prefix);
    if (end !== undefined) {
      this.#tree.forRange(prefix, end, false, (key, value) => visit(value, key));
      return;
    }
    for (const [key, value] of this.#tree.entries(prefix)) {
      if (!key.startsWith(prefix)) return;
      visit(value, key);
    }
  }

  /** The entries from `firstKey` on, in key order, so that a map can be read in slices. */
  entries(firstKey = ''): IterableIterator<[string, V]> {
    return this.#tree.entries(firstKey);
  }
}

/** Fills a map with entries that mostly arrive in key order. The map has all of them after `flush`. */
export class OrderedMapLoader<V> {
  readonly #map: OrderedMap<V>;
  #keys: string[] = [];
  #values: V[] = [];
  #highest: string | undefined;

  constructor(map: OrderedMap<V>) {
    this.#map = map;
  }

  add(key: string, value: V): void {
    if (this.#highest !== undefined && key <= this.#highest) {
      this.flush();
      this.#map.set(key, value);
      return;
    }
    this.#highest = key;
    this.#values.push(value);
    if (this.#keys.push(key) === RUN_ENTRIES) this.flush();
  }

  flush(): void {
    if (this.#keys.length === 0) return;
    this.#map.setAscending(this.#keys, this.#values);
    this.#keys = [];
    this.#values = [];
  }
}

/** Compares by code unit: `localeCompare` is slower and depends on the machine's locale. */
function compareKeys(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** The smallest string above every string that starts with `prefix`; undefined when there is none. */
function prefixEnd(prefix: string): string | undefined {
  const lastUnit = prefix.charCodeAt(prefix.length - 1);
  if (lastUnit === 0xffff) return undefined;
  return prefix.slice(0, -1) + String.fromCharCode(lastUnit + 1);
}
