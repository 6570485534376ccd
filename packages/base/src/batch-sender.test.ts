import { setImmediate as settled } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { type BatchDelivery, BatchSender } from './batch-sender.ts';
import { sleep } from './ports/clock.ts';
import { FakeClock } from './testing/index.ts';

const OPTIONS = {
  maxItems: 2,
  gatherMs: 100,
  urgentIntervalMs: 500,
  steadyIntervalMs: 1200,
  sendTimeoutMs: 3000,
  maxAttempts: 4,
  unsupportedPauseMs: 8000,
  stopTimeoutMs: 200,
};

/** Starts a sender of letters. Its receiver gives the listed answers in turn, and then takes every batch. */
function start(...answers: (BatchDelivery | 'error' | 'silence')[]) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const queue: string[] = [];
  const sent: string[] = [];
  const onLoss = vi.fn();
  const sender = new BatchSender<string>(
    {
      *takeDue() {
        while (queue.length > 0) yield* queue.splice(0, 1);
      },
      needsRound: () => queue.length > 0,
      async send(batch, signal) {
        sent.push(`${batch.join('')} at ${clock.monotonic() - startMs}`);
        const answer = answers.shift() ?? 'taken';
        if (answer === 'silence') await sleep(clock, 1e9, signal);
        if (answer === 'error' || answer === 'silence') throw new Error('no answer');
        return answer;
      },
      onLoss,
    },
    OPTIONS,
    clock,
  );
  function add(letters: string, isUrgent = true): void {
    queue.push(...letters.split(''));
    sender.request(isUrgent);
  }
  async function pass(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      await settled();
      await clock.advance(100);
    }
    await settled();
  }
  return { sender, sent, onLoss, add, pass };
}

describe('a batch sender', () => {
  it('gathers items, splits them into batches, and is idle afterwards', async () => {
    const { sender, sent, add, pass } = start();
    add('a');
    add('bc');
    expect(sender.isIdle).toBe(false);
    await pass(100);
    expect([sent, sender.isIdle]).toEqual([['ab at 100', 'c at 100'], true]);
  });

  it.each([
    [true, 'b at 600'],
    [false, 'b at 1300'],
  ])('keeps the interval of a request (urgent: %s)', async (isUrgent, second) => {
    const { sent, add, pass } = start();
    add('a');
    await pass(100);
    add('b', isUrgent);
    await pass(2000);
    expect(sent).toEqual(['a at 100', second]);
  });

  it('repeats a batch with growing pauses, and drops it after the last attempt', async () => {
    const { sent, onLoss, add, pass } = start('error', 'error', 'error', 'error');
    add('abc');
    await pass(5000);
    expect(sent).toEqual(['ab at 100', 'ab at 600', 'ab at 1600', 'ab at 2800', 'c at 2800']);
    expect(onLoss).toHaveBeenCalledOnce();
  });

  it('repeats a batch that is not answered in time', async () => {
    const { sent, onLoss, add, pass } = start('silence');
    add('a');
    await pass(4000);
    expect(sent).toEqual(['a at 100', 'a at 3200']);
    expect(onLoss).not.toHaveBeenCalled();
  });

  it.each([
    ['refused', 'c at 100'],
    ['unsupported', 'c at 8100'],
  ] as const)('drops a batch that is %s, and sends %s', async (answer, next) => {
    const { sent, onLoss, add, pass } = start(answer);
    add('abc');
    await pass(9000);
    expect(sent).toEqual(['ab at 100', next]);
    expect(onLoss).toHaveBeenCalledOnce();
  });

  it('sends what is left when it stops, but does not wait long for the answer', async () => {
    const { sender, sent, add, pass } = start('silence');
    add('a');
    const stopped = sender.stop();
    await pass(200);
    await stopped;
    add('b');
    await pass(2000);
    expect(sent).toEqual(['a at 0']);
  });
});
