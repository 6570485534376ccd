import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { ControllerMetrics } from './metrics.ts';
import { WorkQueue } from './work-queue.ts';

function createQueue(workers?: number) {
  const clock = new FakeClock();
  const logger = new MemoryLogger();
  const stopped = new AbortController();
  const runs: (PromiseWithResolvers<void> & { key: string })[] = [];
  const reconcile = (key: string): Promise<void> => {
    const run = { key, ...Promise.withResolvers<void>() };
    runs.push(run);
    return run.promise;
  };
  const metrics = new ControllerMetrics();
  const queue = new WorkQueue(
    reconcile,
    { clock, logger, random: seededRandom(1), signal: stopped.signal, metrics: metrics.part('pods') },
    workers,
  );
  const keysAfter = async (ms = 0): Promise<string> => {
    await clock.advance(ms);
    return runs.map(({ key }) => key).join('');
  };
  return { queue, runs, keysAfter, logger, stopped, metrics };
}

describe('the work queue', () => {
  it('shows its depth and its failing keys until it stops, and its failures also afterwards', async () => {
    const { queue, runs, keysAfter, stopped, metrics } = createQueue(1);
    const figures = () =>
      metrics
        .page()
        .match(/(?<=(?:queue|reconcile)_\w+\{part="pods"\} )\d+/g)
        ?.map(Number);
    for (const key of 'abc') queue.add(key);
    await keysAfter();
    runs[0]?.reject(new Error('no leader'));
    await keysAfter();
    expect(figures()).toEqual([3, 1, 1]);
    stopped.abort();
    expect(figures()).toEqual([0, 0, 1]);
  });

  it('merges the additions of a key, and never runs it twice at once', async () => {
    const { queue, runs, keysAfter } = createQueue(2);
    for (const key of 'aabc') queue.add(key);
    expect(await keysAfter()).toBe('ab');
    for (const key of 'aa') queue.add(key);
    runs[1]?.resolve();
    expect(await keysAfter()).toBe('abc');
    runs[0]?.resolve();
    expect(await keysAfter()).toBe('abca');
    for (const run of runs) run.resolve();
    expect([await keysAfter(), queue.backlog]).toEqual(['abca', 0]);
  });

  it('repeats a key that has failed until it is stopped, and warns once of the same error', async () => {
    const { queue, runs, keysAfter, logger, stopped } = createQueue();
    queue.add('a');
    for (const expected of ['a', 'aa', 'aaa']) {
      expect(await keysAfter(5000)).toBe(expected);
      runs.at(-1)?.reject(new Error('no leader'));
      expect(await keysAfter()).toBe(expected);
    }
    expect(logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
    stopped.abort();
    expect(await keysAfter(5000)).toBe('aaa');
  });
});
