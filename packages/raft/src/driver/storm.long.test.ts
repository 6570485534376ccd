import { FIRST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { Storm, type StormResult } from './testing/storm.ts';

const SEEDS = volume(10, 100, 'LICTOR_STORM_SEEDS');

describe('three servers under random faults', () => {
  it(`keep every promise, and converge once healed, for ${SEEDS} seeds from ${FIRST_SEED}`, async () => {
    const totals = { applied: 0, acknowledgements: 0, reads: 0, restarts: 0, installs: 0, refusedStarts: 0 } satisfies StormResult;
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        const result = await new Storm(seed).run();
        for (const name of Object.keys(totals) as (keyof StormResult)[]) totals[name] += result[name];
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    // The faults must really occur, and the servers must make progress despite them.
    expect(totals.acknowledgements).toBeGreaterThan(SEEDS * 100);
    expect(totals.reads).toBeGreaterThan(SEEDS * 20);
    expect(totals.restarts).toBeGreaterThan(SEEDS * 3);
    expect(totals.installs).toBeGreaterThan(SEEDS / 2);
    expect(totals.refusedStarts).toBeGreaterThan(SEEDS / 10);
  });
});
