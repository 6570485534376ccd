/** A folder or a bucket that holds snapshots by name. Names have no slashes. Every method throws an error that names the place and the cause. */
export interface SnapshotDestination {
  /** The path or URL of a name, for people. */
  locate(name: string): string;
  /** Stores all of the archive under the name, or nothing. A crash may leave a part under the name followed by `.partial`. */
  put(name: string, archive: Uint8Array, signal: AbortSignal): Promise<void>;
  /** Takes the place of `put`, so that the archive is never in memory as a whole. */
  putStream?(name: string, archive: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  get(name: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>>;
  /** The names that begin with `prefix`, in any order. */
  list(prefix: string, signal: AbortSignal): Promise<readonly string[]>;
  /** A name that does not exist counts as deleted. */
  delete(name: string, signal: AbortSignal): Promise<void>;
}

/** When the leader takes snapshots, where it puts them, and how many it keeps. */
export interface SnapshotPlan {
  readonly intervalMs: number;
  /** The number of snapshots to keep, or 0 for all. */
  readonly retain: number;
  /** The age public keys to which snapshots are encrypted. Without any, snapshots are not encrypted. */
  readonly encryptTo?: readonly string[] | undefined;
  readonly destination: SnapshotDestination;
}
