import type { RaftIndex } from '@lictor/protocol/internal';
import { OrderedMap } from './ordered-map.ts';
import { KEY_SEPARATOR, type Table } from './types.ts';

/** The rows that a secondary index maps to one value. Immutable. */
export interface Bucket {
  /** The number of rows in the bucket. */
  readonly count: number;
  /** The log index of the last write or removal of a row in the bucket. */
  readonly index: number;
}

/** One secondary index of a table. */
export interface IndexState {
  readonly name: string;
  /** `table/index`: the group under which `Dependencies` lists this index. */
  readonly group: string;
  readonly values: (row: RaftIndex) => readonly string[];
  /** Rows by `entryKey(value, primary key)`. */
  readonly entries: OrderedMap<RaftIndex>;
  /** The buckets by value. An empty bucket is dropped, and queries for its value then carry the index `extinction`. */
  readonly buckets: OrderedMap<Bucket>;
  /** The last log index at which any bucket became empty; 0 for never. */
  extinction: number;
}

/**
 * The rows of one table with everything derived from them.
 *
 * 1. `index` is the highest log index at which a row was written or removed.
 * 2. `tombstones` maps removed keys to the index of their removal, until they are reaped; a key is never in both maps.
 * 3. No read of the table has an index below `floor`. It is 0 unless the rows were imported from Consul, whose answers had higher indexes.
 */
export interface TableState {
  readonly name: string;
  readonly rows: OrderedMap<RaftIndex>;
  readonly tombstones: OrderedMap<number>;
  readonly indexes: readonly IndexState[];
  index: number;
  readonly floor?: number | undefined;
}

export function createTableState(table: Table<never>): TableState {
  const indexes = Object.entries(table.indexes).map(
    ([name, values]): IndexState => ({
      name,
      group: `${table.name}/${name}`,
      values: values as IndexState['values'],
      entries: new OrderedMap<RaftIndex>(),
      buckets: new OrderedMap<Bucket>(),
      extinction: 0,
    }),
  );
  return { name: table.name, rows: new OrderedMap<RaftIndex>(), tombstones: new OrderedMap<number>(), indexes, index: 0, floor: 0 };
}

/** Copies in O(1): both states share tree nodes until one of them is written. */
export function cloneTableState(state: TableState): TableState {
  return {
    name: state.name,
    rows: state.rows.clone(),
    tombstones: state.tombstones.clone(),
    indexes: state.indexes.map((index) => ({ ...index, entries: index.entries.clone(), buckets: index.buckets.clone() })),
    index: state.index,
    floor: state.floor,
  };
}

export function indexNamed(state: TableState, name: string): IndexState {
  for (const index of state.indexes) if (index.name === name) return index;
  throw new Error(`table ${state.name} has no index ${name}`);
}

/**
 * Orders the entries of one value next to each other, by primary key. Values that contain the separator are escaped, so no value's range
 * contains another's.
 */
export function entryKey(value: string, primaryKey: string): string {
  return entryPrefix(value) + primaryKey;
}

export function entryPrefix(value: string): string {
  const escaped = value.includes(KEY_SEPARATOR) ? value.replaceAll(KEY_SEPARATOR, `${KEY_SEPARATOR}\u0001`) : value;
  return `${escaped}${KEY_SEPARATOR}${KEY_SEPARATOR}`;
}
