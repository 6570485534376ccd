import type { MetricLabels, Steps } from '@lictor/base';
import { Histogram, type Metric, type Sample } from '@lictor/base/telemetry';

/** The one metric that is no sum over threads. */
const LEAF_EXPIRY = 'lictor_proxy_leaf_expiry_seconds';

/** A histogram loses its class on the way to another thread. */
type Value = number | Pick<Histogram, 'buckets' | 'count' | 'sum'>;

/** The metrics of one thread by their names, with the values by the JSON of their labels. */
export type ThreadMetrics = Map<string, { readonly isGauge: boolean; readonly values: Map<string, Value> }>;

/** Reads the metrics that add up over threads. */
export function* readMetrics(metrics: Iterable<Metric>): Steps<ThreadMetrics> {
  const read: ThreadMetrics = new Map();
  for (const { name, type, samples } of metrics) {
    if (name === LEAF_EXPIRY) continue;
    const values = new Map<string, Value>();
    for (const { labels, value } of samples) {
      values.set(JSON.stringify(labels), value);
      yield;
    }
    read.set(name, { isGauge: type === 'gauge', values });
  }
  return read;
}

/** Adds the counts of a thread that has ended to those of the earlier ones, so that no counter decreases. */
export function keepCounts(kept: ThreadMetrics, ended: ThreadMetrics): void {
  for (const [name, { isGauge, values }] of ended) {
    if (isGauge) continue;
    const sums = kept.get(name)?.values ?? new Map<string, Value>();
    for (const [key, value] of values) sums.set(key, sumOf([value, sums.get(key)]));
    kept.set(name, { isGauge, values: sums });
  }
}

/** Returns the main thread's metrics, with the values and the further series of the other threads. */
export function* addMetrics(own: Iterable<Metric>, others: readonly ThreadMetrics[]): Generator<Metric> {
  for (const metric of own) {
    const parts = others.flatMap((metrics) => metrics.get(metric.name)?.values ?? []);
    yield parts.length === 0 ? metric : { ...metric, samples: addSamples(metric.samples, parts) };
  }
}

function* addSamples(own: Iterable<Sample>, parts: readonly ReadonlyMap<string, Value>[]): Generator<Sample> {
  const seen = new Set<string>();
  const valuesAt = (key: string): (Value | undefined)[] => {
    seen.add(key);
    return parts.map((part) => part.get(key));
  };
  for (const { labels, value } of own) yield { labels, value: sumOf([value, ...valuesAt(JSON.stringify(labels))]) };
  for (const part of parts) {
    for (const key of part.keys()) if (!seen.has(key)) yield { labels: JSON.parse(key) as MetricLabels, value: sumOf(valuesAt(key)) };
  }
}

function sumOf(values: readonly (Value | undefined)[]): Sample['value'] {
  const histograms = values.filter((value) => typeof value === 'object');
  if (histograms.length === 0) return values.filter((value) => typeof value === 'number').reduce((sum, value) => sum + value, 0);
  const total = new Histogram();
  for (const { buckets, count, sum } of histograms) {
    for (const [at, calls] of buckets.entries()) total.buckets[at]! += calls;
    total.count += count;
    total.sum += sum;
  }
  return total;
}
