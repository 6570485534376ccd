import type { Entry, HardState, NodeId, SnapshotMeta } from '../core/entry.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';

/** The content of a log store at a start. */
export interface StoredLog {
  readonly hardState: HardState;
  /** Contiguous entries. Those up to the newest snapshot may be missing. */
  readonly entries: readonly Entry[];
}

/**
 * The log and the hard state of one server, on a disk whose sync is reliable.
 *
 * 1. Calls never overlap.
 * 2. When a call resolves, its change is durable. When it rejects, the server must stop, since the log can no longer be trusted.
 * 3. A batch is stored whole or not at all, even if the server crashes during the write.
 */
export interface LogStore {
  /** Drops an incomplete last batch. @throws RaftError `corrupt` naming the record, for any other damage */
  load(): Promise<StoredLog>;
  /** Replaces everything stored from the first entry's index on, with one sync. */
  write(batch: { readonly hardState: HardState | undefined; readonly entries: readonly Entry[] }): Promise<void>;
  /** Removes entries through `index`. This need not be synced. */
  trim(index: number): Promise<void>;
  /** Removes all entries because a snapshot replaces them. Synced before later entries are written. A crash may leave the first ones. */
  clear(): Promise<void>;
  close(): Promise<void>;
}

/** A complete snapshot in the store. */
export interface StoredSnapshot {
  readonly meta: SnapshotMeta;
  /** The number of bytes that `read` returns. */
  readonly sizeBytes: number;
  /** Returns the bytes that are sent to a peer, checksums included, from `offset` on. The peer's receiver verifies them. */
  read(offset?: number): AsyncIterable<Uint8Array>;
  /** Returns the state machine's data and verifies its checksums. @throws RaftError `corrupt` */
  state(): AsyncIterable<Uint8Array>;
}

/** Stores snapshots with checksums, makes each visible only when it is complete, and keeps the newest two. */
export interface SnapshotStore {
  /** Returns the newest complete snapshot. */
  latest(): Promise<StoredSnapshot | undefined>;
  /** Resolves when the snapshot is durable. */
  save(meta: SnapshotMeta, state: AsyncIterable<Uint8Array>): Promise<StoredSnapshot>;
  /** Receives a snapshot in pieces, continuing after the bytes of an earlier attempt at the same one. */
  receive(meta: SnapshotMeta): Promise<SnapshotReceiver>;
  /** Makes a received snapshot the newest, once the core has accepted it. Resolves when this is durable. */
  install(meta: SnapshotMeta): Promise<StoredSnapshot>;
}

export interface SnapshotReceiver {
  /** The position in the sender's `read` at which to continue. */
  readonly offset: number;
  /** Discards everything received so far when a checksum is wrong. @throws RaftError `corrupt` */
  append(bytes: Uint8Array): Promise<void>;
  /** Verifies the complete snapshot and makes it durable. It becomes the newest only by `install`. */
  finish(): Promise<StoredSnapshot>;
  /** Pauses the transfer and keeps the received bytes for a later attempt. Idempotent. */
  close(): Promise<void>;
}

/** Carries messages to other servers. Messages may be lost, duplicated, delayed or reordered, but not changed. */
export interface Transport {
  start(handler: TransportHandler): Promise<void>;
  /** Sets the address of each peer, and disconnects from those that are not listed. */
  setPeers(addresses: ReadonlyMap<NodeId, string>): void;
  /** Sends a message, or drops it instead of waiting. The core sends again whatever a follower still needs. */
  send(message: Message): void;
  /** Sends the missing part of the snapshot, then the message. Resolves with false if it was not delivered. */
  sendSnapshot(message: SnapshotRequest, snapshot: StoredSnapshot): Promise<boolean>;
  stop(): Promise<void>;
}

export interface TransportHandler {
  receive(message: Message): void;
  /** A peer starts to send a snapshot. */
  receiveSnapshot(meta: SnapshotMeta): Promise<SnapshotReceiver>;
}

/** The replicated state machine. */
export interface StateMachine {
  /**
   * Applies commands and returns their results in the same order. It must be deterministic and must not throw. It returns a promise only
   * for the rare command that takes long: until that resolves, no other command is applied and no snapshot is taken.
   */
  apply(entries: readonly Entry[]): readonly unknown[] | Promise<readonly unknown[]>;
  /**
   * Captures the state at the time of the call and returns it in slices, while applying goes on. A generator function is too late for this:
   * its body runs only at the first slice.
   */
  snapshot(): AsyncIterable<Uint8Array>;
  /**
   * Estimates how many commands take as long to apply as the state takes to be saved and restored. A follower that lacks more than that gets
   * a new snapshot instead of the log. Without this method, only a follower that needs compacted entries gets a snapshot.
   */
  snapshotCost?(): number;
  /** Replaces the whole state. If this fails, the state is unchanged. */
  restore(state: AsyncIterable<Uint8Array>, meta: SnapshotMeta): Promise<void>;
}
