import type { Target } from '../targets/target.ts';

/** Returns what the row measures of one run. */
export type ReadRow<T> = <Value>(read: (measured: T) => Value) => (target: Target) => Promise<Value>;

/**
 * Lets several rows show one measurement that takes long. The rows are measured one after the other, so the n-th round of each reads the n-th
 * run for its target.
 */
export function shareMeasurement<T>(measure: (target: Target) => Promise<T>): ReadRow<T> {
  const runs: Record<Target['name'], T[]> = { lictor: [], consul: [] };
  return (read) => {
    const rounds = { lictor: 0, consul: 0 };
    return async (target) => {
      const round = rounds[target.name]++;
      const run = runs[target.name][round] ?? (await measure(target));
      runs[target.name][round] = run;
      return read(run);
    };
  };
}
