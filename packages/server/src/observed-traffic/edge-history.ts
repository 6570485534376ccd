import { LATENCY_BINS, latencyQuantileMs } from '@lictor/mesh/internal';
import { edgeReport, type EdgeReport, schema, type TrafficEdge } from '@lictor/protocol/internal';
import { Timeline } from './timeline.ts';
import { HOUR_MS, hourBucket, minuteBucket, RETENTION_MS, type TrafficWindow } from './window.ts';

/**
 * The columns of a timeline. `openAllowed` and `openAudited` count reports in which calls were open but none began. Only the timeline of
 * minutes has the latency bins, which begin at `latency`.
 */
const COLUMN = { allowed: 0, audited: 1, denied: 2, errors: 3, openAllowed: 4, openAudited: 5, latency: 6 } as const;

const { bytes, float, object, optional, string } = schema;
const edgeFacts = object({
  Source: string(),
  SourcePeer: string(),
  Destination: string(),
  Protocol: edgeReport.fields.Protocol,
  LastOutcome: edgeReport.fields.LastOutcome,
  firstSeenMs: float(),
  lastSeenMs: float(),
  denial: optional(object({ atMs: float(), Rule: string(), Reason: string() })),
});
export type EdgeFacts = schema.Infer<typeof edgeFacts>;

/** The form in which one server copies an edge to another. */
export const edgeCopy = object({ facts: edgeFacts, minutes: bytes(), hours: bytes() });
export type EdgeCopy = schema.Infer<typeof edgeCopy>;

export function factsOf({ Source, SourcePeer, Destination, Protocol, LastOutcome, LastDenial }: EdgeReport, atMs: number): EdgeFacts {
  const denial = LastDenial && { atMs, Rule: LastDenial.Rule, Reason: LastDenial.Reason };
  return { Source, SourcePeer, Destination, Protocol, LastOutcome, firstSeenMs: atMs, lastSeenMs: atMs, ...(denial && { denial }) };
}

/** The history of an edge, that is of the calls from one service to another: counts by minute for an hour, and by hour for a week. */
export class EdgeHistory {
  facts: EdgeFacts;
  readonly #minutes = new Timeline();
  readonly #hours = new Timeline();

  constructor(facts: EdgeFacts) {
    this.facts = facts;
  }

  /**
   * Merges the facts of a report or a copy, and drops expired counts. Facts may arrive in any order, because each server relays the reports
   * that it receives.
   */
  learn(other: EdgeFacts): void {
    const own = this.facts;
    const denial = (other.denial?.atMs ?? -1) >= (own.denial?.atMs ?? -1) ? other.denial : own.denial;
    const firstSeenMs = Math.min(own.firstSeenMs, other.firstSeenMs);
    this.facts = { ...(other.lastSeenMs >= own.lastSeenMs ? other : own), firstSeenMs, ...(denial && { denial }) };
    this.#minutes.dropBefore(minuteBucket(other.lastSeenMs - HOUR_MS));
    this.#hours.dropBefore(hourBucket(other.lastSeenMs - RETENTION_MS));
  }

  count({ Allowed, Audited, Denied, Errors, Latency, LastOutcome }: EdgeReport, atMs: number): void {
    const add = (column: number, count: number): void => {
      if (count > 0) this.#minutes.add(minuteBucket(atMs), column, count);
      if (count > 0 && column < COLUMN.latency) this.#hours.add(hourBucket(atMs), column, count);
    };
    add(COLUMN.allowed, Allowed);
    add(COLUMN.audited, Audited);
    add(COLUMN.denied, Denied);
    add(COLUMN.errors, Errors);
    if (LastOutcome === 'allowed' && Allowed === 0) add(COLUMN.openAllowed, 1);
    if (LastOutcome === 'audited' && Audited === 0) add(COLUMN.openAudited, 1);
    Latency.forEach((count, bin) => add(COLUMN.latency + bin, count));
  }

  copy(): EdgeCopy {
    return { facts: this.facts, minutes: this.#minutes.encode(), hours: this.#hours.encode() };
  }

  merge({ minutes, hours }: EdgeCopy): void {
    this.#minutes.merge(minutes);
    this.#hours.merge(hours);
  }

  describe(window: TrafficWindow, shows: { readonly series: boolean; readonly denial: boolean }): TrafficEdge {
    const { Source, SourcePeer, Destination, Protocol, LastOutcome, firstSeenMs, lastSeenMs, denial } = this.facts;
    const totals = Array<number>(COLUMN.latency + LATENCY_BINS).fill(0);
    this.#minutes.sumInto(totals, window.firstMinute);
    const histogram = totals.slice(COLUMN.latency);
    const [P50, P99] = [latencyQuantileMs(histogram, 0.5), latencyQuantileMs(histogram, 0.99)];
    if (window.firstHour !== undefined) this.#hours.sumInto(totals.fill(0), window.firstHour);
    const showsDenial = shows.denial && denial !== undefined && denial.atMs >= window.startMs;
    return {
      Source,
      ...(SourcePeer !== '' && { SourcePeer }),
      Destination,
      Protocol,
      // Calls that began before the window and were open in it count as one, so that their edge does not look unused.
      Allowed: totals[COLUMN.allowed] || Math.sign(totals[COLUMN.openAllowed]!),
      Denied: totals[COLUMN.denied]!,
      Audited: totals[COLUMN.audited] || Math.sign(totals[COLUMN.openAudited]!),
      Errors: totals[COLUMN.errors]!,
      ...(P50 !== undefined && P99 !== undefined && { LatencyMs: { P50, P99 } }),
      FirstSeen: new Date(firstSeenMs).toISOString(),
      LastSeen: new Date(lastSeenMs).toISOString(),
      LastOutcome,
      ...(showsDenial && {
        LastDenial: { At: new Date(denial.atMs).toISOString(), ...(denial.Rule !== '' && { Rule: denial.Rule }), Reason: denial.Reason },
      }),
      ...(shows.series && { Series: this.#series(window) }),
    };
  }

  #series({ firstMinute, minuteCount }: TrafficWindow): NonNullable<TrafficEdge['Series']> {
    return {
      Calls: this.#minutes.series(firstMinute, minuteCount, COLUMN.allowed, COLUMN.denied),
      Errors: this.#minutes.series(firstMinute, minuteCount, COLUMN.errors),
      Denied: this.#minutes.series(firstMinute, minuteCount, COLUMN.denied),
    };
  }
}
