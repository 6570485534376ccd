import { FakeClock } from '@lictor/base/testing';
import type { QueryMeta } from '@lictor/sdk';
import { describe, expect, it } from 'vitest';
import { watchChanges, type WatchQuery } from './watch-plan.ts';

type Step = readonly [index: number, value: unknown] | Error;

/** Runs a watch whose queries return the steps in order, and stops it after the last one. */
async function watchSteps(type: string, steps: readonly Step[]) {
  const clock = new FakeClock();
  const stop = new AbortController();
  const seen = { values: [] as unknown[], indexes: [] as unknown[], lastIndexes: [] as string[], pausesMs: [] as number[] };
  const ask: WatchQuery = async (options, lastIndex) => {
    const step = steps[seen.indexes.length] ?? new Error('no further step');
    if (seen.indexes.length === steps.length) stop.abort();
    seen.indexes.push(options.index);
    seen.lastIndexes.push(lastIndex);
    if (step instanceof Error) throw step;
    return { value: step[1], meta: { index: step[0], indexText: String(step[0]) } as QueryMeta };
  };
  const onError = (_: unknown, retryMs: number): void => void seen.pausesMs.push(retryMs);
  const done = (async () => {
    for await (const { value } of watchChanges(ask, { type, query: {}, signal: stop.signal, clock, onError })) seen.values.push(value);
  })();
  while (!stop.signal.aborted) await clock.advance(180_000);
  await done;
  return seen;
}

describe('the loop of a watch', () => {
  it('yields only changed values, and starts again when the index goes back', async () => {
    const { values, indexes } = await watchSteps('key', [
      [5, 'a'],
      [6, 'a'],
      [7, 'b'],
      [2, 'c'],
      [2, 'c'],
    ]);
    expect(values).toEqual(['a', 'b', 'c']);
    expect(indexes).toEqual([undefined, 5, 6, 7, undefined, 2]);
  });

  it('pauses after failures exactly as long as Consul does', async () => {
    const { pausesMs } = await watchSteps(
      'key',
      Array.from({ length: 7 }, () => new Error('no leader')),
    );
    expect(pausesMs).toEqual([5_000, 20_000, 45_000, 80_000, 125_000, 180_000, 180_000]);
  });

  it('remembers the last event through a failure, and yields no empty list after the first', async () => {
    const { values, indexes, lastIndexes } = await watchSteps('event', [[1, []], [9, ['deploy']], new Error('no leader'), [9, []]]);
    expect(values).toEqual([[], ['deploy']]);
    expect(indexes).toEqual([undefined, 1, 9, undefined, 9]);
    expect(lastIndexes).toEqual(['', '1', '9', '9', '9']);
  });
});
