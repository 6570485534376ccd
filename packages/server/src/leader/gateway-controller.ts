import { SliceQueue } from '@lictor/base/system';
import { type GatewayWrite, reconcileGateways } from '@lictor/mesh/internal';
import { LictorError, type Timer } from '@lictor/protocol';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import { GATEWAY_STATUS, type GatewayStatusBody } from '../fsm/commands/gateway-status.ts';
import { hasFeature } from '../fsm/features.ts';
import { edgeEntriesOf } from '../queries/edge-gateways.ts';
import type { Waiter } from '../state/notifier.ts';
import type { StateStore } from '../state/store.ts';
import { configEntriesTable } from '../state/tables/config-entries.ts';
import { systemMetadataTable } from '../state/tables/system.ts';

const RETRY_MS = 5000;
/** A command is closed when it has this much JSON, so that applying it stays short. */
const COMMAND_BYTES = 64 * 1024;

export interface GatewayControllerDeps extends Pick<LeaderTaskDeps, 'clock' | 'logger' | 'propose'> {
  readonly store: Pick<StateStore, 'snapshot' | 'table' | 'notifier'>;
}

/** Keeps the statuses of API gateways and routes, and the bound-api-gateway entries. It sleeps until an entry that it has read changes. */
export class GatewayController implements LeaderTask {
  readonly #deps: GatewayControllerDeps;
  readonly #slices: SliceQueue;
  /** A new object for each term, so that a pass of an earlier one ends. */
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
      // The level is a row of this table, so the wait ends when it rises.
      if (!isEnabled) reader.count(systemMetadataTable);
      const writes = isEnabled ? await this.#slices.runNow(reconcileGateways(edgeEntriesOf(reader), clock.now())) : [];
      if (this.#run !== run) return;
      if (writes.length === 0) {
        // The wait would not learn of an entry that was written between two slices.
        if (store.table(configEntriesTable).index !== snapshot.table(configEntriesTable).index) return again(0);
        // A timer would more often let the status fall between a client's read and its compare-and-set.
        const wake = (): void => {
          if (this.#run === run) void this.#reconcile();
        };
        run.waiter = store.notifier.wait(reader.dependencies(), () => queueMicrotask(wake));
        return;
      }
      await this.#write(writes, () => this.#run === run);
      again(0);
    } catch (thrown) {
      if (this.#run === run) logger.warn('could not write the statuses of API gateways; retrying', { error: LictorError.from(thrown) });
      again(RETRY_MS);
    }
  }

  /** An entry that the log refuses holds up no other. @throws the first failure */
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
