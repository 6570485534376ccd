import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { MAX_OUTBOUND_REQUESTS, MAX_RETRIES, obeyRetryAfter, RETRY_PERIOD_MS } from './outbound.ts';

const url = new URL('https://kubernetes.test');

/** A server that gives the same answer for the first `times` requests, and then succeeds. */
function busyServer(status: number, retryAfter: string | undefined, times = Infinity) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const attemptsMs: number[] = [];
  const send = async () => {
    attemptsMs.push(clock.monotonic() - startMs);
    return { status: attemptsMs.length > times ? 200 : status, headers: { 'retry-after': retryAfter }, body: '' };
  };
  return { clock, attemptsMs, outbound: obeyRetryAfter({ send }, clock) };
}

describe('a request that obeys Retry-After', () => {
  it.each([
    [429, '2', [0, 2000]],
    [503, '0', [0, 0]],
    [500, 'Thu, 01 Jan 2026 00:00:03 GMT', [0, 3000]],
    [429, undefined, [0]],
    [429, 'soon', [0]],
    [429, '-1', [0]],
    [429, '31', [0]],
    [403, '1', [0]],
  ])('after status %i with the header %s is sent at %j', async (status, header, expected) => {
    const { clock, attemptsMs, outbound } = busyServer(status, header, 1);
    const answer = outbound.send({ url });
    await clock.advance(0);
    await clock.advance(RETRY_PERIOD_MS);
    expect([(await answer).status, attemptsMs]).toEqual([expected.length > 1 ? 200 : status, expected]);
  });

  it.each([
    ['1', 1 + MAX_RETRIES],
    ['12', 3],
  ])('with pauses of %s s ends after %i attempts', async (header, attempts) => {
    const { clock, attemptsMs, outbound } = busyServer(429, header);
    const answer = outbound.send({ url });
    await clock.advance(0);
    await clock.advance(RETRY_PERIOD_MS);
    expect([(await answer).status, attemptsMs.length]).toEqual([429, attempts]);
  });

  it('pauses with a limited number of others, until its caller leaves', async () => {
    const { clock, outbound } = busyServer(429, '5');
    const callers = Array.from({ length: MAX_OUTBOUND_REQUESTS }, () => new AbortController());
    const answers = Promise.all(callers.map(({ signal }) => outbound.send({ url, signal }).catch(String)));
    await expect(outbound.send({ url })).rejects.toMatchObject({ code: 'rate-limited' });
    for (const caller of callers) caller.abort('gone');
    expect([new Set(await answers), clock.pendingTimers]).toEqual([new Set(['gone']), 0]);
  });
});
