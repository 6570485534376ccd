import type { RaftIndex } from '@lictor/protocol/internal';
import { entryPrefix, indexNamed, type TableState } from './table-state.ts';
import type { Dependencies, NamesByGroup, StateReader, Table } from './types.ts';

/** The tables that a reader reads: those of the live store or of a snapshot. */
export interface TableSource {
  readonly appliedIndex: number;
  table(table: Table<never>): TableState;
}

/** The reader over a `TableSource`. With `track` off it computes only the index, which is enough for a query that does not block. */
export class TableReader implements StateReader {
  protected readonly source: TableSource;
  readonly #track: boolean;
  #index = 0;
  #rows = 0;
  #tables: Set<string> | undefined;
  #peeked: Set<string> | undefined;
  #keys: Names | undefined;
  #values: Names | undefined;
  #prefixes: Names | undefined;

  constructor(source: TableSource, track = true) {
    this.source = source;
    this.#track = track;
  }

  get appliedIndex(): number {
    return this.source.appliedIndex;
  }

  /** The number of rows read: an estimate of what an answer costs to compute and to keep. */
  get rowsRead(): number {
    return this.#rows;
  }

  get<Row extends RaftIndex>(table: Table<Row>, key: string): Row | undefined {
    const state = this.source.table(table);
    const row = state.rows.get(key) as Row | undefined;
    this.#rows++;
    this.#note(state, row === undefined ? state.index : row.ModifyIndex);
    if (this.#track) addName((this.#keys ??= new Map()), state.name, key);
    return row;
  }

  scan<Row extends RaftIndex>(table: Table<Row>, prefix = '', isVisible?: (key: string) => boolean): Row[] {
    const state = this.source.table(table);
    const rows: Row[] = [];
    if (prefix === '' && isVisible === undefined) {
      state.rows.forEach('', (row) => rows.push(row as Row));
      this.#rows += rows.length;
      this.#noteTable(state);
      return rows;
    }
    let highest = 0;
    state.rows.forEach(prefix, (row, key) => {
      if (isVisible?.(key) === false) return;
      rows.push(row as Row);
      if (row.ModifyIndex > highest) highest = row.ModifyIndex;
    });
    state.tombstones.forEach(prefix, (removedAt, key) => {
      if (removedAt > highest && isVisible?.(key) !== false) highest = removedAt;
    });
    this.#rows += rows.length;
    this.#note(state, highest === 0 && isVisible === undefined ? state.index : highest);
    if (this.#track && prefix === '') (this.#tables ??= new Set()).add(state.name);
    else if (this.#track) addName((this.#prefixes ??= new Map()), state.name, prefix);
    return rows;
  }

  find<Row extends RaftIndex>(table: Table<Row>, index: string, value: string): Row[] {
    const state = this.source.table(table);
    const secondary = indexNamed(state, index);
    const bucket = secondary.buckets.get(value);
    this.#note(state, bucket === undefined ? secondary.extinction : bucket.index);
    if (this.#track) addName((this.#values ??= new Map()), secondary.group, value);
    const rows: Row[] = [];
    if (bucket !== undefined) secondary.entries.forEach(entryPrefix(value), (row) => rows.push(row as Row));
    this.#rows += rows.length;
    return rows;
  }

  count(table: Table<never>): number {
    const state = this.source.table(table);
    this.#noteTable(state);
    return state.rows.size;
  }

  peek<Row extends RaftIndex>(table: Table<Row>, key: string): Row | undefined {
    if (this.#track) (this.#peeked ??= new Set()).add(table.name);
    return this.source.table(table).rows.get(key) as Row | undefined;
  }

  resultIndex(): number {
    return this.#index === 0 ? 1 : this.#index;
  }

  dependencies(): Dependencies {
    return {
      tables: this.#tables ?? NO_TABLES,
      keys: this.#keys ?? NO_NAMES,
      values: this.#values ?? NO_NAMES,
      prefixes: this.#prefixes ?? NO_NAMES,
      peeked: this.#peeked,
    };
  }

  /** Forgets what was read, so that the reader can be used for another query. */
  protected reset(): void {
    this.#index = 0;
    this.#rows = 0;
    this.#tables = undefined;
    this.#peeked = undefined;
    this.#keys = undefined;
    this.#values = undefined;
    this.#prefixes = undefined;
  }

  #note({ floor = 0 }: TableState, index: number): void {
    this.#index = Math.max(this.#index, index, floor);
  }

  #noteTable(state: TableState): void {
    this.#note(state, state.index);
    if (this.#track) (this.#tables ??= new Set()).add(state.name);
  }
}

type Names = Map<string, Set<string>>;

function addName(names: Names, group: string, name: string): void {
  const known = names.get(group);
  if (known === undefined) names.set(group, new Set([name]));
  else known.add(name);
}

/** An untracked reader that every non-blocking read reuses, so that such a read allocates no reader. */
export class ReusableReader extends TableReader {
  constructor(source: TableSource) {
    super(source, false);
  }

  fresh(): this {
    this.reset();
    return this;
  }
}

const NO_TABLES: ReadonlySet<string> = new Set();
const NO_NAMES: NamesByGroup = new Map();
