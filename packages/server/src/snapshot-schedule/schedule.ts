import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { doneWithin, longestBackoffMs, messageOf, sleep, type Timer } from '@lictor/base';
import { formatDuration, type ScheduleStatus } from '@lictor/protocol/internal';
import type { Backup } from '../consensus/backup.ts';
import type { LeaderTask, LeaderTaskDeps } from '../consensus/leader-task.ts';
import { readScheduleStatus, SNAPSHOT_SCHEDULE_RECORD } from '../fsm/commands/system.ts';
import { hasFeature } from '../fsm/features.ts';
import { storeVerified } from './store-verified.ts';
import type { SnapshotPlan } from './types.ts';

export interface ScheduleConfig extends SnapshotPlan {
  readonly datacenter: string;
  readonly nodeName: string;
}

export interface ScheduleDeps extends LeaderTaskDeps {
  readonly clusterId: () => string;
  readonly createBackup: () => Promise<Backup>;
}

/** Ends an attempt that has moved no part in this time, so that the failure of a destination that hangs shows and later attempts are made. */
export const ATTEMPT_TIMEOUT_MS = 15 * 60_000;
const RETRY = { firstMs: 10_000, maxMs: 10 * 60_000 };
/** The time between two reports of the gauges, which equals the interval over which metrics are aggregated. */
const REPORT_INTERVAL_MS = 10_000;
/** The error is replicated, and a destination chooses its text. */
const MAX_ERROR_LENGTH = 1024;

/** A file that this cluster's schedule has written. */
export interface OwnFile {
  readonly name: string;
  readonly takenAtMs: number;
  readonly index: number;
  readonly isPartial: boolean;
}

/** What follows the prefix in a name: `20260102T030405Z-1234.snap`. */
const AFTER_PREFIX = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)-(\d+)\.snap(?:\.age)?(\.partial)?$/;

/**
 * Takes snapshots at intervals while this server leads.
 *
 * 1. The outcome of each attempt is replicated, so a new leader continues the schedule, and every server knows the age of the last snapshot.
 *    While servers of earlier versions prevent that, a new leader takes the time from the newest file in its destination.
 * 2. Old snapshots are deleted only after a new one has been verified.
 */
export class SnapshotSchedule implements LeaderTask {
  readonly #config: ScheduleConfig;
  readonly #deps: ScheduleDeps;
  #leading: AbortController | undefined;
  /** The status as the leader knows it, which is newer than the replicated one while that cannot be written. */
  #own: ScheduleStatus | undefined;
  #reportTimer: Timer | undefined;

  constructor(config: ScheduleConfig, deps: ScheduleDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  status(): ScheduleStatus {
    return this.#own ?? readScheduleStatus(this.#deps.reader());
  }

  /** Starts to report the gauges, on a leader or follower. Before the first snapshot its age counts from now, so that an alert can fire. */
  watch(): void {
    const { clock, metrics } = this.#deps;
    const sinceMs = clock.now();
    const report = (): void => {
      const { last, failures } = this.status();
      metrics.setGauge('snapshot.scheduled.age', Math.max(0, clock.now() - (last?.takenAtMs ?? sinceMs)) / 1000);
      metrics.setGauge('snapshot.scheduled.interval', this.#config.intervalMs / 1000);
      metrics.setGauge('snapshot.scheduled.failures', failures);
      void this.#record();
      this.#reportTimer = clock.setTimer(REPORT_INTERVAL_MS, report);
    };
    report();
  }

  start(): void {
    if (this.#leading !== undefined) return;
    this.#leading = new AbortController();
    // The loop rejects only with the abort of its wait.
    this.#lead(this.#leading.signal).catch(() => undefined);
  }

  stop(): void {
    this.#leading?.abort();
    this.#leading = undefined;
    this.#own = undefined;
  }

  /** Stops watching and leading. */
  close(): void {
    this.#reportTimer?.cancel();
    this.stop();
  }

  async #lead(signal: AbortSignal): Promise<never> {
    const { intervalMs } = this.#config;
    const { clock } = this.#deps;
    await this.#learnFromDestination(signal);
    const ageMs = clock.now() - (this.status().last?.takenAtMs ?? -Infinity);
    // A time in the future comes from a wrong clock, and must not postpone the next snapshot.
    let waitMs = ageMs < 0 ? 0 : intervalMs - ageMs;
    for (;;) {
      await sleep(clock, Math.max(0, waitMs), signal);
      const startMs = clock.monotonic();
      const before = this.status().last;
      await this.#attempt(signal);
      const { last, failures } = this.status();
      // Only a missing snapshot is repeated early. After a failure to delete, that would only fill the destination.
      const isTaken = last?.location !== before?.location;
      waitMs = isTaken ? startMs + intervalMs - clock.monotonic() : Math.min(intervalMs, longestBackoffMs(RETRY, failures));
    }
  }

  async #learnFromDestination(signal: AbortSignal): Promise<void> {
    if (this.status().last !== null) return;
    // When the destination cannot be listed, a snapshot is due, and its attempt reports the cause.
    const files = await this.#withinTimeout(signal, (limited) => this.#listOwn(limited)).catch(() => []);
    const newest = files.find(({ isPartial }) => !isPartial);
    if (newest === undefined || signal.aborted) return;
    this.#own = { ...this.status(), last: { location: this.#config.destination.locate(newest.name), takenAtMs: newest.takenAtMs } };
  }

  /** Takes one snapshot and records the outcome. A snapshot counts as the last good one even when older ones cannot be deleted. */
  async #attempt(signal: AbortSignal): Promise<void> {
    const { logger } = this.#deps;
    let { last } = this.status();
    let outcome = { failures: 0, error: '' };
    try {
      await this.#withinTimeout(signal, async (limited, onProgress) => {
        const { name, takenAtMs } = await this.#take(limited, onProgress);
        last = { location: this.#config.destination.locate(name), takenAtMs };
        await this.#deleteExpired(name, limited);
      });
    } catch (error) {
      if (signal.aborted) return;
      logger.error('a scheduled snapshot failed', { error: messageOf(error) });
      outcome = { failures: this.status().failures + 1, error: `${this.#config.nodeName}: ${messageOf(error)}`.slice(0, MAX_ERROR_LENGTH) };
    }
    if (signal.aborted) return;
    this.#own = { last, ...outcome };
    await this.#record();
  }

  /** Replicates what only this leader knows. Each report repeats it, because a new cluster's first snapshot can precede its feature level. */
  async #record(): Promise<void> {
    const reader = this.#deps.reader();
    if (this.#own === undefined || !hasFeature(reader, 'snapshot-schedule') || isDeepStrictEqual(this.#own, readScheduleStatus(reader)))
      return;
    try {
      await this.#deps.propose(SNAPSHOT_SCHEDULE_RECORD, this.#own);
    } catch (error) {
      this.#deps.logger.warn('the outcome of a scheduled snapshot was not recorded; retrying', { error: messageOf(error) });
    }
  }

  async #take(signal: AbortSignal, onProgress: () => void): Promise<Pick<OwnFile, 'name' | 'takenAtMs'>> {
    const { destination, encryptTo = [] } = this.#config;
    const { clock, logger, metrics, createBackup } = this.#deps;
    const [takenAtMs, startMs] = [Math.trunc(clock.now()), clock.monotonic()];
    const { meta, archive } = await createBackup();
    signal.throwIfAborted();
    const name = nameOf(this.#prefix(), takenAtMs, meta.Index) + (encryptTo.length > 0 ? '.age' : '');
    const bytes = await storeVerified(destination, name, archive, { clock, signal, encryptTo, onProgress });
    metrics.addSample('snapshot.scheduled.save', clock.monotonic() - startMs);
    logger.info('saved and verified a snapshot', { location: destination.locate(name), index: meta.Index, bytes });
    return { name, takenAtMs };
  }

  async #deleteExpired(verified: string, signal: AbortSignal): Promise<void> {
    const { destination, retain } = this.#config;
    // A schedule that keeps everything needs no permission to list or delete.
    if (retain === 0) return;
    for (const name of selectExpired(await this.#listOwn(signal), verified, retain)) {
      signal.throwIfAborted();
      await destination.delete(name, signal);
      this.#deps.logger.debug('deleted an old snapshot unless it is locked', { location: destination.locate(name) });
    }
  }

  async #listOwn(signal: AbortSignal): Promise<readonly OwnFile[]> {
    const prefix = this.#prefix();
    return findOwnFiles(prefix, await this.#config.destination.list(prefix, signal));
  }

  #prefix(): string {
    return prefixOf(this.#config.datacenter, this.#deps.clusterId());
  }

  /** Does not wait for `work` to notice its signal, because a call to a hung file system never does. */
  async #withinTimeout<T>(signal: AbortSignal, work: (limited: AbortSignal, onProgress: () => void) => Promise<T>): Promise<T> {
    const { clock } = this.#deps;
    const timeout = new AbortController();
    let progressMs = clock.monotonic();
    const working = work(AbortSignal.any([signal, timeout.signal]), () => (progressMs = clock.monotonic()));
    for (let idleMs = 0; idleMs < ATTEMPT_TIMEOUT_MS; idleMs = clock.monotonic() - progressMs) {
      if (await doneWithin(clock, ATTEMPT_TIMEOUT_MS - idleMs, working)) return working;
    }
    timeout.abort();
    throw new Error(`${this.#config.destination.locate('')} did not answer within ${formatDuration(ATTEMPT_TIMEOUT_MS)}`);
  }
}

/**
 * The beginning of the names of one cluster. It contains the cluster's identity, so that two clusters can share a destination, and a new
 * cluster never deletes the snapshots of the lost one that it replaces.
 */
export function prefixOf(datacenter: string, clusterId: string): string {
  return `lictor-${datacenter}-${createHash('sha256').update(clusterId).digest('hex').slice(0, 8)}-`;
}

export function nameOf(prefix: string, takenAtMs: number, index: number): string {
  return `${prefix}${new Date(takenAtMs).toISOString().replaceAll(/[-:]|\.\d+/g, '')}-${index}.snap`;
}

/** The files that `nameOf` has named, newest first. The log's index decides the order, because the clocks of leaders can be wrong. */
export function findOwnFiles(prefix: string, names: readonly string[]): readonly OwnFile[] {
  const files = names.flatMap((name): OwnFile[] => {
    const match = name.startsWith(prefix) ? AFTER_PREFIX.exec(name.slice(prefix.length)) : null;
    if (match === null) return [];
    const [, year, month, dayAndHour, minute, second, index, partial] = match;
    const takenAtMs = Date.parse(`${year}-${month}-${dayAndHour}:${minute}:${second}`);
    return Number.isNaN(takenAtMs) ? [] : [{ name, takenAtMs, index: Number(index), isPartial: partial !== undefined }];
  });
  return files.sort((one, other) => other.index - one.index || other.takenAtMs - one.takenAtMs);
}

/** The names to delete now that `verified` is stored, oldest first. `verified` itself stays, whatever else there is. */
export function selectExpired(files: readonly OwnFile[], verified: string, retain: number): readonly string[] {
  const others = files.filter(({ name }) => name !== verified);
  const surplus = others.filter(({ isPartial }) => !isPartial).slice(retain - 1);
  return [...others.filter(({ isPartial }) => isPartial), ...surplus.toReversed()].map(({ name }) => name);
}
