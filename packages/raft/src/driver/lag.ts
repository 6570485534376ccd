/** A server counts as behind when it lacks more committed entries than this. The batches of a busy cluster are much smaller. */
export const MAX_LAG_ENTRIES = 8192;

/** Tells a server that is catching up from one that is only a batch behind its leader. */
export class Lag {
  /** The last commit index that was far ahead. The server is behind until it has applied this, not only until it has come near. */
  #target = 0;

  /** Call this with every index that is known to be committed. */
  learn(committed: number, applied: number): void {
    if (committed - applied > MAX_LAG_ENTRIES) this.#target = Math.max(this.#target, committed);
  }

  isBehind(applied: number): boolean {
    return applied < this.#target;
  }
}
