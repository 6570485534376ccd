import { expect, it } from 'vitest';
import { createSigningQueue } from './signing.ts';

it('starts eight requests at a time, in order, and goes on after failures', async () => {
  const queue = createSigningQueue();
  const all = Array.from({ length: 20 }, (_, at) => at);
  const started: number[] = [];
  const outcomes = all.map((at) =>
    queue(() => {
      started.push(at);
      return Promise.reject(new Error('refused'));
    }),
  );
  expect(started).toHaveLength(8);
  await Promise.allSettled(outcomes);
  expect(started).toEqual(all);
});
