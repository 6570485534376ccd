import type { MetricLabels } from '@lictor/base';
import { Histogram } from '@lictor/base/telemetry';
import { qualifiedNameOf } from '@lictor/traffic/internal';
import type { Direction, ObservedExchange } from './observed-exchange.ts';

/** Limits label cardinality: at most this many clusters, and callers or routes of one listener, get a series of their own. */
export const MAX_TALLIES = 1024;
/** The most distinct status codes that one tally counts individually. Status classes are always counted. */
export const MAX_STATUS_CODES = 32;
export const OTHER = '(other)';
const PLAINTEXT = '(plaintext)';

/** The totals of the requests that have the same labels. */
export class Tally {
  readonly labels: MetricLabels;
  readonly time = new Histogram();
  readonly byStatus = new Map<number, number>();
  /** Request counts by the first digit of the status. Requests without a response count as class 0. */
  readonly byClass = new Float64Array(10);
  retries = 0;
  timeouts = 0;
  denied = 0;

  constructor(labels: MetricLabels) {
    this.labels = labels;
  }

  get completed(): number {
    return this.time.count - (this.byClass[0] ?? 0);
  }

  add({ status, durationMs, flags, request }: ObservedExchange): void {
    const statusClass = Math.floor(status / 100);
    const count = this.byStatus.get(status) ?? 0;
    if (count > 0 || (status > 0 && this.byStatus.size < MAX_STATUS_CODES)) this.byStatus.set(status, count + 1);
    this.byClass[statusClass] = (this.byClass[statusClass] ?? 0) + 1;
    this.time.add(durationMs);
    this.retries += request.notes.retries;
    if (flags === 'UT') this.timeouts++;
    if (status === 403 && request.notes.reason.startsWith('RBAC:')) this.denied++;
  }
}

/** One tally for each value of a label. Values beyond `MAX_TALLIES` share the tally `(other)`. */
export class Tallies {
  readonly #byValue = new Map<string | number, Tally>();
  readonly #label: string;
  readonly #moreLabels: ((exchange: ObservedExchange) => MetricLabels) | undefined;

  constructor(label: string, moreLabels?: (exchange: ObservedExchange) => MetricLabels) {
    this.#label = label;
    this.#moreLabels = moreLabels;
  }

  all(): Tally[] {
    return [...this.#byValue.values()];
  }

  add(value: string | number, exchange: ObservedExchange): void {
    let tally = this.#byValue.get(value);
    if (tally === undefined) {
      if (value !== OTHER && this.#byValue.size >= MAX_TALLIES) return this.add(OTHER, exchange);
      tally = new Tally({ [this.#label]: String(value), ...(value !== OTHER && this.#moreLabels?.(exchange)) });
      this.#byValue.set(value, tally);
    }
    tally.add(exchange);
  }
}

/** The request counters of one listener: by caller for inbound requests, and by route for requests to an upstream. */
export class ListenerRequests {
  readonly labels: MetricLabels;
  readonly tallies: Tallies;
  active = 0;

  constructor(direction: Direction, labels: MetricLabels) {
    this.labels = labels;
    this.tallies = new Tallies(direction === 'inbound' ? 'lictor_caller' : 'lictor_route');
  }

  ended(exchange: ObservedExchange): void {
    const { caller, notes } = exchange.request;
    this.active--;
    if (exchange.direction === 'inbound') this.tallies.add(caller.peer ? qualifiedNameOf(caller.peer) : PLAINTEXT, exchange);
    else this.tallies.add(notes.route < 0 ? 'default' : notes.route, exchange);
  }
}
