import { expect, it } from 'vitest';
import { timeTicks, valueTicks } from './chart.tsx';

it.each([
  [0, [0, 1]],
  [0.3, [0, 0.1, 0.2, 0.3]],
  [1, [0, 0.25, 0.5, 0.75, 1]],
  [11, [0, 5, 10, 15]],
  [2600, [0, 1000, 2000, 3000]],
])('an axis up to %d has round values', (highest, ticks) => {
  expect(valueTicks(highest)).toEqual(ticks);
});

it('an axis of time has a few round minutes', () => {
  const minutes = (from: number, to: number) => timeTicks(from * 60_000, to * 60_000).map((ms) => ms / 60_000);
  expect(minutes(3, 9)).toEqual([4, 6, 8]);
  expect(minutes(7, 67)).toEqual([15, 30, 45, 60]);
  expect(minutes(7, 7)).toEqual([]);
});
