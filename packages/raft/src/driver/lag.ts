/** A server counts as behind when it lacks more committed entries than this. The batches of a busy cluster are much smaller. */
export const MAX_LAG_ENTRIES = 8192;

/** Tells a server that is catching up from one that is only a batch behind its leader. */
export class Lag {
  /** The last commit index that was far ahead. The server is behind until it has applied this, not only until it has come near. */
  #target = 0;
  #isUnknown: boolean;

  /** A server that has restarted may have missed any number of entries, so it counts as behind until a leader has told it. */
  constructor(hasRestarted: boolean) {
    this.#isUnknown = hasRestarted;
  }

  get isUnknown(): boolean {
    return this.#isUnknown;
  }

  /** Call this with every index that is known to be committed. */
  learn(committed: number, applied: number): void {
    if (committed - applied > MAX_LAG_ENTRIES) this.#target = Math.max(this.#target, committed);
  }

  /** Call this instead of `learn` with a leader's own commit index. */
  learnFromLeader(committed: number, applied: number): void {
    if (this.#isUnknown) this.#target = Math.max(this.#target, committed);
    this.#isUnknown = false;
    this.learn(committed, applied);
  }

  isBehind(applied: number): boolean {
    return this.#isUnknown || applied < this.#target;
  }
}
