import { describe, expect, it } from 'vitest';
import { type BlockingQuery, type Cursor, followQuery } from './blocking-query.ts';
import type { Clock } from './ports/clock.ts';

/** Follows a server that gives these answers at once, on a clock that skips all pauses. It returns the queries and the rounds as text. */
async function follow(answers: readonly (Cursor | Error)[], options: Partial<BlockingQuery<Cursor>> = {}): Promise<string[]> {
  let nowMs = 0;
  const clock: Clock = {
    now: () => nowMs,
    monotonic: () => nowMs,
    setTimer: (delayMs, callback) => {
      nowMs += delayMs;
      queueMicrotask(callback);
      return { cancel: () => undefined };
    },
  };
  const stopped = new AbortController();
  const rest = [...answers];
  const log: string[] = [];
  const ask = async (cursor: Cursor | undefined): Promise<Cursor> => {
    const answer = rest.shift();
    if (answer === undefined) stopped.abort();
    else log.push(`at ${nowMs} past ${cursor ?? 'nothing'}`);
    if (answer instanceof Error) throw answer;
    return answer ?? 'after the abort';
  };
  const query = { ask, cursorOf: (answer: Cursor) => answer, onFailure: (_: unknown, failures: number) => 5000 * failures };
  for await (const { answer, isNews } of followQuery(
    { ...query, newsIntervalMs: 10, idleIntervalMs: 1000, ...options },
    clock,
    stopped.signal,
  ))
    log.push(`${log.pop()}: ${answer}${isNews ? '' : ' again'}`);
  return log;
}

describe('followQuery', () => {
  it('blocks past the last index, and slows down when the server does not block', async () => {
    expect(await follow([7, 9, 9, 12])).toEqual(['at 0 past nothing: 7', 'at 10 past 7: 9', 'at 20 past 9: 9 again', 'at 1020 past 9: 12']);
  });

  it('starts from the beginning after an index that went back or is 0', async () => {
    expect(await follow([7, 3, 0, 4])).toEqual([
      'at 0 past nothing: 7',
      'at 10 past 7: 3',
      'at 1010 past nothing: 0',
      'at 2010 past nothing: 4',
    ]);
  });

  it('blocks from the first query on when it has an initial cursor', async () => {
    expect(await follow([7, 9], { initialCursor: 7 })).toEqual(['at 0 past 7: 7 again', 'at 1000 past 7: 9']);
  });

  it('takes hashes to have no order', async () => {
    expect(await follow(['9', '3', 'a'])).toEqual(['at 0 past nothing: 9', 'at 10 past 9: 3', 'at 20 past 3: a']);
  });

  it('counts failures in a row, and forgets the cursor after one', async () => {
    const down = new Error('down');
    expect(await follow([7, down, down, 7, down, 8])).toEqual([
      'at 0 past nothing: 7',
      'at 10 past 7',
      'at 5010 past nothing',
      'at 15010 past nothing: 7',
      'at 15020 past 7',
      'at 20020 past nothing: 8',
    ]);
  });

  it('keeps the cursor after an error that leaves it valid', async () => {
    expect((await follow([7, new Error('reset'), 8], { keepsCursor: () => true })).at(-1)).toBe('at 5010 past 7: 8');
  });
});
