import type { CallOutcome, EdgeReport } from '@lictor/protocol/internal';
import type { Decision } from '../intention/decision.ts';
import { LATENCY_BINS, latencyBin } from './latency.ts';
import { type EdgeEnds, MAX_DENIAL_LENGTH } from './report.ts';

/** An edge that has only open calls is reported this often, so that it appears in each minute. */
const REMINDER_MS = 20_000;

/** The gRPC codes that stand for HTTP statuses from 500 on: UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE and DATA_LOSS. */
const GRPC_FAILURES: ReadonlySet<string> = new Set(['2', '4', '12', '13', '14', '15']);

/** Whether a response counts as an error of the service, and not of its caller. */
export function isFailedResponse(status: number, grpcStatus?: string): boolean {
  return status >= 500 || (grpcStatus !== undefined && GRPC_FAILURES.has(grpcStatus));
}

export function outcomeOf({ verdict, shadowVerdict }: Decision): CallOutcome {
  if (verdict === 'deny') return 'denied';
  return shadowVerdict === 'deny' ? 'audited' : 'allowed';
}

/** The counts of one edge that are not reported yet. */
export class EdgeTally {
  readonly ends: EdgeEnds;
  protocol: EdgeReport['Protocol'] = 'tcp';
  openCalls = 0;
  /** The monotonic time of the edge's last report. */
  reportedMs = Number.NEGATIVE_INFINITY;
  readonly #onChange: (isUrgent: boolean) => void;
  readonly #latency = Array<number>(LATENCY_BINS).fill(0);
  #counts = { allowed: 0, denied: 0, audited: 0, errors: 0 };
  #outcome: CallOutcome | undefined;
  #outcomeOfOpen: CallOutcome | undefined;
  #denial: Pick<Decision, 'ruleId' | 'reason'> | undefined;
  #hasChanged = false;

  constructor(ends: EdgeEnds, onChange: (isUrgent: boolean) => void) {
    this.ends = ends;
    this.#onChange = onChange;
  }

  count(decision: Decision, calls: number): void {
    const outcome = outcomeOf(decision);
    this.#counts[outcome] += calls;
    if (outcome !== 'denied') this.#outcomeOfOpen = outcome;
    if (outcome !== 'allowed') this.#denial = decision;
    this.#changed(outcome);
  }

  /** Notes an open call, which keeps the edge in the reports until `close`. */
  open(): this {
    this.openCalls++;
    return this;
  }

  close(hasFailed: boolean, durationMs?: number): void {
    this.openCalls--;
    this.conclude(hasFailed, durationMs);
  }

  /** Records the result and duration of a call that the intentions have let pass. */
  conclude(hasFailed: boolean, durationMs?: number): void {
    if (hasFailed) this.#counts.errors++;
    if (durationMs !== undefined) this.#latency[latencyBin(durationMs)]!++;
    this.#changed(this.#outcome);
  }

  /** Counts the open calls again if they have another outcome now. */
  review(decision: Decision): void {
    if (outcomeOf(decision) === this.#outcomeOfOpen) return;
    this.#outcomeOfOpen = outcomeOf(decision);
    this.count(decision, this.openCalls);
  }

  /** Adds the counts of another reporter. */
  add({ Allowed, Denied, Audited, Errors, Latency, LastOutcome, LastDenial }: EdgeReport): void {
    this.#counts.allowed += Allowed;
    this.#counts.denied += Denied;
    this.#counts.audited += Audited;
    this.#counts.errors += Errors;
    for (const [bin, count] of Latency.entries()) this.#latency[bin]! += count;
    if (LastDenial !== undefined) this.#denial = { ruleId: LastDenial.Rule, reason: LastDenial.Reason };
    this.#changed(LastOutcome);
  }

  isDue(nowMs: number): boolean {
    return this.#hasChanged || (this.openCalls > 0 && nowMs - this.reportedMs >= REMINDER_MS);
  }

  /** Returns the counts, and begins again at zero. */
  take(nowMs: number): EdgeReport {
    const { allowed, denied, audited, errors } = this.#counts;
    const denial = this.#denial;
    const isReminder = allowed + denied + audited === 0 && this.openCalls > 0;
    if (isReminder) this.#outcome = this.#outcomeOfOpen;
    const report: EdgeReport = {
      ...this.ends,
      Protocol: this.protocol,
      Allowed: allowed,
      Denied: denied,
      Audited: audited,
      Errors: errors,
      Latency: this.#latency.slice(0, this.#latency.findLastIndex(Boolean) + 1),
      LastOutcome: this.#outcome ?? 'allowed',
      ...(denial && { LastDenial: { Rule: shorten(denial.ruleId ?? ''), Reason: shorten(denial.reason) } }),
    };
    this.#counts = { allowed: 0, denied: 0, audited: 0, errors: 0 };
    this.#latency.fill(0);
    this.#denial = undefined;
    this.#hasChanged = false;
    this.reportedMs = nowMs;
    return report;
  }

  #changed(outcome: CallOutcome | undefined): void {
    const isUrgent = outcome !== this.#outcome;
    if (isUrgent || !this.#hasChanged) this.#onChange(isUrgent);
    this.#outcome = outcome;
    this.#hasChanged = true;
  }
}

function shorten(text: string): string {
  return text.slice(0, MAX_DENIAL_LENGTH);
}
