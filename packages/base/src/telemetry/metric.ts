import type { MetricLabels } from '../ports/metrics.ts';

/** The upper bounds of Envoy's default buckets. */
export const BUCKET_BOUNDS_MS: readonly number[] = [
  0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000, 300_000, 600_000, 1_800_000, 3_600_000,
];

export class Histogram {
  /** One count for each bound, and a last one for larger values. They are not cumulative. */
  readonly buckets = new Float64Array(BUCKET_BOUNDS_MS.length + 1);
  count = 0;
  sum = 0;

  add(durationMs: number): void {
    let at = 0;
    while (durationMs > (BUCKET_BOUNDS_MS[at] ?? Infinity)) at++;
    this.buckets[at] = (this.buckets[at] ?? 0) + 1;
    this.count++;
    this.sum += durationMs;
  }
}

export interface Sample {
  readonly labels: MetricLabels;
  readonly value: number | Histogram;
}

/** A metric with all its series, from which both Prometheus' text and OTLP are written. */
export interface Metric {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
  /** Without it, the values of a counter or gauge are whole numbers. */
  readonly hasFractions?: boolean;
  /** Can be read once. Samples are made on demand, so that thousands of them do not delay traffic. */
  readonly samples: Iterable<Sample>;
}

/** A metric with one series and no labels. */
export function singleMetric(name: string, type: 'counter' | 'gauge', help: string, value: number): Metric {
  return { name, type, help, samples: [{ labels: {}, value }] };
}
