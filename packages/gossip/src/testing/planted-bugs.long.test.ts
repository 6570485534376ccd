import { join } from 'node:path';
import { Mutants, sampleOf } from '@lictor/test-kit';
import { afterAll, describe, expect, it } from 'vitest';
import { PLANTED_BUGS, PLANTED_SERF_BUGS } from './planted-bugs.ts';

const SEEDS = 500;
const SERF_SEEDS = 250;
const PARTS = ['swim', 'wire', 'serf', 'testing', 'profiles.ts', 'errors.ts', 'types.ts'];
const knownSeedsFile = join(import.meta.dirname, 'testdata/known-seeds.json');
const OPTIONS = { packageFolder: join(import.meta.dirname, '../..'), parts: PARTS, script: 'storm.ts', timeoutMs: 60_000, knownSeedsFile };
const mutants = new Mutants({ ...OPTIONS, folder: 'swim', seeds: SEEDS });
const serfMutants = new Mutants({ ...OPTIONS, folder: 'serf', seeds: SERF_SEEDS, args: ['--serf'] });
afterAll(() => {
  mutants.remove();
  serfMutants.remove();
});

describe.concurrent(`a planted bug is found within ${SEEDS} seeds:`, () => {
  it.each(sampleOf(PLANTED_BUGS, 2).map((bug, position) => ({ ...bug, position })))('a member that $name', async (bug) => {
    expect(await mutants.simulate(bug, bug.position)).toMatch(/^seed \d+: /m);
  });
});

describe.concurrent(`a planted bug of Serf's layer is found within ${SERF_SEEDS} seeds:`, () => {
  it.each(sampleOf(PLANTED_SERF_BUGS, 2).map((bug, position) => ({ ...bug, position })))('a member that $name', async (bug) => {
    expect(await serfMutants.simulate(bug, bug.position)).toMatch(/^seed \d+: /m);
  });
});
