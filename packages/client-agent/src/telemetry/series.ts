import type { MetricLabels } from '@lictor/protocol';

/** A metric's name with its labels. */
export interface SeriesId {
  /** The dotted name with its prefix. */
  readonly name: string;
  readonly labels: MetricLabels;
}

/** The most series in one table. It bounds the memory when names are derived from input by mistake. */
export const MAX_SERIES = 20_000;

const NO_LABELS: MetricLabels = {};
const suffixes = new WeakMap<MetricLabels, string>();

/** The same key for the same name and labels. The text of a label object is cached, because many live as long as a route. */
export function seriesKey(name: string, labels: MetricLabels | undefined): string {
  if (labels === undefined) return name;
  let suffix = suffixes.get(labels);
  if (suffix === undefined) {
    suffix = Object.keys(labels)
      .sort()
      .map((key) => `;${key}=${labels[key]}`)
      .join('');
    suffixes.set(labels, suffix);
  }
  return name + suffix;
}

export function seriesId(name: string, labels: MetricLabels | undefined): SeriesId {
  return { name, labels: labels ?? NO_LABELS };
}

/** Calculates count, sum and deviation without keeping the samples. */
export class Aggregate {
  count = 0;
  sum = 0;
  min = 0;
  max = 0;
  #sumOfSquares = 0;

  add(value: number): void {
    this.min = this.count === 0 ? value : Math.min(this.min, value);
    this.max = this.count === 0 ? value : Math.max(this.max, value);
    this.count++;
    this.sum += value;
    this.#sumOfSquares += value * value;
  }

  get mean(): number {
    return this.count === 0 ? 0 : this.sum / this.count;
  }

  /** The standard deviation of the sample, as in go-metrics; 0 below two values. */
  get standardDeviation(): number {
    if (this.count < 2) return 0;
    const variance = (this.count * this.#sumOfSquares - this.sum * this.sum) / (this.count * (this.count - 1));
    return Math.sqrt(Math.max(0, variance));
  }
}
