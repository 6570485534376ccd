import { FIRST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { Simulation } from './simulation.ts';

const SEEDS = volume(20, 300, 'LICTOR_SIM_SEEDS');

describe('a simulated cluster', () => {
  it(`keeps every promise of Raft under random faults, and converges once healed, for ${SEEDS} seeds from ${FIRST_SEED}`, () => {
    const totals = { committed: 0, elections: 0, leaseReads: 0, membershipChanges: 0, crashes: 0 };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        const result = new Simulation({ seed, faultsMs: 10_000 }).run();
        for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    // The faults must really occur, and the cluster must make progress despite them.
    expect(totals.committed).toBeGreaterThan(SEEDS * 50);
    expect(totals.elections).toBeGreaterThan(SEEDS);
    expect(totals.leaseReads).toBeGreaterThan(SEEDS * 20);
    expect(totals.membershipChanges).toBeGreaterThan(SEEDS / 4);
    expect(totals.crashes).toBeGreaterThan(SEEDS);
  });

  it('behaves the same for the same seed, to the last applied entry', () => {
    const traces = [7, 7, 8].map((seed) => new Simulation({ seed, faultsMs: 5000 }).run().trace);
    expect(traces[0]).toBe(traces[1]);
    expect(traces[0]).not.toBe(traces[2]);
  });
});
