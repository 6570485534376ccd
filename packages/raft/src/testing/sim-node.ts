import type { Random } from '@lictor/base';
import type { PersistBatch } from '../core/effects.ts';
import type { Entry, HardState, NodeId, SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import { EMPTY_MEMBERSHIP } from '../core/membership.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import { DEFAULT_LIMITS, type RaftOptions } from '../core/options.ts';
import { Raft } from '../core/raft.ts';
import { nextState, SafetyViolation } from './observers.ts';

/** The state that survives a crash. */
export interface Stored {
  hardState: HardState;
  snapshot: SnapshotMeta;
  entries: readonly Entry[];
}

/** A message, with the data that the transport delivers with a snapshot. */
export interface Sent {
  readonly message: Message;
  readonly snapshotState: number;
}

export interface SimNodeEvents {
  send(sent: Sent): void;
  /** The receiver must call `persistDone` when the batch is durable. */
  persist(node: SimNode): void;
  applied(node: SimNode, entry: Entry, previous: number, state: number): void;
  becameLeader(node: SimNode): void;
  read(node: SimNode, id: number, index: number | undefined): void;
}

export const SIM_OPTIONS = {
  heartbeatMs: 50,
  electionTimeoutMs: 200,
  leaseMs: 150,
  ...DEFAULT_LIMITS,
  maxAppendBytes: 256,
  maxInflight: 4,
} as const;

/** A server whose disk acknowledges writes late, and loses unacknowledged ones in a crash. */
export class SimNode {
  readonly id: NodeId;
  readonly #events: SimNodeEvents;
  readonly #random: Random;
  readonly #options: RaftOptions;
  readonly #stored: Stored;
  /** The hash of the state machine in the stored snapshot. */
  #snapshotState = 0;
  raft: Raft | undefined;
  #queue: PersistBatch[] = [];
  /** Counts the starts of this server. Acknowledgements of an earlier run are ignored. */
  life = 0;
  applied = 0;
  /** The hash of the state machine. */
  state = 0;
  paused = false;
  /** The data of snapshots that have arrived but are not installed, by index. */
  readonly #arrived = new Map<number, number>();

  constructor(id: NodeId, voters: readonly NodeId[], random: Random, events: SimNodeEvents, options: Partial<RaftOptions> = {}) {
    this.id = id;
    this.#events = events;
    this.#random = random;
    this.#options = { id, ...SIM_OPTIONS, ...options };
    const membership = { ...EMPTY_MEMBERSHIP, voters };
    this.#stored = {
      hardState: { term: 0, vote: undefined, commit: 0 },
      snapshot: { index: 0, term: 0, membership },
      entries: [],
    };
  }

  get isUp(): boolean {
    return this.raft !== undefined;
  }

  start(nowMs: number): void {
    const { hardState, snapshot, entries } = this.#stored;
    this.life++;
    this.applied = snapshot.index;
    this.state = this.#snapshotState;
    this.raft = new Raft(this.#options, { random: this.#random }, { hardState, snapshot, entries, applied: snapshot.index }, nowMs);
    this.flush();
  }

  /** Loses writes that were not acknowledged, except for a random prefix of them. */
  crash(): void {
    this.raft = undefined;
    const survived = Math.floor(this.#random.float() * (this.#queue.length + 1));
    for (const batch of this.#queue.slice(0, survived)) this.#store(batch);
    this.#queue = [];
  }

  receive({ message, snapshotState }: Sent, nowMs: number): void {
    if (message.type === 'snapshot') this.#arrived.set(message.snapshot.index, snapshotState);
    this.input((raft) => raft.step(message, nowMs));
  }

  input(act: (raft: Raft) => void): void {
    if (this.raft === undefined) return;
    act(this.raft);
    this.flush();
  }

  /** Like `input`, for a request that the core may refuse. */
  request(act: (raft: Raft) => void): void {
    this.input((raft) => {
      try {
        act(raft);
      } catch (error) {
        if (!(error instanceof RaftError)) throw error;
      }
    });
  }

  /** The oldest batch has become durable. */
  persistDone(nowMs: number): void {
    const batch = this.#queue.shift();
    if (batch === undefined || this.raft === undefined) return;
    this.#store(batch);
    for (const message of batch.messages) this.#send(message);
    this.raft.persisted(batch.token, nowMs);
    this.flush();
  }

  /** Takes a snapshot of the applied state and keeps `trailing` entries before it. */
  compact(trailing: number): void {
    const { raft } = this;
    if (raft === undefined || this.applied <= this.#stored.snapshot.index || raft.termOf(this.applied) === undefined) return;
    const lastStored = this.#stored.entries.at(-1)?.index ?? this.#stored.snapshot.index;
    if (lastStored < this.applied) return;
    const snapshot = raft.snapshotAt(this.applied);
    raft.compact(snapshot, this.applied - trailing + 1);
    this.#stored.snapshot = snapshot;
    this.#snapshotState = this.state;
    this.#stored.entries = this.#stored.entries.filter(({ index }) => index > snapshot.index - trailing);
  }

  flush(): void {
    const { raft } = this;
    if (raft === undefined) return;
    for (;;) {
      const { messages, persist, committed, reads, status } = raft.takeEffects();
      if (status?.role === 'leader') this.#events.becameLeader(this);
      for (const message of messages) this.#send(message);
      if (persist !== undefined) {
        // The state machine takes the snapshot at once; the disk follows with the batch.
        if (persist.snapshot !== undefined) {
          this.applied = persist.snapshot.index;
          this.state = this.#arrived.get(persist.snapshot.index) ?? 0;
        }
        this.#queue.push(persist);
        this.#events.persist(this);
      }
      for (const entry of committed) {
        this.#mustBeDurable(entry);
        this.state = nextState(this.state, entry);
        this.#events.applied(this, entry, this.applied, this.state);
        this.applied = entry.index;
      }
      for (const { id, index } of reads) this.#events.read(this, id, index);
      if (messages.length === 0 && persist === undefined && committed.length === 0 && reads.length === 0) return;
    }
  }

  /** Checks that an applied entry is durable. Otherwise a snapshot could be ahead of the log after a crash. */
  #mustBeDurable({ index, term }: Entry): void {
    const { entries } = this.#stored;
    const stored = entries[index - (entries[0]?.index ?? 0)];
    if (stored?.index === index && stored.term === term) return;
    throw new SafetyViolation(`${this.id} applies entry ${index} of term ${term}, which is not durable there`);
  }

  /** A snapshot message always carries the newest stored snapshot. */
  #send(message: Message): void {
    if (message.type !== 'snapshot') {
      this.#events.send({ message, snapshotState: 0 });
      return;
    }
    const request: SnapshotRequest = { ...message, snapshot: this.#stored.snapshot };
    this.#events.send({ message: request, snapshotState: this.#snapshotState });
  }

  #store(batch: PersistBatch): void {
    storeBatch(this.#stored, batch);
    if (batch.snapshot !== undefined) this.#snapshotState = this.#arrived.get(batch.snapshot.index) ?? 0;
  }
}

export function storeBatch(stored: Stored, { hardState, snapshot, entries }: PersistBatch): void {
  stored.hardState = hardState ?? stored.hardState;
  if (snapshot !== undefined) {
    stored.snapshot = snapshot;
    stored.entries = [];
  }
  const [first] = entries;
  if (first !== undefined) stored.entries = [...stored.entries.filter(({ index }) => index < first.index), ...entries];
}
