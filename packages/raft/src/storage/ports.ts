/** A record on disk. log-record.ts defines its format and checksum. */
export interface StoredRecord {
  readonly index: number;
  readonly bytes: Uint8Array;
}

/** Changes that are applied together. After a crash or a rejection, either all of them are stored or none. */
export interface RecordBatch {
  readonly puts: readonly StoredRecord[];
  /** The indexes to remove; missing ones are ignored. */
  readonly deletes: readonly number[];
}

/**
 * The disk that the log needs. Tests replace it by one that is full, slow or faulty. Records are sorted by index, and index 0 holds the
 * state of the log itself.
 */
export interface LogDisk {
  /** Whether `write` needs the bytes of its records no longer when it has resolved, so that their memory may be freed. Default: false. */
  readonly copiesBytes?: boolean;
  /** Creates missing files. Idempotent. Whatever `read` returns afterwards is durable, even if its sync had failed before. */
  open(): Promise<void>;
  /** Returns the records in index order, several at a time. */
  read(): AsyncIterable<readonly StoredRecord[]>;
  /** Applies the batch atomically. Resolves when it is durable. */
  write(batch: RecordBatch): Promise<void>;
  /** Removes records `from` to `through` in ascending order. After a crash the highest ones may remain. */
  removeRange(from: number, through: number): Promise<void>;
  close(): Promise<void>;
  /** Returns the path of the damaged file, or else of the folder, after `read` has failed or returned invalid records. */
  locateDamage?(): Promise<string>;
}

/** The folder operations that snapshots need. Names are plain file names. */
export interface SnapshotFiles {
  /** Lists the files, and creates the folder if it is missing. */
  list(): Promise<readonly string[]>;
  sizeOf(name: string): Promise<number>;
  /** Reads from `offset` on, in chunks. A file that is removed during the read is still read to its end. */
  read(name: string, offset: number): AsyncIterable<Uint8Array>;
  /** Opens a file for appending after its first `keepBytes` bytes, and removes the rest. Creates it if it is missing. */
  open(name: string, keepBytes: number): Promise<SnapshotFile>;
  /** Replaces an existing file `to`. Resolves when the change is durable, after a sync of the folder. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
}

export interface SnapshotFile {
  /** Whether `append` needs its bytes no longer when it has resolved, so that their memory may be freed. Default: false. */
  readonly copiesBytes?: boolean;
  append(bytes: Uint8Array): Promise<void>;
  sync(): Promise<void>;
  close(): Promise<void>;
}
