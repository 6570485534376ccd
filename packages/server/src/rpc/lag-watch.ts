import type { Clock, Timer } from '@lictor/base';
import type { Consensus } from '../consensus/types.ts';
import type { ReadIndex } from './read-index.ts';

export interface LagWatchDeps {
  readonly clock: Clock;
  readonly consensus: Pick<Consensus, 'isLeader' | 'leaderAddress' | 'onLeaderChange'>;
  readonly readIndex?: Pick<ReadIndex, 'wait'> | undefined;
}

/** An ordinary election is over sooner than this. */
const LEADERLESS_MS = 3000;
const CHECK_MS = 5000;
/** A busy follower may miss a check, so only this many in a row count. */
const MAX_MISSED_CHECKS = 3;

/**
 * Notices that changes no longer arrive at this server: it knows no leader, or hears from one and does not keep up, as with a disk that hangs.
 * Its watchers would wait for ever, also for a new denial or the end of a token.
 */
export class LagWatch {
  readonly #deps: LagWatchDeps;
  readonly #onLag: () => void;
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  #isLeaderless = false;
  #missedChecks = 0;

  constructor(deps: LagWatchDeps, onLag: () => void) {
    this.#deps = deps;
    this.#onLag = onLag;
    this.#unsubscribe = deps.consensus.onLeaderChange(() => this.#leaderChanged());
  }

  stop(): void {
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  #leaderChanged(): void {
    const { clock, consensus } = this.#deps;
    if (this.#isLeaderless && consensus.leaderAddress === '') return;
    this.#isLeaderless = consensus.leaderAddress === '';
    this.#timer?.cancel();
    this.#timer = this.#isLeaderless ? clock.setTimer(LEADERLESS_MS, this.#onLag) : clock.setTimer(CHECK_MS, () => this.#check());
  }

  #check(): void {
    const { clock, consensus, readIndex } = this.#deps;
    if (consensus.isLeader || readIndex === undefined) return void (this.#missedChecks = 0);
    if (this.#missedChecks++ >= MAX_MISSED_CHECKS) this.#onLag();
    readIndex.wait().then(
      () => (this.#missedChecks = 0),
      () => undefined,
    );
    this.#timer = clock.setTimer(CHECK_MS, () => this.#check());
  }
}
