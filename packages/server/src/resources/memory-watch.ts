import type { Clock, Logger } from '@lictor/protocol';
import type { MemoryUsage } from '@lictor/protocol/internal';

export type MemoryReading = Omit<MemoryUsage, 'level'>;

/** The memory of the process. */
export interface MemoryGauge {
  /** Returns the use of each limit, garbage included. It is cheap, and never throws. */
  read(): readonly MemoryReading[];
  /** Collects all garbage, which stops the process for a time that grows with its heap. */
  collect(): void;
  /** Gives the memory that the allocator has kept back to the system, if that is much. */
  trim(): void;
}

type Level = MemoryUsage['level'];

/**
 * The shares of a limit from which a level begins. From 80 % of its heap on, V8 aborts the process when collections take most of the time. A
 * level ends `HYSTERESIS` below its beginning.
 */
const SHARES = { heap: { short: 0.7, full: 0.8 }, process: { short: 0.75, full: 0.85 } } as const;
const HYSTERESIS = 0.05;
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
  #pauseMs = 0;
  /** Since when the readings have been above the level. */
  #aboveSinceMs: number | undefined;
  /** Undefined before the first check. */
  usage: MemoryUsage | undefined;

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
    if (this.#isCollectionDue(usage.level, nowMs)) {
      this.#gauge.collect();
      this.#collectedMs = this.#clock.monotonic();
      this.#pauseMs = this.#collectedMs - nowMs;
      this.#aboveSinceMs = undefined;
      usage = this.#read() ?? usage;
    } else if (isAbove) {
      usage = { ...usage, level: this.level };
    }
    this.#logChange(usage);
    this.usage = usage;
  }

  #isCollectionDue(found: Level, nowMs: number): boolean {
    const sinceMs = nowMs - this.#collectedMs;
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
    return usages.sort((left, right) => RANKS[right.level] - RANKS[left.level] || shareOf(right) - shareOf(left))[0];
  }

  #levelOf(reading: MemoryReading): Level {
    const reaches = (level: 'short' | 'full'): boolean =>
      shareOf(reading) >= SHARES[reading.kind][level] - (RANKS[this.level] >= RANKS[level] ? HYSTERESIS : 0);
    return reaches('full') ? 'full' : reaches('short') ? 'short' : 'enough';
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
