import type { MetricLabels } from '@lictor/base';
import { prometheusHeader, prometheusName, prometheusSample } from '@lictor/base/telemetry';
import { MAX_SERIES, type SeriesId, seriesId, seriesKey } from './series.ts';

/**
 * Counters and samples start at 0. A gauge is of one of three kinds:
 *
 * - `level`: 0 is true until the first change, as for open connections.
 * - `reading`: it is NaN until it has been measured, because 0 would be a false report, as for the validity of a certificate.
 * - `leader-reading`: a reading that only a leader renews. It returns to NaN when it has not been set for the retention time.
 */
export type MetricKind = 'counter' | 'sample' | 'level' | 'reading' | 'leader-reading';

/** A metric whose series Prometheus gets before their first event. docs/reference/metrics.md describes each one. */
export interface KnownMetric {
  /** The dotted name without the prefix. */
  readonly name: string;
  readonly kind: MetricKind;
  /**
   * The labels of each series that exists from the start; empty when only an event shows their values. Series `per-peer` also begin with
   * their first event, and they expire, because peers and services come and go.
   */
  readonly series: readonly MetricLabels[] | 'per-peer';
}

interface Series extends SeriesId {
  readonly kind: 'gauge' | 'counter' | 'summary';
  value: number;
  count: number;
  lastMs: number;
  /** The recent samples; new ones replace the oldest. */
  readonly recent: { atMs: number; value: number }[];
  next: number;
}

const QUANTILES = [0.5, 0.9, 0.99] as const;
/** Quantiles cover the last 10 s, as in go-metrics' summaries. */
const WINDOW_MS = 10_000;
const RESERVOIR = 1_024;

/** The Prometheus type and the initial value of a declared series, by the kind of its metric. */
const INITIAL_SERIES: Readonly<Record<MetricKind, readonly [Series['kind'], number]>> = {
  counter: ['counter', 0],
  sample: ['summary', 0],
  level: ['gauge', 0],
  reading: ['gauge', Number.NaN],
  'leader-reading': ['gauge', Number.NaN],
};

/**
 * Keeps all values since the start and formats them in Prometheus' text format 0.0.4. A series without an update for `retentionMs` is
 * dropped, unless its metric has been declared.
 */
export class PrometheusStore {
  readonly #series = new Map<string, Series>();
  readonly #declared = new Map<string, MetricKind>();

  /** Creates the missing series of a metric, and keeps all of its series from expiring. `name` has the prefix. */
  declare({ name, kind, series }: KnownMetric, nowMs: number): void {
    if (series === 'per-peer' || this.#declared.has(name)) return;
    this.#declared.set(name, kind);
    const [type, value] = INITIAL_SERIES[kind];
    for (const labels of series) {
      const created = this.#find(type, name, labels, nowMs);
      if (created !== undefined) created.value = value;
    }
  }

  /** Removes the declarations and series of all metrics whose names `isKept` refuses. */
  retain(isKept: (name: string) => boolean): void {
    for (const name of this.#declared.keys()) if (!isKept(name)) this.#declared.delete(name);
    for (const [key, { name }] of this.#series) if (!isKept(name)) this.#series.delete(key);
  }

  setGauge(name: string, value: number, labels: MetricLabels | undefined, nowMs: number): void {
    const series = this.#find('gauge', name, labels, nowMs);
    if (series !== undefined) series.value = value;
  }

  count(name: string, value: number, labels: MetricLabels | undefined, nowMs: number): void {
    const series = this.#find('counter', name, labels, nowMs);
    if (series !== undefined) series.value += value;
  }

  sample(name: string, value: number, labels: MetricLabels | undefined, nowMs: number): void {
    const series = this.#find('summary', name, labels, nowMs);
    if (series === undefined) return;
    series.count++;
    series.value += value;
    series.recent[series.next] = { atMs: nowMs, value };
    series.next = (series.next + 1) % RESERVOIR;
  }

  render(nowMs: number, retentionMs: number): string {
    const byName = new Map<string, Series[]>();
    for (const [key, series] of this.#series) {
      const isStale = nowMs - series.lastMs > retentionMs;
      const declared = this.#declared.get(series.name);
      if (isStale && declared === 'leader-reading') series.value = Number.NaN;
      if (isStale && declared === undefined) {
        this.#series.delete(key);
        continue;
      }
      const name = prometheusName(series.name);
      const group = byName.get(name);
      if (group === undefined) byName.set(name, [series]);
      else if (group[0]?.kind === series.kind) group.push(series);
    }
    return [...byName.keys()]
      .sort()
      .map((name) => renderFamily(name, byName.get(name) ?? [], nowMs))
      .join('');
  }

  #find(kind: Series['kind'], name: string, labels: MetricLabels | undefined, nowMs: number): Series | undefined {
    const key = seriesKey(name, labels);
    let series = this.#series.get(key);
    if (series === undefined) {
      if (this.#series.size >= MAX_SERIES) return undefined;
      series = { ...seriesId(name, labels), kind, value: 0, count: 0, lastMs: nowMs, recent: [], next: 0 };
      this.#series.set(key, series);
    }
    series.lastMs = nowMs;
    return series;
  }
}

function renderFamily(name: string, group: readonly Series[], nowMs: number): string {
  return prometheusHeader(name, group[0]?.kind ?? 'gauge', name) + group.map((series) => renderSeries(name, series, nowMs)).join('');
}

function renderSeries(name: string, { kind, value, count, recent, labels: given }: Series, nowMs: number): string {
  const labels = Object.fromEntries(Object.entries(given).map(([label, text]) => [prometheusName(label), text]));
  if (kind !== 'summary') return prometheusSample(name, { labels, value });
  const sorted = recent
    .filter(({ atMs }) => nowMs - atMs <= WINDOW_MS)
    .map((sample) => sample.value)
    .sort((a, b) => a - b);
  return [
    ...QUANTILES.map((quantile) =>
      prometheusSample(name, { labels: { ...labels, quantile: String(quantile) }, value: quantileOf(sorted, quantile) }),
    ),
    prometheusSample(`${name}_sum`, { labels, value }),
    prometheusSample(`${name}_count`, { labels, value: count }),
  ].join('');
}

/** The quantile by nearest rank; NaN without recent samples. */
export function quantileOf(sorted: readonly number[], quantile: number): number {
  return sorted[Math.max(0, Math.ceil(quantile * sorted.length) - 1)] ?? Number.NaN;
}
