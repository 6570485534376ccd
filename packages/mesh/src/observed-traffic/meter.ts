import { doneWithin } from '@lictor/base';
import type { Clock, Timer } from '@lictor/protocol';
import type { EdgeReport, TrafficReport } from '@lictor/protocol/internal';
import type { Decision, IntentionSource } from '../intention/index.ts';
import { connectsServices, type EdgeEnds, edgeKey, MAX_REPORT_EDGES } from './report.ts';
import { EdgeTally } from './tally.ts';

/** A report that is `refused` would be so again. `unsupported` means that the receiver takes no reports at all. */
export type ReportDelivery = 'taken' | 'refused' | 'unsupported';

/** Rejects when the same report may succeed later. */
type Send = (report: TrafficReport, signal: AbortSignal) => Promise<ReportDelivery>;

const MAX_EDGES = 4096;
/** Calls that begin together go into one report, which then also has the ends of the short ones. */
const GATHER_MS = 100;
/** The least time between two reports: for a new edge or another outcome, and for all other counts. */
const URGENT_INTERVAL_MS = 500;
const STEADY_INTERVAL_MS = 5000;
const SEND_TIMEOUT_MS = 15_000;
const STOP_TIMEOUT_MS = 500;
const UNSUPPORTED_PAUSE_MS = 300_000;
/** With pauses that grow to the steady interval, these last ten minutes. */
const MAX_ATTEMPTS = 125;
const FORGET_AFTER_MS = 60_000;

/**
 * Counts calls by their source and destination, and reports what is new.
 *
 * 1. Counting never throws and never waits.
 * 2. There is no timer while nothing is unreported and no call is open.
 * 3. One report is on its way at a time. It is repeated after a failure, so it counts twice if only its answer was lost.
 * 4. When counts are dropped, the next report says so.
 */
export class TrafficMeter {
  readonly #clock: Clock;
  readonly #send: Send;
  readonly #edges = new Map<string, EdgeTally>();
  #unsent: EdgeReport[] = [];
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;
  #abort: AbortController | undefined;
  /** How long after the last report the next one is wanted. */
  #intervalMs = Number.POSITIVE_INFINITY;
  #sentMs = Number.NEGATIVE_INFINITY;
  #pauseMs = 0;
  #failures = 0;
  #isTruncated = false;
  #isStopped = false;

  constructor(clock: Clock, send: Send) {
    this.#clock = clock;
    this.#send = send;
  }

  get isIdle(): boolean {
    return this.#timer === undefined && this.#sending === undefined;
  }

  /** Returns undefined for a caller that is no service, and at the limit. With no `calls`, it only notes that the edge is in use. */
  count(decision: Decision, protocol: EdgeReport['Protocol'], calls = 1): EdgeTally | undefined {
    const { source, destination } = decision;
    const tally = this.#tallyOf({ Source: source.name, SourcePeer: source.peer ?? '', Destination: destination }, protocol);
    tally?.count(decision, calls);
    return tally;
  }

  /** Passes on the counts of another meter, which have waited there already. */
  add({ Edges, Truncated }: TrafficReport): void {
    for (const edge of Edges) {
      const { Source, SourcePeer, Destination, Protocol } = edge;
      this.#tallyOf({ Source, SourcePeer, Destination }, Protocol)?.add(edge);
    }
    if (Truncated) this.noteLoss();
    this.#onChange(true);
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
    if (this.#isStopped) return;
    this.#isStopped = true;
    if (this.isIdle) return;
    this.#timer?.cancel();
    const last = Promise.resolve(this.#sending).then(() => (this.#pauseMs === 0 ? this.#report() : undefined));
    await doneWithin(this.#clock, STOP_TIMEOUT_MS, last);
    this.#abort?.abort();
  }

  #tallyOf(ends: EdgeEnds, protocol: EdgeReport['Protocol']): EdgeTally | undefined {
    const key = edgeKey(ends);
    let tally = this.#edges.get(key);
    if (tally === undefined) {
      if (!connectsServices(ends)) return undefined;
      if (this.#edges.size >= MAX_EDGES) {
        this.noteLoss();
        // The next report makes room by forgetting quiet edges.
        this.#onChange(false);
        return undefined;
      }
      this.#edges.set(key, (tally = new EdgeTally(ends, this.#onChange)));
    }
    tally.protocol = protocol;
    return tally;
  }

  readonly #onChange = (isUrgent: boolean): void => {
    const intervalMs = isUrgent ? URGENT_INTERVAL_MS : STEADY_INTERVAL_MS;
    if (intervalMs >= this.#intervalMs) return;
    this.#intervalMs = intervalMs;
    this.#schedule();
  };

  #schedule(): void {
    if (this.#isStopped || this.#sending !== undefined || !Number.isFinite(this.#intervalMs)) return;
    const dueMs = this.#sentMs + Math.max(this.#intervalMs, this.#pauseMs);
    this.#timer?.cancel();
    this.#timer = this.#clock.setTimer(Math.max(GATHER_MS, dueMs - this.#clock.monotonic()), () => {
      this.#timer = undefined;
      this.#intervalMs = Number.POSITIVE_INFINITY;
      this.#sending = this.#report().finally(() => {
        if (this.#unsent.length > 0) this.#onChange(true);
        else if (this.#edges.values().some((tally) => tally.openCalls > 0 || tally.isDue(this.#sentMs))) this.#onChange(false);
        this.#sending = undefined;
        this.#schedule();
      });
    });
  }

  async #report(): Promise<void> {
    const nowMs = (this.#sentMs = this.#clock.monotonic());
    if (this.#unsent.length > 0 && !(await this.#deliver())) return;
    for (const [key, tally] of this.#edges) {
      if (tally.isDue(nowMs)) this.#unsent.push(tally.take(nowMs));
      else if (nowMs - tally.reportedMs > FORGET_AFTER_MS) this.#edges.delete(key);
      if (this.#unsent.length === MAX_REPORT_EDGES && !(await this.#deliver())) return;
    }
    if (this.#unsent.length > 0) await this.#deliver();
  }

  /** Returns whether the next report may follow at once. */
  async #deliver(): Promise<boolean> {
    const report = { Edges: this.#unsent, Truncated: this.#isTruncated };
    this.#isTruncated = false;
    const abort = (this.#abort = new AbortController());
    const timeout = this.#clock.setTimer(SEND_TIMEOUT_MS, () => abort.abort());
    const delivery = await this.#send(report, abort.signal).catch(() => undefined);
    timeout.cancel();
    if (delivery === undefined && ++this.#failures < MAX_ATTEMPTS) {
      this.#isTruncated ||= report.Truncated;
      this.#pauseMs = Math.min(STEADY_INTERVAL_MS, this.#failures * URGENT_INTERVAL_MS);
      return false;
    }
    if (delivery !== 'taken') this.noteLoss();
    this.#unsent = [];
    this.#failures = 0;
    this.#pauseMs = delivery === 'unsupported' ? UNSUPPORTED_PAUSE_MS : 0;
    return this.#pauseMs === 0;
  }
}
