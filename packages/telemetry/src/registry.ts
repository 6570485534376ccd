import type { Clock, MetricLabels, Metrics, Timer } from '@lictor/base';
import { Interval, type IntervalJson } from './interval.ts';
import { type KnownMetric, PrometheusStore } from './prometheus.ts';

export interface RegistryOptions {
  readonly prefix: string;
  readonly hostname: string;
  /** Gauges contain the host name unless this is set. */
  readonly disableHostname: boolean;
  readonly prefixFilter: readonly string[];
  readonly filterDefault: boolean;
  /** How long Prometheus' series are kept; 0 turns them off. */
  readonly prometheusRetentionMs: number;
  /** The metrics that Prometheus gets before their first event, and that do not expire. Default: none. */
  readonly known?: readonly KnownMetric[];
  readonly clock: Clock;
  /** Receives every measurement, for the sinks. */
  readonly forward?: MetricsForward;
}

export interface MetricsForward {
  gauge(name: string, value: number, labels: MetricLabels | undefined, nameWithoutHost?: string): void;
  count(name: string, value: number, labels: MetricLabels | undefined): void;
  sample(name: string, value: number, labels: MetricLabels | undefined): void;
}

/** Pushes measurements to a server. A slow or absent server never delays the agent. */
export interface MetricsSink extends MetricsForward {
  /** Sends the buffered measurements. It never rejects. */
  flush(): Promise<void>;
  close(): void;
}

export const INTERVAL_MS = 10_000;
/** The intervals of one minute. */
const KEPT_INTERVALS = 6;

/** The metrics of a process in go-metrics' model: intervals of 10 s, which are kept for a minute, and totals for Prometheus. */
export class MetricsRegistry implements Metrics {
  readonly #options: RegistryOptions;
  #filter: PrefixFilter;
  readonly #prometheus: PrometheusStore | undefined;
  readonly #listeners = new Set<(interval: unknown) => void>();
  readonly #names = new Map<string, string>();
  readonly #gaugeNames = new Map<string, string>();
  #intervals: Interval[];
  #timer: Timer | undefined;

  constructor(options: RegistryOptions) {
    this.#options = options;
    this.#filter = createPrefixFilter(withOptInRules(options.prefixFilter, options.prefix), options.filterDefault);
    this.#prometheus = options.prometheusRetentionMs > 0 ? new PrometheusStore() : undefined;
    this.#intervals = [new Interval(intervalStart(options.clock.now()))];
    this.#declareKnown();
  }

  /** Replaces the rules of `telemetry.prefix_filter` after a reload, and drops the series that the new rules exclude. */
  setFilter(prefixFilter: readonly string[], filterDefault: boolean): void {
    this.#filter = createPrefixFilter(withOptInRules(prefixFilter, this.#options.prefix), filterDefault);
    this.#names.clear();
    this.#prometheus?.retain(this.#filter);
    this.#declareKnown();
  }

  start(): void {
    const { clock } = this.#options;
    const untilNextMs = INTERVAL_MS - (clock.now() % INTERVAL_MS);
    this.#timer = clock.setTimer(untilNextMs, () => {
      this.#roll();
      this.start();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  isEnabled(name: string): boolean {
    return this.#nameOf(name) !== '';
  }

  setGauge(name: string, value: number, labels?: MetricLabels): void {
    const full = this.#nameOf(name);
    if (full === '') return;
    this.#current.setGauge(this.#gaugeNameOf(name), value, labels);
    this.#prometheus?.setGauge(full, value, labels, this.#options.clock.monotonic());
    this.#options.forward?.gauge(this.#gaugeNameOf(name), value, labels, full);
  }

  incrCounter(name: string, value = 1, labels?: MetricLabels): void {
    const full = this.#nameOf(name);
    if (full === '') return;
    this.#current.count(full, value, labels);
    this.#prometheus?.count(full, value, labels, this.#options.clock.monotonic());
    this.#options.forward?.count(full, value, labels);
  }

  addSample(name: string, value: number, labels?: MetricLabels): void {
    const full = this.#nameOf(name);
    if (full === '') return;
    this.#current.sample(full, value, labels);
    this.#prometheus?.sample(full, value, labels, this.#options.clock.monotonic());
    this.#options.forward?.sample(full, value, labels);
  }

  /** The last complete interval, or the current one during the first ten seconds. */
  json(): IntervalJson {
    return (this.#intervals.at(-2) ?? this.#current).toJson(INTERVAL_MS);
  }

  prometheus(): string {
    return this.#prometheus?.render(this.#options.clock.monotonic(), this.#options.prometheusRetentionMs) ?? '';
  }

  onInterval(listener: (interval: unknown) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  get #current(): Interval {
    const current = this.#intervals.at(-1);
    if (current !== undefined) return current;
    const first = new Interval(intervalStart(this.#options.clock.now()));
    this.#intervals.push(first);
    return first;
  }

  #declareKnown(): void {
    const { known = [], clock } = this.#options;
    for (const metric of known) {
      const name = this.#nameOf(metric.name);
      if (name !== '') this.#prometheus?.declare({ ...metric, name }, clock.monotonic());
    }
  }

  #roll(): void {
    const finished = this.#current;
    this.#intervals.push(new Interval(intervalStart(this.#options.clock.now())));
    if (this.#intervals.length > KEPT_INTERVALS) this.#intervals = this.#intervals.slice(-KEPT_INTERVALS);
    if (this.#listeners.size === 0) return;
    const json = finished.toJson(INTERVAL_MS);
    for (const listener of this.#listeners) listener(json);
  }

  /** The metric's name with its prefix; empty when the filter drops it. */
  #nameOf(name: string): string {
    let full = this.#names.get(name);
    if (full === undefined) {
      const prefixed = withPrefix(this.#options.prefix, name);
      full = this.#filter(prefixed) ? prefixed : '';
      this.#names.set(name, full);
    }
    return full;
  }

  #gaugeNameOf(name: string): string {
    if (this.#options.disableHostname) return this.#nameOf(name);
    let full = this.#gaugeNames.get(name);
    if (full === undefined) {
      full = withPrefix(this.#options.prefix, `${this.#options.hostname}.${name}`);
      this.#gaugeNames.set(name, full);
    }
    return full;
  }
}

function withPrefix(prefix: string, name: string): string {
  return prefix === '' ? name : `${prefix}.${name}`;
}

function intervalStart(nowMs: number): number {
  return nowMs - (nowMs % INTERVAL_MS);
}

/** As in Consul, `rpc.server.call` is dropped unless a rule has exactly its name. Such a rule comes first, and so wins over this one. */
function withOptInRules(rules: readonly string[], prefix: string): readonly string[] {
  return [...rules, `-${withPrefix(prefix, 'rpc.server.call')}`];
}

/** Returns true when a metric is kept. */
export type PrefixFilter = (name: string) => boolean;

/**
 * Creates the filter of `telemetry.prefix_filter`. The longest matching rule (`+prefix` or `-prefix`) decides; without one,
 * `filter_default` does.
 */
export function createPrefixFilter(rules: readonly string[], allowByDefault: boolean): PrefixFilter {
  const parsed = rules
    .filter((rule) => rule.startsWith('+') || rule.startsWith('-'))
    .map((rule) => ({ allow: rule.startsWith('+'), prefix: rule.slice(1) }))
    .sort((a, b) => b.prefix.length - a.prefix.length);
  return (name) => parsed.find(({ prefix }) => name.startsWith(prefix))?.allow ?? allowByDefault;
}
