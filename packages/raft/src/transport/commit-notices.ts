import type { Clock, Timer } from '@lictor/base';
import type { AppendRequest } from '../core/message.ts';

/** The longest time for which a follower of a busy leader does not learn of a commit. */
const MAX_HOLD_MS = 20;
/** A leader counts as busy when its last append had this many entries. */
const BUSY_ENTRIES = 4;

/**
 * Holds back the empty appends that tell one follower of a commit. Each append carries the commit index, so the next one makes the notice and
 * its reply needless, which halves the messages of a busy leader. The followers of a leader that is not busy learn of each
 * commit at once.
 */
export class CommitNotices {
  readonly #clock: Clock;
  readonly #send: (notice: AppendRequest) => void;
  #isBusy = false;
  #held: AppendRequest | undefined;
  #timer: Timer | undefined;

  constructor(clock: Clock, send: (notice: AppendRequest) => void) {
    this.#clock = clock;
    this.#send = send;
  }

  /** Call this with every append for the follower. Returns false when the caller has to send it now. */
  holds(append: AppendRequest): boolean {
    if (append.entries.length > 0) {
      this.drop();
      this.#isBusy = append.entries.length >= BUSY_ENTRIES;
      return false;
    }
    if (!this.#isBusy) return false;
    this.#held = append;
    this.#timer ??= this.#clock.setTimer(MAX_HOLD_MS, () => this.#release());
    return true;
  }

  drop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#held = undefined;
  }

  #release(): void {
    const held = this.#held;
    this.drop();
    this.#isBusy = false;
    if (held !== undefined) this.#send(held);
  }
}
