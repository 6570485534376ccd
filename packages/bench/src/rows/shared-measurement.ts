import type { Settings } from '../row.ts';
import type { Target } from '../targets/target.ts';

/** Builds a row's `measure` function from a function that picks the row's value out of a shared run. */
export type ReadRow<T> = <Value>(read: (measured: T) => Value) => (target: Target, settings: Settings) => Promise<Value>;

/**
 * Lets several rows share one slow measurement. Rows are measured one after another, so the runs are cached: round n of every row reads run
 * n for the same target.
 */
export function shareMeasurement<T>(measure: (target: Target, settings: Settings) => Promise<T>): ReadRow<T> {
  const runs: Record<Target['name'], T[]> = { lictor: [], consul: [] };
  return (read) => {
    const rounds = { lictor: 0, consul: 0 };
    return async (target, settings) => {
      const round = rounds[target.name]++;
      const run = runs[target.name][round] ?? (await measure(target, settings));
      runs[target.name][round] = run;
      return read(run);
    };
  };
}
