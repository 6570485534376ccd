import { messageOf } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createClient, type LictorClient } from '../client.ts';
import { type KvServer, startKvServer } from '../testing/kv-server.ts';
import { LOCK_FLAG, SEMAPHORE_FLAG } from './constants.ts';
import { Lock } from './lock.ts';
import { Semaphore } from './semaphore.ts';

let server: KvServer;
let client: LictorClient;

beforeEach(async () => {
  server = await startKvServer();
  client = createClient({ address: server.address });
});
afterEach(async () => {
  await client.close();
  await server.close();
});

async function useFakeClock(): Promise<FakeClock> {
  const clock = new FakeClock();
  await client.close();
  client = createClient({ address: server.address, clock });
  return clock;
}

/** Whether a contender is waiting. The reads of a holder have no wait time. */
const isWaiting = (): boolean => server.requests.some(({ url }) => /index=.*wait=/.test(url));

describe.each([
  ['lock', () => new Lock(client, { key: 'k', waitMs: 600_000 })],
  ['semaphore', () => new Semaphore(client, { prefix: 'k', limit: 1, waitMs: 600_000 })],
])('a contender for a %s', (_, create) => {
  it('stops waiting when its renewals hang', async () => {
    const clock = await useFakeClock();
    await create().acquire();
    const outcome = create().acquire().catch(messageOf);
    await until(isWaiting);
    server.fallSilent();
    await clock.advance(22_500);
    await until(() => server.requests.some(({ url }) => url.includes('/destroy/')));
    await clock.advance(15_000);
    expect(await outcome).toBe('the session has ended during the wait');
  });

  it('can be cancelled while the agent does not answer', async () => {
    server.fallSilent();
    const stop = new AbortController();
    const acquiring = create().acquire(stop.signal);
    await until(() => server.requests.length > 0);
    stop.abort();
    expect(await acquiring).toBeUndefined();
  });

  it('gives up a release that the agent does not answer', async () => {
    const clock = await useFakeClock();
    const holder = create();
    await holder.acquire();
    server.fallSilent();
    const outcome = holder.release().catch(messageOf);
    await clock.advance(15_000);
    await until(() => server.requests.some(({ url }) => url.includes('/destroy/')));
    await clock.advance(15_000);
    expect(await outcome).toBe('the agent has not answered the release');
  });
});

describe('a lock', () => {
  it('is a key that a session holds, with the flag that all clients share', async () => {
    const lock = new Lock(client, { key: 'job/.lock' });
    const lost = await lock.acquire();
    expect(lost?.aborted).toBe(false);
    expect(server.entries.get('job/.lock')).toMatchObject({ flags: String(LOCK_FLAG), session: [...server.sessions][0] });
    await lock.release();
    expect(server.entries.get('job/.lock')?.session).toBe('');
    expect(server.sessions.size).toBe(0);
    await lock.destroy();
    expect(server.entries.size).toBe(0);
  });

  it('is lost before its session expires when renewals hang', async () => {
    const clock = await useFakeClock();
    const lost = await new Lock(client, { key: 'k', sessionTtlMs: 10_000 }).acquire();
    server.fallSilent();
    await clock.advance(14_000);
    expect(lost?.aborted).toBe(false);
    await clock.advance(1000);
    await expect.poll(() => lost?.reason).toMatchObject({ message: 'Lock lost' });
  });

  it('needs no renewal without a TTL', async () => {
    const clock = await useFakeClock();
    const lost = await new Lock(client, { key: 'k', sessionTtlMs: 0 }).acquire();
    await clock.advance(60_000);
    await client.kv.get('k');
    expect(lost?.aborted).toBe(false);
  });

  it('waits until the holder has released it', async () => {
    const first = new Lock(client, { key: 'k' });
    const second = new Lock(client, { key: 'k' });
    await first.acquire();
    const order: string[] = [];
    const acquiring = second.acquire().then(() => order.push('second'));
    await until(() => server.requests.some(({ url }) => url.includes('index=')));
    order.push('release');
    await first.release();
    await acquiring;
    expect(order).toEqual(['release', 'second']);
    await second.release();
  });

  it('gives up after the wait time with tryOnce, and leaves no session', async () => {
    const holder = new Lock(client, { key: 'k' });
    await holder.acquire();
    expect(await new Lock(client, { key: 'k', tryOnce: true, waitMs: 30 }).acquire()).toBeUndefined();
    expect(server.sessions.size).toBe(1);
    await holder.release();
  });

  it('aborts the signal of its holder when the session is lost', async () => {
    const lock = new Lock(client, { key: 'k' });
    const lost = await lock.acquire();
    const told = new Promise((resolve) => lost?.addEventListener('abort', resolve));
    for (const session of server.sessions) server.invalidate(session);
    await told;
    expect(lost?.reason).toMatchObject({ code: 'not-held', message: 'Lock lost' });
    await lock.release();
  });

  it('refuses a key that a semaphore uses', async () => {
    await client.kv.put('k', '', { flags: SEMAPHORE_FLAG });
    await expect(new Lock(client, { key: 'k' }).acquire()).rejects.toMatchObject({ code: 'conflict' });
    expect(server.sessions.size).toBe(0);
  });

  it('cannot be destroyed while it is held', async () => {
    const holder = new Lock(client, { key: 'k' });
    await holder.acquire();
    await expect(new Lock(client, { key: 'k' }).destroy()).rejects.toMatchObject({ code: 'in-use' });
    await holder.release();
  });
});

describe('a semaphore', () => {
  it('has as many holders as its limit, and the next one when a slot is released', async () => {
    const contenders = [1, 2, 3].map(() => new Semaphore(client, { prefix: 'sem', limit: 2 }));
    const [first, second, third] = contenders;
    await first?.acquire();
    await second?.acquire();
    expect(JSON.parse(server.entries.get('sem/.lock')?.value ?? '')).toMatchObject({
      Limit: 2,
      Holders: { [[...server.sessions][0] ?? '']: true },
    });
    let isIn = false;
    const waiting = third?.acquire().then(() => {
      isIn = true;
    });
    await until(() => server.requests.some(({ url }) => url.includes('index=') && url.includes('recurse')));
    expect(isIn).toBe(false);
    await first?.release();
    await waiting;
    await expect(third?.destroy()).rejects.toMatchObject({ code: 'held' });
    await second?.release();
    await third?.release();
    await first?.destroy();
    expect([...server.entries.keys()]).toEqual([]);
  });

  it('reuses the slot of a holder whose session has ended', async () => {
    const first = new Semaphore(client, { prefix: 'sem', limit: 2 });
    await first.acquire();
    const [dead = ''] = server.sessions;
    server.invalidate(dead);
    const second = new Semaphore(client, { prefix: 'sem', limit: 2 });
    await second.acquire();
    expect(server.entries.get('sem/.lock')?.value).not.toContain(dead);
    await second.release();
  });

  it('gives no slot to a contender whose session has ended', async () => {
    const first = new Semaphore(client, { prefix: 'sem', limit: 1 });
    await first.acquire();
    const outcome = new Semaphore(client, { prefix: 'sem', limit: 1 }).acquire().catch(messageOf);
    await until(isWaiting);
    server.invalidate([...server.sessions][1] ?? '');
    await first.release();
    expect(await outcome).toBe('the session has ended during the wait');
  });

  it('keeps only one slot after concurrent calls of one object', async () => {
    const semaphore = new Semaphore(client, { prefix: 'sem', limit: 2 });
    const outcomes = await Promise.allSettled([semaphore.acquire(), semaphore.acquire()]);
    await semaphore.release();
    expect(server.sessions.size).toBe(0);
    expect(outcomes.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { code: 'held' } }]);
  });

  it('finds its entries under a prefix with repeated slashes', async () => {
    const prefix = 'a//b';
    await new Semaphore(client, { prefix: 'a/b', limit: 2 }).acquire();
    await new Semaphore(client, { prefix, limit: 2 }).acquire();
    expect(await new Semaphore(client, { prefix, limit: 2, tryOnce: true, waitMs: 1 }).acquire()).toBeUndefined();
  });

  it('refuses a client with a different limit', async () => {
    const first = new Semaphore(client, { prefix: 'sem', limit: 2 });
    await first.acquire();
    await expect(new Semaphore(client, { prefix: 'sem', limit: 3 }).acquire()).rejects.toThrow(
      'semaphore limit conflict (lock: 2, local: 3)',
    );
    await first.release();
  });
});
