import { FIRST_SEED, volume } from '@lictor/test-kit';
import { describe, expect, it } from 'vitest';
import { serversMoved } from './moved.ts';
import { SerfStorm } from './serf-storm.ts';
import { Storm } from './storm.ts';

const SEEDS = volume(10, 60, 'LICTOR_SIM_SEEDS');
/** Leaves time for machines that run other work. */
const LIMIT = { timeout: 120_000 };

describe('a pool under random faults', () => {
  it(`reports no living member as failed, and converges afterwards, for ${SEEDS} seeds from ${FIRST_SEED}`, LIMIT, () => {
    const totals = { kills: 0, leaves: 0, restarts: 0, partitions: 0, updates: 0 };
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        const result = new Storm(seed).run();
        for (const name of Object.keys(totals) as (keyof typeof totals)[]) totals[name] += result[name];
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    // The faults must really occur.
    for (const count of Object.values(totals)) expect(count).toBeGreaterThan(SEEDS);
  });

  it(`agrees on the living members in Serf's layer too, and delivers each event once, for ${SEEDS} seeds from ${FIRST_SEED}`, LIMIT, () => {
    let events = 0;
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        events += new SerfStorm(seed).run();
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    expect(events).toBeGreaterThan(3 * SEEDS);
  });

  it(`finds servers within two minutes that restarted under each other's addresses, for ${SEEDS} seeds from ${FIRST_SEED}`, LIMIT, () => {
    let longestMs = 0;
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        longestMs = Math.max(longestMs, serversMoved(seed));
      } catch (error) {
        throw new Error(`seed ${seed}`, { cause: error });
      }
    }
    // In some runs the servers must really have changed their addresses.
    expect(longestMs).toBeGreaterThan(10_000);
  });
});
