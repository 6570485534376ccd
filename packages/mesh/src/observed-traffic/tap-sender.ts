import { type BatchDelivery, BatchSender, type BatchSenderOptions, type BatchSource, type Clock, TokenBucket } from '@lictor/base';
import type { ProxyTapOrder, TappedCall, TapReport, TrafficReport } from '@lictor/protocol/internal';
import { MAX_REPORT_TAPS, MAX_TAP_CALLS } from './report.ts';

/** The records that one instance may send for one tap in a second. */
export const MAX_TAP_RATE = 100;
/** An instance may use up the rate of this many seconds at once. No more records than that wait for their report. */
const BURST_SECONDS = 2;
const MAX_OUTBOXES = 1024;
const FORGET_AFTER_MS = 10_000;

/** Records are only of use while they are fresh, so a report is soon given up. */
const REPORTING: BatchSenderOptions = {
  maxItems: MAX_REPORT_TAPS,
  gatherMs: 20,
  // Records are urgent, and a count of skipped calls alone is not.
  urgentIntervalMs: 200,
  steadyIntervalMs: 1000,
  sendTimeoutMs: 5000,
  maxAttempts: 3,
  unsupportedPauseMs: 1000,
  stopTimeoutMs: 500,
};

type Origin = Omit<TapReport, 'Calls' | 'Skipped'>;

/** What one instance has not yet reported for one tap. */
interface Outbox {
  readonly origin: Origin;
  readonly bucket: TokenBucket;
  readonly calls: TappedCall[];
  skipped: number;
  isDue: boolean;
  reportedMs: number;
}

/**
 * Limits the records of taps, and sends them on as reports of traffic: from a thread to its proxy, from there to the agent, and to the leader.
 *
 * 1. Recording never throws and never waits.
 * 2. There is no timer while everything is reported.
 * 3. A record that is dropped here, or whose report is lost, is counted in a later report.
 */
export class TapSender {
  readonly #clock: Clock;
  readonly #sender: BatchSender<TapReport>;
  readonly #outboxes = new Map<string, Outbox>();
  #sent: readonly TapReport[] = [];

  constructor(clock: Clock, send: (report: TrafficReport, signal: AbortSignal) => Promise<BatchDelivery>) {
    this.#clock = clock;
    const source: BatchSource<TapReport> = {
      takeDue: (nowMs) => this.#takeDue(nowMs),
      needsRound: () => this.#outboxes.values().some(({ isDue }) => isDue),
      send: (reports, signal) => send({ Edges: [], Truncated: false, Taps: (this.#sent = reports) }, signal),
      onLoss: () => this.#countLost(),
    };
    this.#sender = new BatchSender(source, REPORTING, clock);
  }

  get isIdle(): boolean {
    return this.#sender.isIdle;
  }

  announce(order: ProxyTapOrder): void {
    this.#open(order, order.PerSecond);
    this.#sender.request(true);
  }

  record(order: ProxyTapOrder, call: TappedCall): void {
    const outbox = this.#open(order, order.PerSecond);
    if (outbox !== undefined) this.#sender.request(this.#admit(outbox, call));
  }

  /** Adds the reports of another sender. The limit applies again, because that sender is one of several threads, or another process. */
  add(reports: readonly TapReport[]): void {
    for (const report of reports) {
      const outbox = this.#open(report, MAX_TAP_RATE);
      if (outbox === undefined) continue;
      outbox.skipped += report.Skipped;
      for (const call of report.Calls) this.#admit(outbox, call);
    }
    this.#sender.request(true);
  }

  stop(): Promise<void> {
    return this.#sender.stop();
  }

  /** Returns the outbox, which is due from now on. Undefined when there are too many. */
  #open({ ID, Destination, Node, Instance }: Origin, perSecond: number): Outbox | undefined {
    const origin = { ID, Destination, Node, Instance };
    let outbox = this.#outboxes.get(keyOf(origin));
    if (outbox === undefined) {
      if (this.#outboxes.size >= MAX_OUTBOXES) return undefined;
      const bucket = new TokenBucket({ perSecond, burst: BURST_SECONDS * perSecond });
      this.#outboxes.set(keyOf(origin), (outbox = { origin, bucket, calls: [], skipped: 0, isDue: true, reportedMs: 0 }));
    }
    outbox.isDue = true;
    return outbox;
  }

  #admit(outbox: Outbox, call: TappedCall): boolean {
    const isAdmitted = outbox.calls.length < BURST_SECONDS * MAX_TAP_RATE && outbox.bucket.take(this.#clock.monotonic());
    if (isAdmitted) outbox.calls.push(call);
    else outbox.skipped++;
    return isAdmitted;
  }

  *#takeDue(nowMs: number): Generator<TapReport> {
    for (const [key, outbox] of this.#outboxes) {
      if (!outbox.isDue && nowMs - outbox.reportedMs > FORGET_AFTER_MS) this.#outboxes.delete(key);
      // Calls that arrive during the round wait for the next one, so that a busy instance does not hold up the others.
      for (let left = outbox.isDue ? Math.max(1, outbox.calls.length) : 0; left > 0; left -= MAX_TAP_CALLS) {
        const report = { ...outbox.origin, Calls: outbox.calls.splice(0, MAX_TAP_CALLS), Skipped: Math.min(outbox.skipped, 2 ** 32 - 1) };
        outbox.skipped = 0;
        outbox.isDue = outbox.calls.length > 0;
        outbox.reportedMs = nowMs;
        yield report;
      }
    }
  }

  /** The count waits for the next record. A report of its own could fail too, and would be repeated without end. */
  #countLost(): void {
    for (const report of this.#sent) {
      const outbox = this.#outboxes.get(keyOf(report));
      if (outbox !== undefined) outbox.skipped += report.Skipped + report.Calls.length;
    }
  }
}

function keyOf({ ID, Destination, Node, Instance }: Origin): string {
  return `${ID}\0${Destination}\0${Node}\0${Instance}`;
}
