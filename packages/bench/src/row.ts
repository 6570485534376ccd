import { median } from '@lictor/test-kit';
import type { Load, Sample } from './load/sample.ts';
import type { Scope } from './targets/scope.ts';
import type { Target } from './targets/target.ts';

/** What Lictor should reach. A goal is met when all its parts are. */
export interface Goal {
  /** The lowest acceptable ratio to the peer. */
  readonly ratio?: number;
  /** How many times as much processor time the peer must need for a request. */
  readonly processorRatio?: number;
  readonly atMost?: number;
  readonly atLeast?: number;
}

interface RowHead {
  readonly name: string;
  readonly unit: string;
  /** Whether more or less is better. Ratios are computed so that above 1 always means that Lictor is better. */
  readonly better: 'more' | 'less';
  readonly goal?: Goal | undefined;
  /** The program that Lictor is compared with. Default: Consul. */
  readonly peer?: 'consul' | 'envoy' | 'one thread' | 'none';
  /** Set when the bare relay is measured too, which shows how much of the result is Node's own. */
  readonly hasFloor?: true;
  /** A program that has to be on the PATH. */
  readonly needs?: string;
  /** Set when Lictor cannot be measured without Consul, which makes its input. */
  readonly needsConsul?: true;
}

/** A row that starts its programs again in every round. */
export interface ValueRow extends RowHead {
  /** Set for a measurement that takes too long to repeat. */
  readonly rounds?: 1;
  measure(target: Target, scope: Scope): Promise<number | Sample>;
}

/** A row that starts its programs once. Its load is measured in their first seconds, and in rounds after a warm-up. */
export interface LoadRow extends RowHead {
  /** How long the load runs between the first seconds and the rounds. Default: 1 s. */
  readonly warmUpMs?: number;
  start(target: Target, scope: Scope): Promise<Load>;
}

/** One line of the table: a measurement in one unit. */
export type Row = ValueRow | LoadRow;

/** The medians of a row's rounds for one program. */
export interface Figures extends Sample {
  readonly firstSeconds?: Sample | undefined;
}

export interface RowResult {
  readonly row: Row;
  readonly lictor: Figures;
  readonly peer?: Figures & { readonly label: string };
  readonly floor?: Figures | undefined;
}

export function summarize(samples: readonly Sample[]): Sample {
  const medianOf = (key: keyof Sample): number | undefined => {
    const values = samples.flatMap((sample) => sample[key] ?? []);
    return values.length === 0 ? undefined : median(values);
  };
  return {
    value: medianOf('value') ?? Number.NaN,
    p99Ms: medianOf('p99Ms'),
    processorUs: medianOf('processorUs'),
    clientUs: medianOf('clientUs'),
  };
}

/** Compares Lictor with its peer; above 1 means that Lictor is better. Undefined when the peer was not measured. */
export function ratioOf({ row, lictor, peer }: RowResult): number | undefined {
  if (peer === undefined) return undefined;
  return row.better === 'more' ? lictor.value / peer.value : peer.value / lictor.value;
}

/** Undefined for a row without a goal, and when the goal needs a peer that was not measured. */
export function meetsGoal(result: RowResult): boolean | undefined {
  const { row, lictor, peer } = result;
  if (row.goal === undefined) return undefined;
  const { ratio, processorRatio, atMost = Infinity, atLeast = -Infinity } = row.goal;
  if (peer === undefined && (ratio ?? processorRatio) !== undefined) return undefined;
  return (
    lictor.value <= atMost &&
    lictor.value >= atLeast &&
    (ratio === undefined || (ratioOf(result) ?? 0) >= ratio) &&
    (processorRatio === undefined || (peer?.processorUs ?? 0) / (lictor.processorUs ?? Infinity) >= processorRatio)
  );
}
