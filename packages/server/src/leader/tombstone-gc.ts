import type { Clock, Logger, Timer } from '@lictor/base';
import type { Consensus } from '../consensus/types.ts';
import { TOMBSTONE_REAP } from '../fsm/commands/system.ts';
import type { StateStore } from '../state/store.ts';

export interface TombstoneGcConfig {
  /** The time in ms for which tombstones are kept at least. */
  readonly ttlMs: number;
  /** The time in ms between two checks of the tombstones' age. */
  readonly granularityMs: number;
}

export interface TombstoneGcDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly store: StateStore;
  readonly consensus: Consensus;
}

interface Mark {
  readonly atMs: number;
  /** The applied index at that time. */
  readonly index: number;
}

/** Removes old tombstones. Watches of a prefix need them to see deletions; without a limit they would fill memory. */
export class TombstoneGc {
  readonly #config: TombstoneGcConfig;
  readonly #deps: TombstoneGcDeps;
  #marks: Mark[] = [];
  #timer: Timer | undefined;

  constructor(config: TombstoneGcConfig, deps: TombstoneGcDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  start(): void {
    this.#timer ??= this.#deps.clock.setTimer(this.#config.granularityMs, () => void this.#tick());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#marks = [];
  }

  async #tick(): Promise<void> {
    const { clock, logger, store } = this.#deps;
    this.#timer = clock.setTimer(this.#config.granularityMs, () => void this.#tick());
    const nowMs = clock.monotonic();
    const due = this.#marks.filter((mark) => mark.atMs <= nowMs - this.#config.ttlMs).at(-1);
    this.#marks = this.#marks.filter((mark) => mark.atMs > nowMs - this.#config.ttlMs);
    if (store.tombstoneCount > 0) this.#marks.push({ atMs: nowMs, index: store.appliedIndex });
    if (due === undefined || store.tombstoneCount === 0) return;
    try {
      await this.#deps.consensus.propose({ type: TOMBSTONE_REAP, version: 1, timeMs: clock.now(), body: { index: due.index } });
    } catch (thrown) {
      logger.error('reaping tombstones failed', { index: due.index, error: thrown });
    }
  }
}
