/**
 * The snapshot format: a msgpack header, then records, each with a type byte and a msgpack map. Consul's snapshots have the same outer
 * format, so `consul snapshot inspect` can list a Lictor snapshot. The content of the records is specific to Lictor.
 *
 * Each table, in name order, has a `table` record, its rows in key order, its tombstones, and the index buckets whose index differs from
 * that of their newest row. The last record is `end`, with a checksum of everything before it.
 */
export const SNAPSHOT_FORMAT = 'lictor';
export const SNAPSHOT_VERSION = 1;

/**
 * The limits of a record in an archive. A row can be larger than a log entry, because it combines several, and Consul's values can be too.
 * Without a limit, a forged length could make a decoder buffer the whole input.
 */
export const MAX_RECORD_BYTES = 64 * 1024 * 1024;
export const MAX_RECORD_VALUES = 16_000_000;

/** A state up to this size stays in memory while it is saved or restored, which spares a second pass over it. */
export const BUFFERED_STATE_BYTES = 32 * 1024 * 1024;

export interface SnapshotHeader {
  /** The applied index of the state, under Consul's name for the field. */
  readonly LastIndex: number;
  readonly Format: string;
  readonly Version: number;
}

/** The matching message types of Consul. They only determine the names that `snapshot inspect` prints. */
const INDEX_RECORD = 16;
const TOMBSTONE_RECORD = 5;
const OTHER_ROW = 31;
const ROW_RECORDS: ReadonlyMap<string, number> = new Map([
  ['nodes', 0],
  ['services', 0],
  ['checks', 0],
  ['kv', 2],
  ['sessions', 3],
  ['coordinates', 6],
  ['prepared-queries', 7],
  ['autopilot', 9],
  ['connect-ca-config', 13],
  ['connect-ca-roots', 13],
  ['config-entries', 22],
  ['virtual-ips', 32],
  ['free-virtual-ips', 33],
]);

export const RECORD_TYPES = {
  index: INDEX_RECORD,
  tombstone: TOMBSTONE_RECORD,
  row: (table: string): number => ROW_RECORDS.get(table) ?? OTHER_ROW,
} as const;

/** The first record of a table. */
export interface TableRecord {
  readonly Record: 'table';
  readonly Table: string;
  readonly Index: number;
  /** For each secondary index, by name, the last log index at which one of its buckets became empty. */
  readonly Extinctions: Readonly<Record<string, number>>;
  /** The lowest index of a read, if the table has one. Earlier versions skip it, and then answer with the indexes of the rows. */
  readonly Floor?: number;
}

/** Buckets of one secondary index of the current table, by value. */
export interface BucketsRecord {
  readonly Record: 'buckets';
  readonly Name: string;
  readonly Buckets: readonly (readonly [value: string, index: number])[];
}

/** A removed key of the current table. */
export interface TombstoneRecord {
  readonly Tombstone: string;
  readonly Index: number;
}

/** The last record. Its length is fixed, so that a reader can find it and verify the checksum. */
export interface EndRecord {
  readonly Record: 'end';
  /** The CRC-32 of all bytes before this record's type byte, as eight hex digits. */
  readonly Checksum: string;
}

export function endRecord(checksum: number): EndRecord {
  return { Record: 'end', Checksum: checksum.toString(16).padStart(8, '0') };
}
