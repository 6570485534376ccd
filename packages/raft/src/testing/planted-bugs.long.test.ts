import { join } from 'node:path';
import { Mutants, sampleOf } from '@lictor/test-kit';
import { afterAll, describe, expect, it } from 'vitest';
import { PLANTED_BUGS } from './planted-bugs.ts';

const SEEDS = 2000;
const packageFolder = join(import.meta.dirname, '../..');
const knownSeedsFile = join(import.meta.dirname, 'testdata/known-seeds.json');
const mutants = new Mutants({ packageFolder, parts: ['core', 'testing'], folder: 'core', script: 'sim.ts', seeds: SEEDS, knownSeedsFile });
afterAll(() => mutants.remove());

describe.concurrent(`a planted bug is found within ${SEEDS} seeds:`, () => {
  it.each(sampleOf(PLANTED_BUGS, 2).map((bug, position) => ({ ...bug, position })))('a server that $name', async (bug) => {
    expect(await mutants.simulate(bug, bug.position)).toMatch(/^seed \d+: /m);
  });
});
