import { systemClock } from '@lictor/protocol/system';
import { expect, it } from 'vitest';
import { TimeSlices } from './time-slices.ts';

it('serves callers in order, and lets the event loop turn when a slice is used up', async () => {
  let nowMs = 0;
  const slices = new TimeSlices({ ...systemClock, monotonic: () => nowMs });
  const events: string[] = [];
  const work = ['a', 'b', 'c'].map(async (name) => {
    await slices.turn();
    nowMs += 3;
    events.push(name);
  });
  setImmediate(() => events.push('other work'));
  await Promise.all(work);
  expect(events).toEqual(['a', 'b', 'other work', 'c']);
});
