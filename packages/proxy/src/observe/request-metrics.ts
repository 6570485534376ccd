import type { MetricLabels } from '@lictor/base';
import { Histogram, type Metric, type Sample } from '@lictor/base/telemetry';
import { ACCESS_DENIED } from '@lictor/mesh/internal';
import { qualifiedNameOf } from '@lictor/traffic/internal';
import { destinationLabels, serviceLabels } from './envoy-labels.ts';
import type { Direction, ObservedExchange } from './observed-exchange.ts';

/** Limits label cardinality: at most this many clusters, and callers or routes of one listener, get a series of their own. */
export const MAX_TALLIES = 1024;
/** The most distinct status codes that one tally counts individually. Status classes are always counted. */
export const MAX_STATUS_CODES = 32;
export const OTHER = '(other)';
const PLAINTEXT = '(plaintext)';

/** The totals of the requests that have the same labels. */
class Tally {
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
    if (status === 403 && request.notes.reason.startsWith(ACCESS_DENIED)) this.denied++;
  }
}

/** One tally for each value of a label. Values beyond `MAX_TALLIES` share the tally `(other)`. */
class Tallies {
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

interface Family extends Omit<Metric, 'samples'> {
  /** Reads the metric from a tally: one value, or several samples that differ in a label. */
  readonly read: (tally: Tally) => Sample['value'] | Sample[];
}

const byClass = (tally: Tally): Sample[] =>
  [1, 2, 3, 4, 5].map((digit) => ({ labels: { envoy_response_code_class: String(digit) }, value: tally.byClass[digit] ?? 0 }));
const byStatus = (tally: Tally): Sample[] =>
  [...tally.byStatus].map(([status, value]) => ({ labels: { envoy_response_code: String(status) }, value }));

const LISTENER_FAMILIES: readonly Family[] = [
  { name: 'envoy_http_downstream_rq_total', type: 'counter', help: 'Requests that have ended.', read: (tally) => tally.time.count },
  { name: 'envoy_http_downstream_rq_completed', type: 'counter', help: 'Requests with a response.', read: (tally) => tally.completed },
  { name: 'envoy_http_downstream_rq_xx', type: 'counter', help: 'Responses by the class of their status.', read: byClass },
  { name: 'envoy_listener_http_downstream_rq_xx', type: 'counter', help: 'Responses by the class of their status.', read: byClass },
  { name: 'envoy_http_downstream_rq_time', type: 'histogram', help: 'Duration of requests in ms.', read: (tally) => tally.time },
];

const CLUSTER_FAMILIES: readonly Family[] = [
  { name: 'envoy_cluster_upstream_rq_total', type: 'counter', help: 'Attempts.', read: (tally) => tally.time.count + tally.retries },
  { name: 'envoy_cluster_upstream_rq_completed', type: 'counter', help: 'Requests with a response.', read: (tally) => tally.completed },
  { name: 'envoy_cluster_upstream_rq', type: 'counter', help: 'Responses by their status.', read: byStatus },
  { name: 'envoy_cluster_upstream_rq_xx', type: 'counter', help: 'Responses by the class of their status.', read: byClass },
  { name: 'envoy_cluster_upstream_rq_retry', type: 'counter', help: 'Repeated attempts.', read: (tally) => tally.retries },
  { name: 'envoy_cluster_upstream_rq_timeout', type: 'counter', help: 'Requests that timed out.', read: (tally) => tally.timeouts },
  { name: 'envoy_cluster_upstream_rq_time', type: 'histogram', help: 'Duration of requests in ms.', read: (tally) => tally.time },
];

/** Counts HTTP requests under Envoy's names, with the labels that `consul connect envoy` configures. */
export class RequestMetrics {
  readonly #listeners = new Map<string, ListenerRequests>();
  readonly #clusters = new Tallies('envoy_cluster_name', ({ direction, request }) =>
    direction === 'inbound' ? {} : destinationLabels(request.notes),
  );

  /** Returns a listener's counters, which are created on first use. They outlive the listener, so that they never decrease. */
  listener(direction: Direction, service: string, datacenter: string): ListenerRequests {
    const labels =
      direction === 'inbound'
        ? { envoy_http_conn_manager_prefix: 'public_listener' }
        : { envoy_http_conn_manager_prefix: 'upstream', ...serviceLabels('upstream', service, datacenter) };
    return this.#listenerWith(direction, labels);
  }

  exposedListener(statPrefix: string): ListenerRequests {
    return this.#listenerWith('inbound', { envoy_http_conn_manager_prefix: statPrefix });
  }

  #listenerWith(direction: Direction, labels: MetricLabels): ListenerRequests {
    const key = JSON.stringify(labels);
    const listener = this.#listeners.get(key) ?? new ListenerRequests(direction, labels);
    this.#listeners.set(key, listener);
    return listener;
  }

  ended(listener: ListenerRequests, exchange: ObservedExchange): void {
    const { cluster } = exchange;
    listener.ended(exchange);
    if (cluster !== '') this.#clusters.add(cluster, exchange);
  }

  *collect(source: MetricLabels): Generator<Metric> {
    const listeners = [...this.#listeners.values()];
    const samples = listeners.map(({ labels, active }) => ({ labels: { ...source, ...labels }, value: active }));
    yield { name: 'envoy_http_downstream_rq_active', type: 'gauge', help: 'Requests in progress.', samples };
    for (const { read, ...metric } of LISTENER_FAMILIES) {
      yield { ...metric, samples: listeners.values().flatMap(({ labels, tallies }) => samplesOf(tallies, read, { ...source, ...labels })) };
    }
    const denials = listeners
      .values()
      .filter(({ labels }) => labels['envoy_http_conn_manager_prefix'] === 'public_listener')
      .flatMap(({ labels, tallies }) => samplesOf(tallies, (tally) => tally.denied, { ...source, ...labels }));
    yield { name: 'envoy_http_rbac_denied', type: 'counter', help: 'Requests that intentions have denied.', samples: denials };
    for (const { read, ...metric } of CLUSTER_FAMILIES) yield { ...metric, samples: samplesOf(this.#clusters, read, source) };
  }
}

function* samplesOf(tallies: Tallies, read: Family['read'], common: MetricLabels): Generator<Sample, undefined> {
  for (const tally of tallies.all()) {
    const reading = read(tally);
    for (const { labels, value } of Array.isArray(reading) ? reading : [{ labels: {}, value: reading }]) {
      yield { labels: { ...common, ...tally.labels, ...labels }, value };
    }
  }
}
