import { spawnSync } from 'node:child_process';

const PACE_MS = 25;

/** Whether tests run at their full volume, as in `.ci/deep`. */
export const IS_DEEP = process.env['LICTOR_DEEP'] === '1';

/** The seed of this run. It follows from the commit, unless `LICTOR_TEST_SEED` gives one. */
export const TEST_SEED = Number(process.env['LICTOR_TEST_SEED'] ?? seedOfCommit());

/**
 * The first of a row of seeds, for tests that also demand that each kind of fault occurs. A short row meets that demand only for some seeds,
 * so only a deep run takes new ones.
 */
export const FIRST_SEED = IS_DEEP ? TEST_SEED : 1;

/** Chooses how much a test does: `usual` in the gate, `deep` in a deep run, or what the environment variable `name` says. */
export function volume(usual: number, deep: number, name?: string): number {
  return Number((name === undefined ? undefined : process.env[name]) ?? (IS_DEEP ? deep : usual));
}

/** Returns `count` of the items, which the seed chooses. A deep run gets all, and so does one that rewrites their recorded results. */
export function sampleOf<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (IS_DEEP || process.env['LICTOR_REWRITE'] === '1') return items;
  return items.filter((_, position) => (position + TEST_SEED) % items.length < count);
}

/** Limits the rate of a load that runs while a test waits for something else. In a deep run the load goes as fast as it can. */
export function pace(): Promise<void> {
  return IS_DEEP ? Promise.resolve() : new Promise((resolve) => setTimeout(resolve, PACE_MS));
}

/** The seed follows from the files of the last commit, so that a run can be repeated and a rebase alone does not change it. */
function seedOfCommit(): number {
  const { stdout } = spawnSync('git', ['rev-parse', 'HEAD^{tree}'], { cwd: import.meta.dirname, encoding: 'utf8' });
  return Number.parseInt(stdout?.slice(0, 6) ?? '', 16) || 1;
}
