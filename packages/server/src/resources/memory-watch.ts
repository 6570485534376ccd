import type { Clock, Logger } from '@lictor/base';
import type { MemoryUsage } from '@lictor/protocol/internal';

export type MemoryReading = Omit<MemoryUsage, 'level'>;

/** The memory of the process. */
export interface MemoryGauge {
  /** Returns the use of each limit, garbage included. It is cheap, and never throws. */
  read(): readonly MemoryReading[];
  /** Collects all garbage, which stops the process for a time that grows with its heap. */
  collect(): void;
  /** Gives unused memory back to the system, if there is much. It is called once a second. */
  trim(): void;
}

type Level = MemoryUsage['level'];

/** From this share of its heap on, V8 aborts the process when collections take most of the time. */
const FULL_HEAP = 0.8;
/** What a process keeps free for garbage, requests and LevelDB's buffers: this size, but within these shares of its limit. */
const RESERVE = { bytes: 96 * 2 ** 20, minShare: 0.15, maxShare: 0.3 } as const;
/** The warning begins this share of the limit before the refusal, and each level ends `HYSTERESIS` below its beginning. */
const WARNING = 0.1;
const HYSTERESIS = 0.05;
/** Near the limit, this share of it is the most that may be allocated between two collections. */
const MAX_GARBAGE = 0.06;
const RANKS: Readonly<Record<Level, number>> = { enough: 0, short: 1, full: 2 };
/** V8 usually collects by itself within this time, without a long pause, so a mere warning waits for that. */
const WARN_AFTER_MS = 3000;
/** The time between two collections, as multiples of the last pause: when the limit is near, and when nothing is urgent. */
const URGENT_PAUSES = 4;
const CALM_PAUSES = 20;
const MIN_CALM_MS = 1000;
/** A warning may last for weeks, so its collections are this much rarer. */
const SHORT_FACTOR = 5;

/** Decides how near the process is to its memory limits. Garbage is no use, so the level rises only after a collection. */
export class MemoryWatch {
  readonly #gauge: MemoryGauge;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #collectedMs = -Infinity;
  #collectedShare = 0;
  #pauseMs = 0;
  /** Since when the readings have been above the level. */
  #aboveSinceMs: number | undefined;
  /** Undefined before the first check. */
  usage: MemoryUsage | undefined;
  /** The limit of the whole process, also while that of the heap is nearer. */
  processLimitBytes: number | undefined;

  constructor(gauge: MemoryGauge, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#gauge = gauge;
    this.#clock = clock;
    this.#logger = logger;
  }

  get level(): Level {
    return this.usage?.level ?? 'enough';
  }

  check(): void {
    const nowMs = this.#clock.monotonic();
    let usage = this.#read();
    if (usage === undefined) return;
    const isAbove = RANKS[usage.level] > RANKS[this.level];
    this.#aboveSinceMs = isAbove ? (this.#aboveSinceMs ?? nowMs) : undefined;
    if (this.#isCollectionDue(usage, nowMs)) {
      this.#gauge.collect();
      this.#collectedMs = this.#clock.monotonic();
      this.#pauseMs = this.#collectedMs - nowMs;
      this.#aboveSinceMs = undefined;
      usage = this.#read() ?? usage;
      this.#collectedShare = shareOf(usage);
    } else if (isAbove) {
      usage = { ...usage, level: this.level };
    }
    this.#logChange(usage);
    this.usage = usage;
  }

  #isCollectionDue(usage: MemoryUsage, nowMs: number): boolean {
    const found = usage.level;
    const sinceMs = nowMs - this.#collectedMs;
    // V8 does not know the limit of the process, so its garbage could pass that limit.
    if (found === 'full' && shareOf(usage) >= this.#collectedShare + MAX_GARBAGE) return true;
    if (found === 'full' && this.level !== 'full') return sinceMs >= URGENT_PAUSES * this.#pauseMs;
    // A server that refuses writes or idles allocates little, so V8 would not notice by itself what deletions have freed.
    const calmMs = Math.max(MIN_CALM_MS, CALM_PAUSES * this.#pauseMs);
    if (found === 'enough' || sinceMs < calmMs) return false;
    if (this.level === 'enough') return nowMs - (this.#aboveSinceMs ?? nowMs) >= WARN_AFTER_MS;
    return found === 'full' || sinceMs >= SHORT_FACTOR * calmMs;
  }

  /** Returns the reading with the highest level, and among those the one with the highest share. */
  #read(): MemoryUsage | undefined {
    const usages = this.#gauge.read().map((reading) => ({ ...reading, level: this.#levelOf(reading) }));
    this.processLimitBytes = usages.find(({ kind }) => kind === 'process')?.limitBytes;
    return usages.sort((left, right) => RANKS[right.level] - RANKS[left.level] || shareOf(right) - shareOf(left))[0];
  }

  #levelOf(reading: MemoryReading): Level {
    const reserve = Math.min(Math.max(RESERVE.bytes / reading.limitBytes, RESERVE.minShare), RESERVE.maxShare);
    const full = reading.kind === 'heap' ? FULL_HEAP : 1 - reserve;
    const reaches = (level: Level, share: number): boolean =>
      shareOf(reading) >= share - (RANKS[this.level] >= RANKS[level] ? HYSTERESIS : 0);
    return reaches('full', full) ? 'full' : reaches('short', full - WARNING) ? 'short' : 'enough';
  }

  #logChange(usage: MemoryUsage): void {
    const [before, now] = [this.level, usage.level];
    if (before === now) return;
    const fields = { use: describeMemory(usage) };
    if (before === 'enough') this.#logger.warn('memory is short: raise the limit or delete data, before writes are refused', fields);
    if (now === 'full') this.#logger.error('memory is nearly used up: writes that add data are refused', fields);
    if (before === 'full') this.#logger.info('memory was freed: all writes are accepted again', fields);
  }
}

export function shareOf({ usedBytes, limitBytes }: MemoryReading): number {
  return usedBytes / limitBytes;
}

export function describeMemory({ kind, usedBytes, limitBytes }: MemoryReading): string {
  return `${Math.round(usedBytes / 2 ** 20)} of ${Math.round(limitBytes / 2 ** 20)} MiB of ${kind === 'heap' ? 'heap' : 'memory'}`;
}
