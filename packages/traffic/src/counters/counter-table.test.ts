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

  it('takes over the lock of a thread that has died with it', () => {
    const { main, worker } = twoThreads();
    expect(
      worker
        .within('web')
        .open('lock')
        .locked(() =>
          main
            .within('web')
            .open('lock')
            .locked(() => 'done'),
        ),
    ).toBe('done');
  });
});
