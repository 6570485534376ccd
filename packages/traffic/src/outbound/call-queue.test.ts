import { expect, it } from 'vitest';
import { CounterTable } from '../counters/counter-table.ts';
import { CallQueue } from './call-queue.ts';

it('gives a limited connection to a thread that waits, although another always has a call for it', async () => {
  const table = new CounterTable();
  const served: string[] = [];
  const threadOf = (name: string, own: CounterTable) => {
    const counters = own.within('api');
    const active = counters.open('active');
    const queue = new CallQueue(counters.open('waiting'), active, () => active.total < 1);
    const call = (): boolean => queue.add(() => active.tryAdd(1) && served.push(name));
    const finish = (): void => {
      active.add(-1);
      queue.wake();
    };
    return { call, finish };
  };
  const [busy, other] = [threadOf('busy', table), threadOf('other', new CounterTable(table.memoryForThread()))];
  for (let calls = 0; calls < 10; calls++) busy.call();
  await expect.poll(() => served).toEqual(['busy']);
  other.call();
  while (served.at(-1) === 'busy' && served.length < 10) {
    const before = served.length;
    busy.finish();
    await expect.poll(() => served.length).toBe(before + 1);
  }
  expect(served.indexOf('other')).toBeOneOf([1, 2, 3]);
});
