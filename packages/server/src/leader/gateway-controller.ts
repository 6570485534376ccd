import type { Timer } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { type GatewayWrite, reconcileGateways } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import { GATEWAY_STATUS, type GatewayStatusBody } from '../fsm/commands/config-entry.ts';
import { hasFeature } from '../fsm/features.ts';
import { edgeEntriesOf } from '../queries/edge-gateways.ts';
import type { Waiter } from '../state/notifier.ts';
import type { StateStore } from '../state/store.ts';
import { configEntriesTable } from '../state/tables/config-entries.ts';
import { systemMetadataTable } from '../state/tables/system.ts';

const RETRY_MS = 5000;
/** The size of a command's JSON from which further writes go into the next command, so that applying each stays short. */
const COMMAND_BYTES = 64 * 1024;

export interface GatewayControllerDeps extends Pick<LeaderTaskDeps, 'clock' | 'logger' | 'propose'> {
  readonly store: Pick<StateStore, 'snapshot' | 'table' | 'notifier'>;
}

/**
 * Maintains the statuses of API gateways and routes, and the bound-api-gateway entries. It runs again whenever an entry that it has read
 * changes.
 */
export class GatewayController implements LeaderTask {
  readonly #deps: GatewayControllerDeps;
  readonly #slices: SliceQueue;
  /**
   * The state of the current leadership. Each `start` creates a new object, by which a pass from an earlier leadership sees that it must
   * end.
   */
  #run: { timer?: Timer; waiter?: Waiter } | undefined;

  constructor(deps: GatewayControllerDeps) {
    this.#deps = deps;
    this.#slices = new SliceQueue(deps.clock);
  }

  start(): void {
    if (this.#run !== undefined) return;
    this.#run = {};
    void this.#reconcile();
  }

  stop(): void {
    this.#cancelWait();
    this.#run = undefined;
  }

  async #reconcile(): Promise<void> {
    const { store, clock, logger } = this.#deps;
    const run = this.#run;
    if (run === undefined) return;
    const again = (delayMs: number): void => {
      if (this.#run === run) run.timer = clock.setTimer(delayMs, () => void this.#reconcile());
    };
    this.#cancelWait();
    try {
      const snapshot = store.snapshot();
      const reader = snapshot.reader();
      const isEnabled = hasFeature(reader, 'gateway-statuses');
      // The feature level is a row of this table. Reading the table makes the wait below end when the level rises.
      if (!isEnabled) reader.count(systemMetadataTable);
      const writes = isEnabled ? await this.#slices.runNow(reconcileGateways(edgeEntriesOf(reader), clock.now())) : [];
      if (this.#run !== run) return;
      if (writes.length === 0) {
        // An entry may have been written while the pass ran in slices. A wait that begins now would miss it, so the pass is repeated.
        if (store.table(configEntriesTable).index !== snapshot.table(configEntriesTable).index) return again(0);
        // The pass starts in a microtask, not by a timer. A later status write would more often fall between a client's read of an entry
        // and its compare-and-set, and make that fail.
        const wake = (): void => {
          if (this.#run === run) void this.#reconcile();
        };
        run.waiter = store.notifier.wait(reader.dependencies(), () => {
          // A restore right after the change would otherwise start a second pass beside this one.
          this.#cancelWait();
          queueMicrotask(wake);
        });
        return;
      }
      await this.#write(writes, () => this.#run === run);
      again(0);
    } catch (thrown) {
      if (this.#run === run) logger.warn('could not write the statuses of API gateways; retrying', { error: LictorError.from(thrown) });
      again(RETRY_MS);
    }
  }

  /** Proposes all writes, also after one command has failed, so that one bad entry does not block the others. @throws the first failure */
  async #write(writes: readonly GatewayWrite[], isCurrent: () => boolean): Promise<void> {
    const failures: unknown[] = [];
    for (const body of commandsOf(writes)) {
      if (isCurrent()) await this.#deps.propose(GATEWAY_STATUS, body).catch((error: unknown) => failures.push(error));
    }
    if (failures.length > 0) throw failures[0];
  }

  #cancelWait(): void {
    this.#run?.timer?.cancel();
    if (this.#run?.waiter !== undefined) this.#deps.store.notifier.leave(this.#run.waiter);
  }
}

function* commandsOf(all: readonly GatewayWrite[]): Generator<GatewayStatusBody> {
  let writes: GatewayWrite[] = [];
  let bytes = 0;
  for (const write of all) {
    const size = JSON.stringify(write).length;
    if (writes.length > 0 && bytes + size > COMMAND_BYTES) {
      yield { writes };
      [writes, bytes] = [[], 0];
    }
    writes.push(write);
    bytes += size;
  }
  yield { writes };
}
