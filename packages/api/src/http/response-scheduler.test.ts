import { setImmediate as nextTurn } from 'node:timers/promises';
import { SliceQueue } from '@lictor/base/system';
import { describe, expect, it, vi } from 'vitest';
import { ResponseScheduler } from './response-scheduler.ts';

describe('the response scheduler', () => {
  it('releases 64 responses at once, and the others in slices and in their order', async () => {
    const answered: number[] = [];
    // Each response takes 1 ms.
    const scheduler = new ResponseScheduler(new SliceQueue({ monotonic: () => answered.length }));
    const requests = Array.from({ length: 72 }, (_, request) => request);
    for (const request of requests) void Promise.resolve(scheduler.turn()).then(() => answered.push(request));
    await Promise.resolve();
    const counts = [answered.length];
    while (answered.length < requests.length) counts.push(await nextTurn().then(() => answered.length));
    expect(counts).toEqual([64, 67, 70, 72]);
    expect(answered).toEqual(requests);
  });

  it('needs no promise and no clock for a few responses in each turn', async () => {
    const monotonic = vi.fn(() => 0);
    const scheduler = new ResponseScheduler(new SliceQueue({ monotonic }));
    for (let turn = 0; turn < 3; turn++) {
      for (let response = 0; response < 64; response++) expect(scheduler.turn()).toBeUndefined();
      await nextTurn();
    }
    expect(monotonic).not.toHaveBeenCalled();
  });
});
