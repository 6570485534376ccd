import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { CounterTable } from './counter-table.ts';

function twoThreads() {
  const main = new CounterTable();
  const memory = main.memoryForThread();
  return { main, memory, worker: new CounterTable(memory) };
}

describe('CounterTable', () => {
  it('gives threads the same counter for a key, and keeps its values when another opens it', () => {
    const { main, worker } = twoThreads();
    const first = main.within('web').open('active', [7]);
    first.values[0] = 8;
    const second = worker.within('web').open('active', [7]);
    expect([first.tryAdd(2), second.tryAdd(2), first.tryAdd(2), second.total, second.values[0]]).toEqual([true, true, false, 2, 8]);
    expect(worker.within('api').open('active').total).toBe(0);
  });

  it('takes back the share of a thread that has ended, and frees the rows that only it has held', () => {
    const { main, memory, worker } = twoThreads();
    const counter = main.within('web').open('active');
    const theirs = [worker.within('web').open('active'), worker.within('web').open('failures', [0])] as const;
    counter.add(1);
    theirs[0].add(5);
    theirs[1].values[0] = 3;
    main.release(memory);
    expect([counter.total, main.within('web').open('failures', [0]).values[0]]).toEqual([1, 0]);
  });

  it('keeps keys apart when it is full', () => {
    const counters = new CounterTable().within('web');
    const all = Array.from({ length: 70_000 }, (_, at) => counters.open(String(at), [at]));
    expect(all.every(({ values }, at) => values[0] === at)).toBe(true);
  });

  it('waits for a thread that is paused with the lock', async () => {
    const { counter } = await lockedByThread(100);
    expect(counter.locked(() => counter.values[0])).toBe(1);
  });

  it('takes over the lock of a thread that has died with it', async () => {
    const { counter, thread } = await lockedByThread(Infinity);
    void thread.terminate();
    expect(counter.locked(() => counter.values[0])).toBe(0);
  });
});

/** Starts a thread that takes the lock of a counter, pauses, and then sets its value to 1. */
async function lockedByThread(pauseMs: number) {
  const table = new CounterTable();
  const counter = table.within('web').open('lock', [0]);
  const program = `const { parentPort, workerData: { url, memory, pauseMs } } = process.getBuiltinModule('node:worker_threads');
    import(url).then(({ CounterTable }) => {
      const counter = new CounterTable(memory).within('web').open('lock', [0]);
      counter.locked(() => {
        parentPort.postMessage('locked');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
        counter.values[0] = 1;
      });
    });`;
  const workerData = { url: new URL('counter-table.ts', import.meta.url).href, memory: table.memoryForThread(), pauseMs };
  const thread = new Worker(program, { eval: true, workerData, execArgv: ['--conditions=lictor-source'] });
  await once(thread, 'message');
  return { counter, thread };
}
