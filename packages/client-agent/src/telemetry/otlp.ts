import type { Clock, Logger, MetricLabels, Timer } from '@lictor/base';
import { type Attributes, type Collector, encodeMetrics, Histogram, type Metric, OtlpClient } from '@lictor/base/telemetry';
import { tlsOptionsForUrl } from '@lictor/pki/internal';
import { MAX_SERIES, type MetricsSink, type SeriesId, seriesId, seriesKey } from '@lictor/telemetry';

export interface OtlpSinkOptions {
  /** Is asked for each export, because a reload may change the credentials. */
  readonly collector: () => Collector;
  readonly intervalMs: number;
  readonly resource: Attributes;
}

type Table<Value> = Map<string, SeriesId & { value: Value }>;

/**
 * Exports counters as sums and samples as histograms. Both count from the start, so the next export makes up for one that has failed. A
 * gauge is exported once for each time that it was set, so that a former leader does not go on reporting the cluster's health.
 */
export class OtlpSink implements MetricsSink {
  readonly #options: OtlpSinkOptions;
  readonly #clock: Clock;
  readonly #client: OtlpClient;
  readonly #closed = new AbortController();
  readonly #startedMs: number;
  readonly #counters: Table<number> = new Map();
  readonly #histograms: Table<Histogram> = new Map();
  #gauges: Table<number> = new Map();
  #exported = Promise.resolve();
  #timer: Timer | undefined;

  constructor(options: OtlpSinkOptions, clock: Clock, logger: Logger) {
    this.#options = options;
    this.#clock = clock;
    this.#client = new OtlpClient(clock, logger, this.#closed.signal, tlsOptionsForUrl);
    this.#startedMs = clock.now();
    this.#schedule();
  }

  gauge(name: string, value: number, labels: MetricLabels | undefined, nameWithoutHost = name): void {
    if (Number.isFinite(value)) update(this.#gauges, nameWithoutHost, labels, () => value);
  }

  count(name: string, value: number, labels: MetricLabels | undefined): void {
    if (Number.isFinite(value)) update(this.#counters, name, labels, (total = 0) => total + value);
  }

  sample(name: string, value: number, labels: MetricLabels | undefined): void {
    if (!Number.isFinite(value)) return;
    update(this.#histograms, name, labels, (histogram = new Histogram()) => {
      histogram.add(value);
      return histogram;
    });
  }

  flush(): Promise<void> {
    this.#exported = this.#exported.then(() => this.#export());
    return this.#exported;
  }

  close(): void {
    this.#timer?.cancel();
    this.#closed.abort();
  }

  #schedule(): void {
    if (this.#closed.signal.aborted) return;
    this.#timer = this.#clock.setTimer(this.#options.intervalMs, () => void this.flush().then(() => this.#schedule()));
  }

  async #export(): Promise<void> {
    const { collector, resource } = this.#options;
    const gauges = this.#gauges;
    this.#gauges = new Map();
    const metrics = [...metricsOf(gauges, 'gauge'), ...metricsOf(this.#counters, 'counter'), ...metricsOf(this.#histograms, 'histogram')];
    for (const body of encodeMetrics({ scope: 'lictor-agent', resource }, metrics, this.#startedMs, this.#clock.now())) {
      if (await this.#client.post(collector(), body)) continue;
      for (const { name, labels, value } of gauges.values()) update(this.#gauges, name, labels, (newer) => newer ?? value);
      return;
    }
  }
}

function update<Value>(table: Table<Value>, name: string, labels: MetricLabels | undefined, next: (former?: Value) => Value): void {
  const key = seriesKey(name, labels);
  const series = table.get(key);
  if (series !== undefined) series.value = next(series.value);
  else if (table.size < MAX_SERIES) table.set(key, { ...seriesId(name, labels), value: next() });
}

function metricsOf(table: Table<number | Histogram>, type: Metric['type']): Metric[] {
  const byName = Map.groupBy(table.values(), ({ name }) => name);
  return Array.from(byName, ([name, samples]) => ({ name, type, help: '', hasFractions: true, samples }));
}
