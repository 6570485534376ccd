import type { MetricLabels } from '@lictor/base';

/** A metric's name with its labels. */
export interface SeriesId {
  /** The dotted name with its prefix. */
  readonly name: string;
  readonly labels: MetricLabels;
}

/** The most series in one table. It bounds the memory when names are derived from input by mistake. */
export const MAX_SERIES = 20_000;

const NO_LABELS: MetricLabels = {};
const lastKeys = new WeakMap<MetricLabels, { readonly suffix: string; name: string; key: string }>();

/**
 * The same key for the same name and labels. Many label objects live as long as a route and serve one metric, so their last key is cached:
 * a new text would have to be hashed again in every table.
 */
export function seriesKey(name: string, labels: MetricLabels | undefined): string {
  if (labels === undefined) return name;
  let last = lastKeys.get(labels);
  if (last === undefined) {
    const suffix = Object.keys(labels)
      .sort()
      .map((key) => `;${key}=${labels[key]}`)
      .join('');
    lastKeys.set(labels, (last = { suffix, name, key: name + suffix }));
  } else if (last.name !== name) {
    last.name = name;
    last.key = name + last.suffix;
  }
  return last.key;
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
