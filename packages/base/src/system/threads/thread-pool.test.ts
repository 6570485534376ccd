import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { FakeClock, FakeThreads, MemoryLogger } from '../../testing/index.ts';
import { parseThreadCount } from './system-threads.ts';
import { THREAD_CALM_MS, THREAD_RESTART_MS, THREAD_SAMPLE_MS, ThreadPool } from './thread-pool.ts';

function startPool({ min = 1, max = 4, mainServes = true, hasWorkForThreads = (): boolean => true } = {}) {
  const clock = new FakeClock();
  const threads = new FakeThreads(clock, { min, max });
  const logger = new MemoryLogger();
  const open = () => {
    const drained = Promise.withResolvers<void>();
    return { drain: vi.fn(() => drained.promise), onEnd: vi.fn(), finishDrain: drained.resolve };
  };
  const pool = new ThreadPool({ threads, clock, logger, mainServes, open, hasWorkForThreads });
  pool.start();
  onTestFinished(() => pool.stop());
  /** Lets time pass with the same load on every thread. */
  const run = async (load: number, durationMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += THREAD_SAMPLE_MS) {
      for (const thread of [threads, ...threads.running]) thread.load = load;
      await clock.advance(THREAD_SAMPLE_MS);
    }
  };
  return { threads, logger, pool, run };
}

describe('ThreadPool', () => {
  it('starts no thread while the main thread has time left', async () => {
    const { threads, run } = startPool();
    await run(0.7, 60_000);
    expect(threads.running).toHaveLength(0);
  });

  it('adds one thread after the other while all are busy, up to the limit', async () => {
    const { pool, run } = startPool();
    await run(1, 2 * THREAD_SAMPLE_MS);
    expect(pool.workers).toHaveLength(1);
    await run(1, 10_000);
    expect(pool.workers).toHaveLength(3);
    expect(pool.workers.map((work) => pool.loadOf(work))).toEqual([1, 1, 1]);
  });

  it('does not count a main thread that gives all serving away', async () => {
    const { pool, run } = startPool({ max: 2, mainServes: false });
    await run(1, 2 * THREAD_SAMPLE_MS);
    expect(pool.workers).toHaveLength(2);
    await run(1, 10_000);
    expect(pool.workers).toHaveLength(2);
  });

  it('starts no thread on a machine whose cores are all in use', async () => {
    const { threads, run } = startPool();
    threads.idleCores = 0.2;
    await run(1, 10_000);
    expect(threads.running).toHaveLength(0);
  });

  it('starts no thread for work that threads cannot take', async () => {
    const { threads, run } = startPool({ hasWorkForThreads: () => false });
    await run(1, 10_000);
    expect(threads.running).toHaveLength(0);
  });

  it('retires threads after a calm minute, one at a time, and ends each only when it has drained', async () => {
    const { threads, pool, run } = startPool({ max: 3 });
    await run(1, 10_000);
    const [first, second] = pool.workers;
    await run(0, THREAD_CALM_MS - THREAD_SAMPLE_MS);
    expect(pool.workers).toEqual([first, second]);
    await run(0, THREAD_CALM_MS);
    expect(pool.workers).toEqual([first]);
    expect(threads.running).toHaveLength(2);
    second?.finishDrain();
    first?.finishDrain();
    await run(0, 4 * THREAD_SAMPLE_MS);
    expect(threads.running).toHaveLength(0);
    expect(first?.onEnd).toHaveBeenCalledOnce();
  });

  it('keeps the fewest threads that were asked for, and replaces one that has crashed after a pause', async () => {
    const { threads, logger, pool, run } = startPool({ min: 2 });
    const [crashed] = pool.workers;
    await run(0, 2 * THREAD_CALM_MS);
    expect(pool.workers).toEqual([crashed]);
    threads.running[0]?.crash(new Error('out of memory'));
    await run(0, THREAD_RESTART_MS - THREAD_SAMPLE_MS);
    expect(pool.workers).toEqual([]);
    expect(crashed?.onEnd).toHaveBeenCalledOnce();
    expect(logger.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
    await run(0, 2_000);
    expect(pool.workers).toHaveLength(1);
  });
});

describe('LICTOR_THREADS', () => {
  it.each([
    [undefined, 4, { min: 1, max: 4 }],
    ['', 96, { min: 1, max: 8 }],
    ['1', 4, { min: 1, max: 1 }],
    ['16', 4, { min: 1, max: 16 }],
    ['2-4', 1, { min: 2, max: 4 }],
  ])('reads %j on %i cores', (text, cores, count) => {
    expect(parseThreadCount(text, cores)).toEqual(count);
  });

  it.each(['0', '65', 'auto', '4-2', '0-2', '-1', '2.5'])('refuses %j', (text) => {
    expect(() => parseThreadCount(text, 4)).toThrow(`LICTOR_THREADS is "${text}": it must be a number from 1 to 64`);
  });
});
