import { join } from 'node:path';
import { sampleOf, SeedSearch } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { PLANTED_BUGS } from './planted-bugs.ts';

const SCRIPT = join(import.meta.dirname, '../../scripts/sim.ts');
const SEEDS = 2000;
const search = new SeedSearch({ seeds: SEEDS, knownSeedsFile: join(import.meta.dirname, 'testdata/known-seeds.json') });

describe.concurrent(`a planted bug is found within ${SEEDS} seeds:`, () => {
  it.each(sampleOf(PLANTED_BUGS, 2))('a server that $name', async ({ name }) => {
    expect(await search.find(name, [SCRIPT, '--plant', name, '--jobs', '1'])).toMatch(/^seed \d+: /m);
  });
});
