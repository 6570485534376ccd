import { BatchSender, type BatchSenderOptions, type BatchSource, type Clock } from '@lictor/base';
import type { EdgeReport, TrafficReport } from '@lictor/protocol/internal';
import type { Decision, IntentionSource } from '../intention/decision.ts';
import { connectsServices, type EdgeEnds, edgeKey, isValidInstance, MAX_REPORT_EDGES, type ReportedInstance } from './report.ts';
import { EdgeTally } from './tally.ts';
import { TapSender } from './tap-sender.ts';

/** The receiver's answer to a report. A `refused` report would be refused again. `unsupported` means that the receiver takes no reports at all. */
export type ReportDelivery = 'taken' | 'refused' | 'unsupported';

/** Sends one report. It rejects when the same report may succeed later. */
type Send = (report: TrafficReport, signal: AbortSignal) => Promise<ReportDelivery>;

const MAX_EDGES = 4096;
/** Tallies of single instances have a limit of their own, beyond which calls count for their edge alone. */
const MAX_INSTANCE_EDGES = 4096;
const FORGET_AFTER_MS = 60_000;

const REPORTING: BatchSenderOptions = {
  maxItems: MAX_REPORT_EDGES,
  // Calls that begin together go into one report, which then also has the results of the short ones.
  gatherMs: 100,
  // A new edge or a changed outcome is urgent, and all other counts are not.
  urgentIntervalMs: 500,
  steadyIntervalMs: 5000,
  sendTimeoutMs: 15_000,
  // With pauses that grow to the steady interval, these attempts last ten minutes.
  maxAttempts: 125,
  unsupportedPauseMs: 300_000,
  stopTimeoutMs: 500,
};

/**
 * Counts calls by their source and destination. A `BatchSender` reports the new counts.
 *
 * 1. Counting never throws and never waits.
 * 2. There is no timer while everything is reported and no call is open.
 * 3. A report is repeated after a failure, so it counts twice if only its answer was lost.
 * 4. When counts are dropped, the next report says so.
 */
export class TrafficMeter {
  readonly #clock: Clock;
  readonly #send: Send;
  readonly #sender: BatchSender<EdgeReport>;
  readonly #edges = new Map<string, EdgeTally>();
  #instanceEdges = 0;
  #isTruncated = false;
  #taps: TapSender | undefined;

  constructor(clock: Clock, send: Send) {
    this.#clock = clock;
    this.#send = send;
    const source: BatchSource<EdgeReport> = {
      takeDue: (nowMs) => this.#takeDue(nowMs),
      needsRound: (roundMs) => this.#edges.values().some((tally) => tally.openCalls > 0 || tally.isDue(roundMs)),
      send: (edges, signal) => this.#report(edges, signal),
      onLoss: () => this.noteLoss(),
    };
    this.#sender = new BatchSender(source, REPORTING, clock);
  }

  get isIdle(): boolean {
    return this.#sender.isIdle && this.#taps?.isIdle !== false;
  }

  /** The records of taps take the same way as the counts, at their own pace. Their sender is made when the first tap needs it. */
  get taps(): TapSender {
    return (this.#taps ??= new TapSender(this.#clock, this.#send));
  }

  /**
   * Counts calls with one decision. When `calls` is 0, it only notes that the edge is in use.
   * @returns the edge's tally, or undefined when the caller is not a service or the limit of edges is reached
   */
  count(decision: Decision, protocol: EdgeReport['Protocol'], calls = 1, instance?: ReportedInstance): EdgeTally | undefined {
    const { source, destination } = decision;
    const tally = this.#tallyOf({ Source: source.name, SourcePeer: source.peer ?? '', Destination: destination }, protocol, instance);
    tally?.count(decision, calls);
    return tally;
  }

  /** Adds the counts of another meter. They are reported urgently, because they have already waited in that meter. */
  add({ Edges, Truncated, Taps }: TrafficReport): void {
    if (Taps !== undefined) return this.taps.add(Taps);
    for (const edge of Edges) {
      const { Source, SourcePeer, Destination, Protocol } = edge;
      this.#tallyOf({ Source, SourcePeer, Destination }, Protocol, edge.Instance)?.add(edge);
    }
    if (Truncated) this.noteLoss();
    this.#sender.request(true);
  }

  /** Counts open connections again when a change of the intentions gives them another outcome. */
  review(destination: string, decide: (source: IntentionSource) => Decision | undefined): void {
    for (const tally of this.#edges.values()) {
      if (tally.openCalls === 0 || tally.protocol !== 'tcp' || tally.ends.Destination !== destination) continue;
      const decision = decide({ name: tally.ends.Source, peer: tally.ends.SourcePeer });
      if (decision !== undefined) tally.review(decision);
    }
  }

  noteLoss(): void {
    this.#isTruncated = true;
  }

  /** Tries for a moment to report what is left, unless the last attempt has failed. */
  async stop(): Promise<void> {
    await Promise.all([this.#sender.stop(), this.#taps?.stop()]);
  }

  #tallyOf(ends: EdgeEnds, protocol: EdgeReport['Protocol'], Instance?: ReportedInstance): EdgeTally | undefined {
    const key = Instance === undefined ? edgeKey(ends) : `${edgeKey(ends)}\0${Instance.Node}\0${Instance.ID}`;
    let tally = this.#edges.get(key);
    if (tally === undefined) {
      if (!connectsServices(ends)) return undefined;
      if (Instance !== undefined) {
        if (this.#instanceEdges >= MAX_INSTANCE_EDGES || !isValidInstance(Instance)) return this.#tallyOf(ends, protocol);
        this.#instanceEdges++;
      } else if (this.#edges.size - this.#instanceEdges >= MAX_EDGES) {
        this.noteLoss();
        // The next report makes room by forgetting quiet edges.
        this.#sender.request(false);
        return undefined;
      }
      this.#edges.set(key, (tally = new EdgeTally(Instance ? { ...ends, Instance } : ends, (isUrgent) => this.#sender.request(isUrgent))));
    }
    tally.protocol = protocol;
    return tally;
  }

  /** Hands out the counts that are due, and forgets the edges that have been quiet for long. */
  *#takeDue(nowMs: number): Generator<EdgeReport> {
    for (const [key, tally] of this.#edges) {
      if (tally.isDue(nowMs)) yield tally.take(nowMs);
      else if (nowMs - tally.reportedMs > FORGET_AFTER_MS) {
        this.#edges.delete(key);
        if (tally.ends.Instance !== undefined) this.#instanceEdges--;
      }
    }
  }

  async #report(Edges: EdgeReport[], signal: AbortSignal): Promise<ReportDelivery> {
    const Truncated = this.#isTruncated;
    this.#isTruncated = false;
    try {
      return await this.#send({ Edges, Truncated }, signal);
    } catch (error) {
      this.#isTruncated ||= Truncated;
      throw error;
    }
  }
}
