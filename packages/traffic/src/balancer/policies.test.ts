import { hashText, seededRandom } from '@lictor/base';
import { expect, it } from 'vitest';
import { createPicker } from './policies.ts';

const HASHES = Array.from({ length: 5000 }, (_, key) => hashText(`user-${key}`));

function picks(Policy: string, weights: readonly number[], loads: readonly number[] = []): number[] {
  const candidates = weights.map((weight, at) => ({ address: `127.0.0.1:${at}`, weight, active: loads[at] ?? 0 }));
  const pick = createPicker(candidates, { Policy }, seededRandom(weights.length));
  return HASHES.map((hash) => pick(hash));
}

function shareOf(positions: readonly number[], position: number): number {
  return positions.filter((each) => each === position).length / positions.length;
}

it.each(['', 'round_robin', 'random', 'least_request', 'ring_hash', 'maglev'])('the policy "%s" follows the weights', (policy) => {
  const positions = picks(policy, [1, 3, 6]);
  for (const [position, share] of [0.1, 0.3, 0.6].entries()) expect(shareOf(positions, position)).toBeCloseTo(share, 1);
});

it('round_robin takes turns', () => {
  expect(picks('round_robin', [1, 1, 1]).slice(0, 9).join('')).toContain('012012');
});

it('least_request picks a busy instance only when both choices fall on it', () => {
  expect(shareOf(picks('least_request', [1, 1, 1, 1], [9]), 0)).toBeCloseTo(1 / 16, 1);
});

it.each(['ring_hash', 'maglev'])('%s moves hardly any keys of other instances when one leaves', (policy) => {
  const after = picks(policy, [1, 1, 1, 1]);
  const moved = picks(policy, [1, 1, 1, 1, 1]).filter((position, key) => position !== 4 && position !== after[key]);
  expect(moved.length / HASHES.length).toBeLessThan(0.01);
});
