import type { PoolJoin } from '@lictor/api/internal';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { NO_JITTER } from '../testing/random.ts';
import { retryJoin, type RetryJoinDeps } from './retry-join.ts';

function setUp(answers: readonly PoolJoin[], more: Pick<RetryJoinDeps, 'discover'> = {}) {
  const asked: (readonly string[])[] = [];
  const pool = {
    join: (addresses: readonly string[]) => {
      asked.push(addresses);
      return Promise.resolve(answers[asked.length - 1] ?? NO_ANSWER);
    },
  };
  const [clock, logger, aborter] = [new FakeClock(), new MemoryLogger(), new AbortController()];
  const run = (addresses: readonly string[], max = 0): Promise<boolean> =>
    retryJoin(
      { addresses, intervalMs: 30_000, max },
      { clock, random: NO_JITTER, logger, pool, defaultPort: 8301, ...more },
      aborter.signal,
    );
  return { run, asked, clock, logger, aborter };
}

const NO_ANSWER: PoolJoin = { joined: 0, failures: [{ address: '10.0.0.1:8301', error: new Error('connection refused') }] };
const ONE: PoolJoin = { joined: 1, failures: [] };

describe('retry_join', () => {
  it('tries all addresses at once, with the default port, until one has answered', async () => {
    const { run, asked, clock, logger } = setUp([NO_ANSWER, NO_ANSWER, ONE]);
    const joined = run(['10.0.0.1', '[::2]', '10.0.0.3:9000']);
    await clock.advance(0);
    expect(asked).toEqual([['10.0.0.1:8301', '[::2]:8301', '10.0.0.3:9000']]);
    await clock.advance(3000);
    expect(await joined).toBe(true);
    expect(asked).toHaveLength(3);
    expect(logger.lines.filter(({ message }) => message === 'Join cluster failed, will retry')).toMatchObject([
      { fields: { retry_interval: '1s', error: '10.0.0.1:8301: connection refused' } },
      { fields: { retry_interval: '2s' } },
    ]);
  });

  it('repeats soon at first, then once in each interval', async () => {
    const { run, asked, clock, aborter } = setUp([]);
    void run(['a']);
    await clock.advance(31_000);
    expect(asked).toHaveLength(6);
    await clock.advance(60_000);
    expect(asked).toHaveLength(8);
    aborter.abort();
  });

  it('gives up after retry_max attempts', async () => {
    const { run, asked, clock } = setUp([]);
    const joined = run(['a'], 2);
    await clock.advance(30_000);
    expect(await joined).toBe(false);
    expect(asked).toHaveLength(2);
  });

  it('ends with the agent, and does nothing without addresses', async () => {
    const { run, aborter, clock } = setUp([]);
    expect(await run([])).toBe(true);
    const joined = run(['a']);
    await clock.advance(1000);
    aborter.abort();
    expect(await joined).toBe(true);
    expect(clock.pendingTimers).toBe(0);
  });

  it('discovers addresses again for each attempt, and counts an empty result as a failure', async () => {
    const results = [[], ['10.0.0.1'], ['10.0.0.2', '10.0.0.2:8301', '::1']];
    const { run, asked, clock, logger } = setUp([NO_ANSWER, ONE], { discover: () => Promise.resolve(results.shift() ?? []) });
    const joined = run(['provider=aws']);
    await clock.advance(3000);
    expect(await joined).toBe(true);
    expect(asked).toEqual([['10.0.0.1:8301'], ['10.0.0.2:8301', '[::1]:8301']]);
    expect(await run(['provider=aws'], 1)).toBe(false);
    expect(JSON.stringify(logger.lines.at(-1))).toContain('No servers to join');
  });

  it('never looks up an address with a cloud provider, and never logs its credentials', async () => {
    const { run, asked, logger } = setUp([ONE, ONE]);
    expect(await run(['provider=aws secret_access_key=hunter2', '10.0.0.1'])).toBe(true);
    expect(await run(['provider=aws secret_access_key=hunter2'])).toBe(true);
    expect(asked).toEqual([['10.0.0.1:8301']]);
    expect(logger.lines.filter(({ message }) => message.includes('cloud provider'))).toHaveLength(2);
    expect(JSON.stringify(logger.lines)).not.toContain('hunter2');
  });
});
