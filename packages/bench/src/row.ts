import type { Rate } from './load/rate.ts';
import type { Target } from './targets/target.ts';

/** What the command line says about every row. */
export interface Settings {
  /** The factor for the size of large states; 1 is the size that a row states. */
  readonly size: number;
}

/** One line of the table: a measurement in one unit. */
export interface Row {
  readonly name: string;
  readonly unit: string;
  /** Whether more or less is better. Ratios are computed so that above 1 always means that Lictor is better. */
  readonly better: 'more' | 'less';
  /** The lowest acceptable ratio, or the highest or lowest acceptable value. */
  readonly goal: { readonly ratio: number } | { readonly atMost: number } | { readonly atLeast: number };
  /** Set for a measurement that only one target supports. */
  readonly only?: Target['name'];
  /** Set for a measurement that takes too long to repeat. */
  readonly rounds?: 1;
  measure(target: Target, settings: Settings): Promise<number | Rate>;
  /** Measures the rate of a bare node:http server that replays Lictor's last response, which shows what Node itself allows. */
  measureBareServer?(): Promise<number>;
}

/** The medians of a row's rounds. */
export interface Figures {
  readonly value: number;
  readonly processorUs?: number;
}

export interface RowResult {
  readonly row: Row;
  readonly lictor: Figures;
  readonly consul?: Figures;
  /** The rate of the bare server. */
  readonly bare?: number;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? (sorted[middle] ?? Number.NaN) : ((sorted[middle - 1] ?? 0) + (sorted[middle] ?? 0)) / 2;
}

export function summarize(samples: readonly (number | Rate)[]): Figures {
  const value = median(samples.map((sample) => (typeof sample === 'number' ? sample : sample.perSecond)));
  const costs = samples.flatMap((sample) => (typeof sample === 'number' ? [] : [sample.processorUs]));
  return costs.length === 0 ? { value } : { value, processorUs: median(costs) };
}

/** Compares Lictor with Consul; above 1 means that Lictor is better. Undefined when Consul was not measured. */
export function ratioOf({ row, lictor, consul }: RowResult): number | undefined {
  if (consul === undefined) return undefined;
  return row.better === 'more' ? lictor.value / consul.value : consul.value / lictor.value;
}

export function meetsGoal(result: RowResult): boolean | undefined {
  if ('atMost' in result.row.goal) return result.lictor.value <= result.row.goal.atMost;
  if ('atLeast' in result.row.goal) return result.lictor.value >= result.row.goal.atLeast;
  const ratio = ratioOf(result);
  return ratio === undefined ? undefined : ratio >= result.row.goal.ratio;
}
