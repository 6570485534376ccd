import type { Steps } from '@lictor/base';
import { edgeKey, isValidInstance, LATENCY_BINS, latencyQuantileMs } from '@lictor/mesh/internal';
import { type EdgeReport, foldName, type InstanceTraffic, type ObservedTraffic } from '@lictor/protocol/internal';
import { Timeline } from './timeline.ts';
import { MINUTE_MS, minuteBucket } from './window.ts';

const LIMITS = { tallies: 40_000, talliesPerDestination: 4000 };
const RETENTION_MINUTES = 15;
const COLUMN = { calls: 0, errors: 1, latency: 2 } as const;

/** The calls from one service to one instance of another. Without `Instance`, their reporters did not name themselves. */
export type InstanceEnds = Pick<EdgeReport, 'Source' | 'SourcePeer' | 'Destination' | 'Instance'>;

interface Tally {
  readonly ends: InstanceEnds;
  readonly minutes: Timeline;
  lastMinute: number;
}

/** What a reader gets of a tally: its counts with the instance's name, its counts among those without a name, or nothing. */
export type Visibility = 'named' | 'unnamed' | 'hidden';

/**
 * The calls of the last minutes by the instance that received them. Callers are kept apart, so that a reader gets only the calls of the edges
 * that it may see. Servers do not copy these counts from each other, because they serve to compare instances, which a shorter period does too.
 */
export class InstanceCounts {
  readonly #sinceMs: number;
  readonly #limits: typeof LIMITS;
  /** Ordered by the last write, oldest first, for expiry. */
  readonly #all = new Set<Tally>();
  readonly #byDestination = new Map<string, Map<string, Tally>>();
  #lostAtMs = Number.NEGATIVE_INFINITY;

  constructor(sinceMs: number, limits = LIMITS) {
    this.#sinceMs = sinceMs;
    this.#limits = limits;
  }

  add(edge: EdgeReport, atMs: number): void {
    const { Source, SourcePeer, Destination, Allowed, Audited, Errors, Latency } = edge;
    const counts = [Allowed + Audited, Errors, ...Latency];
    if (!counts.some(Boolean)) return;
    const minute = minuteBucket(atMs);
    this.#expire(minute - RETENTION_MINUTES);
    // A server of an earlier release relays the instance without having checked it.
    const Instance = edge.Instance && isValidInstance(edge.Instance) ? { Node: edge.Instance.Node, ID: edge.Instance.ID } : undefined;
    const tally = this.#admit({ Source, SourcePeer, Destination, ...(Instance && { Instance }) }, minute);
    if (tally === undefined) return this.noteLoss(atMs);
    tally.minutes.dropBefore(minute - RETENTION_MINUTES);
    for (const [column, count] of counts.entries()) if (count > 0) tally.minutes.add(minute, column, count);
  }

  noteLoss(atMs: number): void {
    this.#lostAtMs = Math.max(this.#lostAtMs, atMs);
  }

  /** Sums up the calls to each instance of a service from `startMs` on, with one step for each tally. */
  *describe(
    destination: string,
    startMs: number,
    nowMs: number,
    visibilityOf: (ends: InstanceEnds) => Visibility,
  ): Steps<Required<Pick<ObservedTraffic, 'Instances' | 'InstancesPeriod'>>> {
    const firstMinute = Math.max(minuteBucket(startMs), minuteBucket(nowMs) - RETENTION_MINUTES);
    const sums = new Map<string, { readonly instance: InstanceEnds['Instance']; readonly totals: number[] }>();
    for (const { ends, minutes, lastMinute } of this.#byDestination.get(foldName(destination))?.values() ?? []) {
      yield;
      const visibility = lastMinute < firstMinute ? 'hidden' : visibilityOf(ends);
      if (visibility === 'hidden') continue;
      const instance = visibility === 'named' ? ends.Instance : undefined;
      const key = instanceKey(instance);
      const sum = sums.get(key) ?? { instance, totals: Array<number>(COLUMN.latency + LATENCY_BINS).fill(0) };
      sums.set(key, sum);
      minutes.sumInto(sum.totals, firstMinute);
    }
    const Instances: InstanceTraffic[] = [];
    for (const { instance, totals } of sums.values()) yield void Instances.push({ ...instance, ...figuresOf(totals) });
    const sinceMs = Math.max(firstMinute * MINUTE_MS, this.#sinceMs);
    return {
      Instances,
      InstancesPeriod: { Since: new Date(Math.min(sinceMs, nowMs)).toISOString(), Truncated: this.#lostAtMs >= sinceMs },
    };
  }

  #admit(ends: InstanceEnds, minute: number): Tally | undefined {
    const destination = foldName(ends.Destination);
    const siblings = this.#byDestination.get(destination) ?? new Map<string, Tally>();
    const key = tallyKey(ends);
    const isFull = this.#all.size >= this.#limits.tallies || siblings.size >= this.#limits.talliesPerDestination;
    const tally = siblings.get(key) ?? (isFull ? undefined : { ends, minutes: new Timeline(), lastMinute: minute });
    if (tally === undefined) return undefined;
    this.#byDestination.set(destination, siblings.set(key, tally));
    if (minute > tally.lastMinute) this.#all.delete(tally);
    this.#all.add(tally);
    tally.lastMinute = Math.max(tally.lastMinute, minute);
    return tally;
  }

  /** Each write removes up to two tallies and adds at most one, so that no write has to remove thousands. */
  #expire(firstMinute: number): void {
    for (const tally of this.#all.values().take(2)) {
      if (tally.lastMinute >= firstMinute) return;
      const destination = foldName(tally.ends.Destination);
      const siblings = this.#byDestination.get(destination);
      siblings?.delete(tallyKey(tally.ends));
      if (siblings?.size === 0) this.#byDestination.delete(destination);
      this.#all.delete(tally);
    }
  }
}

function tallyKey(ends: InstanceEnds): string {
  return `${foldName(edgeKey(ends))}\0${instanceKey(ends.Instance)}`;
}

function instanceKey(instance: InstanceEnds['Instance']): string {
  return instance === undefined ? '' : `${foldName(instance.Node)}\0${instance.ID}`;
}

function figuresOf(totals: readonly number[]): InstanceTraffic {
  const Latency = totals.slice(COLUMN.latency, Math.max(COLUMN.latency, totals.findLastIndex(Boolean) + 1));
  const [P50, P99] = [latencyQuantileMs(Latency, 0.5), latencyQuantileMs(Latency, 0.99)];
  const LatencyMs = P50 !== undefined && P99 !== undefined ? { P50, P99 } : undefined;
  return { Calls: totals[COLUMN.calls]!, Errors: totals[COLUMN.errors]!, ...(LatencyMs && { LatencyMs }), Latency };
}
