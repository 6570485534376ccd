import type { Clock, Logger, Metrics } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { StateStore } from '../state/store.ts';
import { decodeCommand } from './codec.ts';
import { COMMAND_METRICS } from './command-metrics.ts';
import { type Command, CommandFailure, type CommandHandler, type CommandHandlers, Rollback, UnknownToThisVersion } from './command.ts';

/** A committed log entry; `bytes` is an encoded `Command`. */
export interface LogEntry {
  readonly index: number;
  readonly bytes: Uint8Array;
}

/** The result of applying an entry: the handler's result, or the error for the proposer. */
export type Outcome = { readonly ok: true; readonly result: unknown } | { readonly ok: false; readonly error: LictorError };

export interface FsmDeps {
  /** The clock is used for metrics only. The result of a command never depends on it. */
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * The replicated state machine: applies committed log entries to the state.
 *
 * 1. It is deterministic: every server reaches the same state and the same outcome for any entry. It throws only `UnknownToThisVersion`.
 * 2. An entry that fails changes only the applied index.
 */
export class Fsm {
  readonly store: StateStore;
  readonly #handlers: ReadonlyMap<string, CommandHandler<never, unknown>>;
  readonly #clock: FsmDeps['clock'];
  readonly #logger: Logger;
  readonly #metrics: Metrics;

  constructor(store: StateStore, handlers: CommandHandlers, deps: FsmDeps) {
    this.store = store;
    this.#handlers = new Map(Object.entries(handlers));
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#metrics = deps.metrics;
  }

  /**
   * Applies a batch of committed entries, then wakes the blocking queries that they affect.
   * @throws UnknownToThisVersion after the entries before the unknown one; nothing may be applied afterwards
   */
  apply(entries: readonly LogEntry[]): Outcome[] {
    try {
      return entries.map((entry) => this.#applyOne(entry));
    } finally {
      this.store.commit();
    }
  }

  #applyOne(entry: LogEntry): Outcome {
    const startMs = this.#clock.monotonic();
    const command = decodeOrFault(entry.bytes);
    if (command instanceof LictorError) {
      this.store.apply(entry.index, 0, () => false);
      return { ok: false, error: this.#fault(entry, command) };
    }
    const handler = this.#handler(command);
    let outcome: Outcome | undefined;
    try {
      this.store.apply(entry.index, command.timeMs, (txn) => {
        const result = handler(txn, command.body as never, command.timeMs);
        outcome = outcomeOf(result);
        return !(result instanceof CommandFailure || result instanceof Rollback);
      });
    } catch (thrown) {
      if (thrown instanceof UnknownToThisVersion) throw thrown;
      outcome = { ok: false, error: this.#fault(entry, thrown) };
    }
    const metric = COMMAND_METRICS.get(command.type);
    if (metric !== undefined) this.#metrics.addSample(metric.name, this.#clock.monotonic() - startMs, metric.labels);
    return outcome ?? { ok: true, result: undefined };
  }

  #handler(command: Command): CommandHandler<never, unknown> {
    const handler = command.version === 1 ? this.#handlers.get(command.type) : undefined;
    if (handler !== undefined) return handler;
    throw new UnknownToThisVersion(`the command ${JSON.stringify(command.type)} in version ${command.version}`);
  }

  /** Handlers never throw (see `CommandHandler`), so an error here means a bug or a damaged log entry. */
  #fault(entry: LogEntry, thrown: unknown): LictorError {
    if (!(thrown instanceof LictorError && thrown.code === 'rejected')) this.#metrics.incrCounter('fsm.apply_fault');
    this.#logger.error('applying a log entry failed; it changed nothing', { index: entry.index, error: thrown });
    return LictorError.from(thrown);
  }
}

function outcomeOf(result: unknown): Outcome {
  if (result instanceof CommandFailure) return { ok: false, error: new LictorError(result.code, result.message) };
  return { ok: true, result: result instanceof Rollback ? result.result : result };
}

function decodeOrFault(bytes: Uint8Array): Command | LictorError {
  try {
    return decodeCommand(bytes);
  } catch (thrown) {
    return LictorError.from(thrown);
  }
}
