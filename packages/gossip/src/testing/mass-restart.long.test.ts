import { FIRST_SEED, volume } from '@lictor/test-kit';
import { expect, it } from 'vitest';
import { measureRestart } from './mass-restart.ts';

const MEMBERS = volume(2000, 10_000);

it(`has the restarted half of ${MEMBERS} members alive on the servers as soon as they have joined`, () => {
  const { serversMs, allMs, falseFailures } = measureRestart({ members: MEMBERS, sampled: 20, seed: FIRST_SEED });
  expect(serversMs).toBe(0);
  // A suspicion can end in the milliseconds between the start of a member and its join.
  expect(falseFailures).toBeLessThan(MEMBERS / 200);
  expect(allMs).toBeLessThan(1_200_000);
});
