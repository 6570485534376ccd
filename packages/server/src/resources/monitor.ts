import type { Clock, Logger, Metrics, Timer } from '@lictor/base';
import { type DiskUsage, LictorError, type RaftStats, type ServerVitals } from '@lictor/protocol/internal';
import type { TrackedServer } from '../autopilot/types.ts';
import type { RaftConsensus } from '../consensus/raft-consensus.ts';
import type { ResourceGuard } from '../consensus/types.ts';
import type { Command } from '../fsm/command.ts';
import type { StateStore } from '../state/store.ts';
import { addsData } from './adds-data.ts';
import { describeMemory, type MemoryGauge, MemoryWatch, shareOf } from './memory-watch.ts';

export interface ResourceMonitorDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: () => Pick<RaftConsensus, 'isLeader' | 'transferLeadership' | 'fitLogTo' | 'compact' | 'logFault' | 'disk'>;
  /** The other servers, as autopilot has last seen them. */
  readonly others: () => readonly TrackedServer[];
  /** Whether gossip knows a node of this name. */
  readonly isMember: (node: string) => boolean;
  /** Measures the disk of the log. It is undefined when everything is in memory. */
  readonly measureDisk: (() => Promise<DiskUsage>) | undefined;
  readonly memory: MemoryGauge | undefined;
}

const MIB = 1024 * 1024;
const INTERVAL_MS = 1000;
/** Memory is read this often while the state changes or half of a limit is used, because a second is enough for a hundred megabytes. */
const BUSY_INTERVAL_MS = 50;
/** The pause after a snapshot that was to free memory, as a multiple of its duration. */
const COMPACTION_PAUSES = 4;
/** The least time between two attempts to hand over. */
const RETRY_MS = 10_000;
/** A disk is nearly full below this share of its size, but at least below the first of these sizes and at most below the second. */
const LOW_DISK = { share: 0.1, minBytes: 64 * MIB, maxBytes: 1024 * MIB } as const;
const MIN_FREE_INODES = 16;

/**
 * Acts before the disk or the memory of a server runs out.
 *
 * 1. A leader whose disk is nearly full hands over to a healthy voter with at least twice as much room.
 * 2. While a server is near its memory limit, the leader refuses commands that add data. A follower could not refuse them. Read
 *    replicas do not count, because the cluster does not depend on them.
 */
export class ResourceMonitor implements ResourceGuard {
  readonly #nodeName: string;
  readonly #deps: ResourceMonitorDeps;
  readonly #memory: MemoryWatch | undefined;
  #timer: Timer | undefined;
  #checkedMs = -Infinity;
  #measuredMs = -Infinity;
  #nextCompactionMs = -Infinity;
  #handedOverMs = -Infinity;
  #isMeasuring = false;
  #isDiskLow = false;
  #freeDiskBytes: number | undefined;

  constructor(nodeName: string, deps: ResourceMonitorDeps) {
    this.#nodeName = nodeName;
    this.#deps = deps;
    this.#memory = deps.memory && new MemoryWatch(deps.memory, deps);
    if (this.#memory !== undefined) deps.store.onCommit(() => this.#checkMemory());
  }

  start(): void {
    if (this.#memory === undefined && this.#deps.measureDisk === undefined) return;
    const { clock } = this.#deps;
    const usage = this.#memory?.usage;
    this.#timer = clock.setTimer(usage !== undefined && shareOf(usage) >= 0.5 ? BUSY_INTERVAL_MS : INTERVAL_MS, () => this.start());
    this.#checkMemory();
    if (clock.monotonic() - this.#measuredMs < INTERVAL_MS - BUSY_INTERVAL_MS) return;
    this.#measuredMs = clock.monotonic();
    this.#deps.memory?.trim();
    void this.#checkDisk();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  admit(command: Command): void {
    const { store, metrics, others, isMember } = this.#deps;
    const usage = this.#memory?.usage;
    const who =
      usage?.level === 'full'
        ? `${this.#nodeName} (${describeMemory(usage)})`
        : others().find(({ stats, role }) => stats?.isOutOfMemory === true && (role === 'voter' || stats.isReadReplica !== true))?.name;
    if (who === undefined || !addsData(command, store.plainReader(), isMember)) return;
    metrics.incrCounter('server.memory.refused');
    throw new LictorError(
      'rate-limited',
      `server ${who} is near its memory limit, so writes that add data are refused: delete data, or give the server more memory`,
    );
  }

  stats(): Pick<RaftStats, 'freeDiskBytes' | 'isOutOfMemory'> {
    const freeDiskBytes = this.#freeDiskBytes;
    return { ...(freeDiskBytes !== undefined && { freeDiskBytes }), ...(this.#memory?.level === 'full' && { isOutOfMemory: true }) };
  }

  vitals(): ServerVitals {
    const { logFault = '', disk } = this.#deps.consensus();
    return { logFault, snapshotFault: disk.snapshotFault, logWriteMs: disk.logWriteMs, memory: this.#memory?.usage ?? null };
  }

  #checkMemory(): void {
    const { clock, metrics, measureDisk, consensus } = this.#deps;
    const nowMs = clock.monotonic();
    if (this.#timer === undefined || nowMs - this.#checkedMs < BUSY_INTERVAL_MS) return;
    this.#checkedMs = nowMs;
    this.#memory?.check();
    const usage = this.#memory?.usage;
    if (usage === undefined) return;
    metrics.setGauge('server.memory.used_percent', Math.round(100 * shareOf(usage)));
    metrics.setGauge('server.memory.short', usage.level === 'enough' ? 0 : 1);
    metrics.setGauge('server.memory.full', usage.level === 'full' ? 1 : 0);
    // Without a disk, a snapshot would take more memory than it frees.
    if (measureDisk === undefined) return;
    consensus().fitLogTo(this.#memory?.processLimitBytes ?? Infinity, this.#freeDiskBytes);
    if (usage.level === 'full' && nowMs >= this.#nextCompactionMs) void this.#compact();
  }

  /** The log in memory still holds the values that were deleted or replaced. */
  async #compact(): Promise<void> {
    const { clock, consensus } = this.#deps;
    const startMs = clock.monotonic();
    this.#nextCompactionMs = Infinity;
    // Raft logs a failure itself.
    await consensus()
      .compact()
      .catch(() => undefined);
    const endMs = clock.monotonic();
    this.#nextCompactionMs = endMs + Math.max(INTERVAL_MS, COMPACTION_PAUSES * (endMs - startMs));
  }

  async #checkDisk(): Promise<void> {
    const { logger, metrics, measureDisk } = this.#deps;
    // A call to a hung file system holds a thread of the pool, so no second one is made while it lasts.
    if (measureDisk === undefined || this.#isMeasuring) return;
    this.#isMeasuring = true;
    const usage = await measureDisk().catch(() => undefined);
    this.#isMeasuring = false;
    // Some network file systems report no size.
    if (usage === undefined || usage.totalBytes === 0) return (this.#freeDiskBytes = undefined);
    const freeBytes = usage.totalInodes > 0 && usage.freeInodes < MIN_FREE_INODES ? 0 : usage.freeBytes;
    const isLow = freeBytes < Math.min(Math.max(LOW_DISK.share * usage.totalBytes, LOW_DISK.minBytes), LOW_DISK.maxBytes);
    if (isLow && !this.#isDiskLow) logger.warn('the disk of data_dir is nearly full', { freeBytes, freeInodes: usage.freeInodes });
    this.#isDiskLow = isLow;
    this.#freeDiskBytes = freeBytes;
    metrics.setGauge('server.disk.free_bytes', freeBytes);
    metrics.setGauge('server.disk.low', isLow ? 1 : 0);
    if (isLow) await this.#handOver(freeBytes);
  }

  async #handOver(freeBytes: number): Promise<void> {
    const { clock, logger, others, consensus } = this.#deps;
    if (!consensus().isLeader || clock.monotonic() - this.#handedOverMs < RETRY_MS) return;
    // Servers of earlier versions do not report their room, and are no candidates.
    const roomOf = ({ stats }: TrackedServer): number => stats?.freeDiskBytes ?? 0;
    const [target] = others()
      .filter((server) => server.role === 'voter' && server.isHealthy && roomOf(server) > 2 * freeBytes + MIB)
      .sort((left, right) => roomOf(right) - roomOf(left));
    if (target === undefined) return;
    this.#handedOverMs = clock.monotonic();
    logger.warn('handing over leadership, because the disk is nearly full', { freeBytes, target: target.name });
    await consensus()
      .transferLeadership(target.id)
      .catch((error: unknown) => logger.warn('leadership could not be handed over', { error }));
  }
}
