import { FakeClock } from '@lictor/protocol/testing';
import { expect, it } from 'vitest';
import { UpdateLimit } from './update-limit.ts';

it.each([
  [10, 10, 15],
  [0, 30, 30],
])('at %i a second starts %i updates at once, and %i within half a second', async (rate, atOnce, later) => {
  const clock = new FakeClock();
  const limit = new UpdateLimit(clock, () => rate);
  let started = 0;
  for (let at = 0; at < 30; at++) void limit.wait(new AbortController().signal).then(() => started++);
  await clock.advance(0);
  expect(started).toBe(atOnce);
  await clock.advance(500);
  expect(started).toBe(later);
});
