import type { Clock, Logger, Timer } from '@lictor/base';
import type { NodeCoordinate } from '@lictor/protocol/internal';
import { COORDINATE_BATCH_UPDATE, type CoordinateBatchBody } from '../fsm/commands/catalog.ts';
import type { CoordinateSink } from '../rpc/endpoints/coordinate.ts';
import { coordinateKey } from '../state/tables/catalog.ts';

/** Updates in one command, and commands in one period. Consul has the same limits. */
const BATCH_SIZE = 128;
const MAX_BATCHES = 5;

export interface CoordinateBatchDeps {
  /** Time between two batches. */
  readonly periodMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  propose(type: string, body: unknown): Promise<unknown>;
}

/**
 * Collects updates of network coordinates and proposes them in batches. Coordinates change constantly and need not be exact, so only the newest
 * update of each node is kept, and updates above the limit are dropped.
 */
export class CoordinateBatch implements CoordinateSink {
  readonly #deps: CoordinateBatchDeps;
  #pending = new Map<string, NodeCoordinate>();
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(deps: CoordinateBatchDeps) {
    this.#deps = deps;
  }

  add(update: NodeCoordinate): void {
    const key = coordinateKey(update.Node, update.Segment);
    // The limit, which is the number of updates that two periods can write, keeps updates for unknown nodes from filling memory.
    if (this.#pending.size >= 2 * BATCH_SIZE * MAX_BATCHES && !this.#pending.has(key)) return;
    this.#pending.set(key, update);
  }

  start(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#arm();
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
    this.#pending.clear();
  }

  #arm(): void {
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.setTimer(this.#deps.periodMs, () => {
      void this.#flush().finally(() => {
        if (this.#isRunning) this.#arm();
      });
    });
  }

  async #flush(): Promise<void> {
    const updates = [...this.#pending.values()];
    this.#pending = new Map();
    const limit = BATCH_SIZE * MAX_BATCHES;
    if (updates.length > limit) this.#deps.logger.warn('Discarded coordinate updates', { number_discarded: updates.length - limit });
    try {
      for (let start = 0; start < Math.min(updates.length, limit); start += BATCH_SIZE) {
        const body: CoordinateBatchBody = { updates: updates.slice(start, Math.min(start + BATCH_SIZE, limit)) };
        await this.#deps.propose(COORDINATE_BATCH_UPDATE, body);
      }
    } catch (error) {
      this.#deps.logger.warn('Batch update failed', { error });
    }
  }
}
