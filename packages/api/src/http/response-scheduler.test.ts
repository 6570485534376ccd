import { describe, expect, it } from 'vitest';
import { ResponseScheduler } from './response-scheduler.ts';

describe('the response scheduler', () => {
  it('lets the event loop run after each batch, and releases all responses in order', async () => {
    const turns: (() => void)[] = [];
    const scheduler = new ResponseScheduler((callback) => turns.push(callback));
    const answered: number[] = [];
    const all = Array.from({ length: 200 }, async (_, waiter) => {
      await scheduler.turn();
      answered.push(waiter);
    });
    await Promise.resolve();
    const portions: number[] = [];
    while (turns.length > 0) {
      portions.push(answered.length);
      turns.shift()?.();
      await new Promise((resolve) => setImmediate(resolve));
    }
    await Promise.all(all);
    expect(portions).toEqual([64, 128, 192, 200]);
    expect(answered).toEqual(Array.from({ length: 200 }, (_, waiter) => waiter));
  });

  it('does not delay a single response', () => {
    const scheduler = new ResponseScheduler(() => undefined);
    expect(scheduler.turn()).toBeUndefined();
  });
});
