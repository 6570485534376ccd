import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import type { Answer } from '@lictor/sdk';
import { describe, expect, it } from 'vitest';
import { followServers } from './follow-servers.ts';

const answer = (value: string, index: number, resultsFilteredByAcls = false) =>
  ({ value, meta: { index, resultsFilteredByAcls } }) as Answer<string>;

describe('following the servers', () => {
  it('yields only answers that are new and whole, and warns once of each outage', async () => {
    const [clock, logger, stopped] = [new FakeClock(), new MemoryLogger(), new AbortController()];
    const outcomes = [answer('first', 1), answer('same', 1), new Error('no leader'), answer('cut short', 2, true), answer('second', 3)];
    const ask = async (): Promise<Answer<string>> => {
      const outcome = outcomes.shift();
      if (outcome === undefined) stopped.abort();
      if (outcome === undefined || outcome instanceof Error) throw outcome ?? new Error('stopped');
      return outcome;
    };
    const values: string[] = [];
    const follow = async (): Promise<void> => {
      for await (const value of followServers('the list', ask, { clock, logger, random: seededRandom(1), signal: stopped.signal }))
        values.push(value);
    };
    const ended = follow();
    while (!stopped.signal.aborted) await clock.advance(1000);
    await ended;
    expect(values).toEqual(['first', 'second']);
    expect(logger.lines.filter(({ level }) => level === 'warn')).toHaveLength(1);
  });
});
