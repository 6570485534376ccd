import type { Sample } from '../load/sample.ts';
import type { Goal, ValueRow } from '../row.ts';
import type { Scope } from '../targets/scope.ts';
import type { Target } from '../targets/target.ts';

type Measure<T> = (target: Target, scope: Scope) => Promise<T>;

/** Builds a row's `measure` function from a function that picks the row's value out of a shared run. */
export type ReadRow<T> = <Value>(read: (measured: T) => Value) => Measure<Value>;

/** One figure of a shared measurement, which `read` picks from its outcome. */
export type Figure<Outcome> = readonly [name: string, unit: string, read: (outcome: Outcome) => number | Sample, goal?: Goal];

/** A row of a time or a size, of which less is better. */
export function costRow(name: string, unit: string, goal: Goal | undefined, measure: ValueRow['measure']): ValueRow {
  return { name, unit, better: 'less', goal, measure };
}

/** The rows of one slow measurement, whose names begin with `prefix`. Less is better in each. */
export function sharedRows<Outcome>(
  prefix: string,
  options: Pick<ValueRow, 'peer' | 'hasFloor' | 'rounds'>,
  measure: Measure<Outcome>,
  figures: readonly Figure<NoInfer<Outcome>>[],
): ValueRow[] {
  const shared = shareMeasurement(measure);
  return figures.map(([name, unit, read, goal]) => ({ ...options, ...costRow(`${prefix} ${name}`, unit, goal, shared(read)) }));
}

/**
 * Lets several rows share one slow measurement. Rows are measured one after another, so the runs are cached: round n of every row reads run
 * n for the same target, or fails with it.
 */
export function shareMeasurement<T>(measure: Measure<T>): ReadRow<T> {
  const runs = new Map<string, Promise<T>>();
  return (read) => {
    const rounds = new Map<string, number>();
    return async (target, scope) => {
      const round = rounds.get(target.label) ?? 0;
      rounds.set(target.label, round + 1);
      const key = `${target.label} ${round}`;
      const run = runs.get(key) ?? measure(target, scope);
      runs.set(key, run);
      return read(await run);
    };
  };
}
