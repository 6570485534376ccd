import { type Backoff, type Clock, type Logger, longestBackoffMs, type Metrics, sleep, toError } from '@lictor/base';
import { describeDiskFault, formatDuration, LictorError } from '@lictor/protocol/internal';
import type { SnapshotFiles } from '@lictor/raft/internal';
import { diskFaultOf, isLackOfRoom } from './errors.ts';

export interface LogRecoveryDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The folder of the log; null when everything is in memory. */
  readonly files: SnapshotFiles | null;
  /** Stops Raft at once, and resolves when its files are closed. */
  close(): Promise<void>;
  /** Reads the log from the disk, as a start does, and starts Raft. */
  open(): Promise<void>;
  /** `fault` has changed. */
  changed(): void;
}

/** The `fault` of a server that has given up for a reason other than its disk. */
export const FATAL = 'FATAL';

const RETRY: Backoff = { firstMs: 500, maxMs: 8000 };
/** A failure within this time after a recovery continues the backoff, because each opening reads the whole log. */
const STABLE_MS = 30_000;
/** A restart may mount the disk anew and frees all descriptors, so a fault other than a lack of room ends the server after this time. */
const GIVE_UP_MS = 300_000;
const PROBE_EVERY_MS = 1000;
const PROBE_FILE = 'probe.tmp';
const PROBE_BYTES = 1024 * 1024;

/**
 * Opens the log again after its disk has failed.
 *
 * 1. Raft starts anew from what is on the disk, as after a crash, so it relies on no write that has failed.
 * 2. The log is opened only after a probe was written and synced, so that a server on a full disk does not read its log again and again.
 * 3. Any error that is no fault of the disk is final, and resolves `failed`.
 */
export class LogRecovery {
  readonly #deps: LogRecoveryDeps;
  readonly #failed = Promise.withResolvers<LictorError>();
  readonly #stopped = new AbortController();
  #running: Promise<void> | undefined;
  /** The failure that has not been dealt with yet. */
  #error: Error | undefined;
  /** The openings since the log was last stable. */
  #attempts = 0;
  #pauseMs = RETRY.firstMs;
  #openedMs = -Infinity;
  /** The code of the error that keeps the log closed; undefined while it is open. */
  fault: string | undefined;

  constructor(deps: LogRecoveryDeps) {
    this.#deps = deps;
  }

  /** Resolves with the reason when the server cannot go on. */
  get failed(): Promise<LictorError> {
    return this.#failed.promise;
  }

  fail(error: Error): void {
    // Errors after `stop` are expected.
    if (this.#stopped.signal.aborted || this.fault === FATAL) return;
    this.#error ??= error;
    this.#running ??= this.#recover();
  }

  /** Resolves when no attempt is under way. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#running;
  }

  async #recover(): Promise<void> {
    const { clock, logger } = this.#deps;
    const { signal } = this.#stopped;
    let sinceMs = clock.monotonic();
    if (sinceMs - this.#openedMs > STABLE_MS) [this.#attempts, this.#pauseMs] = [0, RETRY.firstMs];
    for (let error = this.#error; error !== undefined; error = this.#error) {
      let fault = diskFaultOf(error) ?? FATAL;
      if (isLackOfRoom(fault)) sinceMs = clock.monotonic();
      const isTooLong = clock.monotonic() - sinceMs >= GIVE_UP_MS;
      if (isTooLong) fault = FATAL;
      // A failed disk may fail the closing too, and the next opening shows whether that matters.
      const closed = this.#deps.close().catch(() => undefined);
      this.#setFault(fault, error);
      await closed;
      if (fault === FATAL) {
        const what = isTooLong ? `the Raft log could not be written for ${formatDuration(GIVE_UP_MS)}` : 'Raft has stopped';
        return this.#failed.resolve(new LictorError('internal', `${what}: ${error.message}`, { cause: error }));
      }
      await sleep(clock, this.#pauseMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      this.#error = undefined;
      await this.#reopen().catch((thrown: unknown) => (this.#error ??= toError(thrown)));
    }
    this.#running = undefined;
    this.#openedMs = clock.monotonic();
    logger.info('the log can be written again; this server takes part');
    this.#setFault(undefined);
  }

  async #reopen(): Promise<void> {
    const { files } = this.#deps;
    this.#pauseMs = PROBE_EVERY_MS;
    if (files !== null) await probe(files);
    this.#pauseMs = longestBackoffMs(RETRY, ++this.#attempts + 1);
    await this.#deps.open();
  }

  #setFault(fault: string | undefined, error?: Error): void {
    const { logger, metrics } = this.#deps;
    if (fault === this.fault) return;
    if (this.fault === undefined) metrics.incrCounter('raft.log.failures');
    this.fault = fault;
    metrics.setGauge('raft.log.failed', fault === undefined ? 0 : 1);
    if (fault === FATAL) logger.error('the log has failed, and this server cannot go on', { error });
    else if (fault !== undefined) {
      logger.error('the log has failed; this server takes no part until it can write again', { cause: describeDiskFault(fault), error });
    }
    this.#deps.changed();
  }
}

/** A write shows what the free space does not: quotas, a read-only mount, a lack of inodes or descriptors, and a broken device. */
async function probe(files: SnapshotFiles): Promise<void> {
  const file = await files.open(PROBE_FILE, 0);
  try {
    await file.append(Buffer.alloc(PROBE_BYTES, 'probe'));
    await file.sync();
  } finally {
    await file.close().catch(() => undefined);
    await files.remove(PROBE_FILE);
  }
}
