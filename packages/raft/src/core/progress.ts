/**
 * How the leader replicates to one follower, in the terms of etcd-io/raft.
 *
 * - `probe`: the matching index is unknown, so one append is sent at a time.
 * - `replicate`: the logs match through `match`, and appends are pipelined.
 * - `snapshot`: the follower needs compacted entries. No appends are sent until the snapshot has arrived or failed.
 */
export type ProgressState = 'probe' | 'replicate' | 'snapshot';

interface Inflight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/**
 * What the leader knows about one follower.
 *
 * 1. `match` < `next`; everything through `match` is durable on the follower.
 * 2. In `replicate`, unacknowledged appends stay within the limits.
 */
export class Progress {
  match = 0;
  next: number;
  /** When the last message from this follower arrived, for check-quorum. */
  heardMs: number;
  /** The highest heartbeat round that the follower has answered, and when that round was sent. */
  round = 0;
  roundSentMs = -Infinity;
  /** The highest commit index that was sent to this follower. */
  sentCommit = 0;
  #state: ProgressState = 'probe';
  /** In `probe`: an append has been sent and not answered. */
  #awaiting = false;
  #snapshotIndex = 0;
  #inflight: Inflight[] = [];
  #inflightBytes = 0;

  constructor(next: number, nowMs: number) {
    this.next = next;
    this.heardMs = nowMs;
  }

  get state(): ProgressState {
    return this.#state;
  }

  /** @deprecated Use `sentCommit`. */
  get toldCommit(): number {
    return this.sentCommit;
  }

  get snapshotIndex(): number {
    return this.#snapshotIndex;
  }

  isPaused(maxInflight: number, maxInflightBytes: number): boolean {
    if (this.#state === 'snapshot') return true;
    if (this.#state === 'probe') return this.#awaiting;
    return this.#inflight.length >= maxInflight || this.#inflightBytes >= maxInflightBytes;
  }

  becomeProbe(): void {
    this.next = this.#state === 'snapshot' ? Math.max(this.match, this.#snapshotIndex) + 1 : this.match + 1;
    this.#reset('probe');
  }

  becomeReplicate(): void {
    this.next = this.match + 1;
    this.#reset('replicate');
  }

  becomeSnapshot(index: number): void {
    this.#reset('snapshot');
    this.#snapshotIndex = index;
  }

  /** The snapshot was not delivered, so the follower still needs it. */
  snapshotFailed(): void {
    this.#snapshotIndex = 0;
    this.next = this.match + 1;
    this.#reset('probe');
    // Wait for the next heartbeat reply instead of retrying at once.
    this.#awaiting = true;
  }

  sent(lastIndex: number, bytes: number): void {
    if (this.#state === 'probe') {
      this.#awaiting = true;
      return;
    }
    if (lastIndex < this.next) return;
    this.next = lastIndex + 1;
    this.#inflight.push({ lastIndex, bytes });
    this.#inflightBytes += bytes;
  }

  /** Returns whether `match` has increased. */
  acknowledged(index: number): boolean {
    while ((this.#inflight[0]?.lastIndex ?? Infinity) <= index) this.#freeFirst();
    if (this.#state === 'probe') this.#awaiting = false;
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) return false;
    this.match = index;
    return true;
  }

  /** Returns false for a reply to an outdated append. */
  rejected(index: number, hintIndex: number): boolean {
    if (this.#state === 'replicate') {
      if (index <= this.match) return false;
      this.becomeProbe();
      return true;
    }
    if (this.#state === 'probe' && this.next - 1 !== index) return false;
    this.next = Math.max(Math.min(index, hintIndex + 1), this.match + 1);
    this.#awaiting = false;
    return true;
  }

  /** An answered heartbeat shows that the follower is reachable, so a lost append must not block the next one for ever. */
  heartbeatAnswered(maxInflight: number, maxInflightBytes = Infinity): void {
    this.#awaiting = false;
    while (this.#inflight.length > 0 && this.isPaused(maxInflight, maxInflightBytes)) this.#freeFirst();
  }

  /** @deprecated Renamed to `heartbeatAnswered`. */
  wayIsOpen(maxInflight: number): void {
    this.heartbeatAnswered(maxInflight);
  }

  #freeFirst(): void {
    this.#inflightBytes -= this.#inflight.shift()?.bytes ?? 0;
  }

  #reset(state: ProgressState): void {
    this.#state = state;
    this.#awaiting = false;
    this.#inflight = [];
    this.#inflightBytes = 0;
    if (state !== 'snapshot') this.#snapshotIndex = 0;
  }
}
