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
