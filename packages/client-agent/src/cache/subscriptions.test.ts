import { FakeServerRpc, readReply } from '@lictor/api/internal/testing';
import { silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { LictorError, NO_TOKEN, type Subscriber } from '@lictor/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { NO_JITTER } from '../testing/random.ts';
import { Cache, IDLE_TTL_MS } from './cache.ts';

const options = { token: NO_TOKEN };

function setUp() {
  const clock = new FakeClock();
  const subscribers = new Set<Subscriber>();
  const servers = { keys: ['first'], index: 1, failure: undefined as LictorError | undefined };
  const subscribe = <Value>(value: Value) => {
    if (servers.failure !== undefined) throw servers.failure;
    let own: Subscriber;
    const updates = { follow: (subscriber: Subscriber) => subscribers.add((own = subscriber)), cancel: () => subscribers.delete(own) };
    return { ...readReply(value, { index: servers.index }), updates };
  };
  const server = new FakeServerRpc({ 'KVS.ListKeys': () => subscribe(servers.keys), 'Intention.Match': () => subscribe([]) });
  const cache = new Cache({ server, clock, random: NO_JITTER, metrics: silentMetrics });
  onTestFinished(() => cache.stop());
  const get = () => cache.get('KVS.ListKeys', { prefix: '', separator: '' }, options);
  const change = (key: string): void => {
    Object.assign(servers, { keys: [key], index: servers.index + 1 });
    for (const subscriber of subscribers) subscriber.onUpdate(readReply(servers.keys, { index: servers.index }));
  };
  const endAll = (): Promise<void> => {
    for (const subscriber of subscribers) if (subscribers.delete(subscriber)) subscriber.onEnd();
    return clock.advance(0);
  };
  return { cache, clock, server, servers, subscribers, get, change, endAll };
}

describe('an entry with a subscription', () => {
  it('gets its changes without further calls', async () => {
    const { get, change, server } = setUp();
    await get();
    change('second');
    expect(await get()).toMatchObject({ value: ['second'], hit: true, meta: { index: 2 } });
    expect(server.calls).toHaveLength(1);
  });

  it('subscribes again with its index, and at most once a second', async () => {
    const { get, change, endAll, server, clock } = setUp();
    await get();
    change('second');
    await endAll();
    await endAll();
    expect(server.calls.map((call) => call.options.query?.minIndex)).toEqual([undefined, 2]);
    change('third');
    await clock.advance(1000);
    expect((await get()).value).toEqual(['third']);
  });

  it('loses its value when the subscription has ended because of a denial', async () => {
    const { get, endAll, servers } = setUp();
    await get();
    servers.failure = new LictorError('permission-denied', 'ACL not found');
    await endAll();
    await expect(get()).rejects.toThrow('ACL not found');
  });

  it('gives a new watch no denial from before it began', async () => {
    const { cache, get, clock, servers } = setUp();
    servers.failure = new LictorError('permission-denied', 'ACL not found');
    await expect(get()).rejects.toThrow('ACL not found');
    servers.failure = undefined;
    const updates: unknown[] = [];
    cache.listen('KVS.ListKeys', { prefix: '', separator: '' }, options, (update) => updates.push(update));
    await clock.advance(0);
    expect(updates).toEqual([{ value: ['first'], error: undefined }]);
  });

  it.each([300_000, 3_600_000, IDLE_TTL_MS - 60_000])('is current in an outage after %d ms without a reader or a call', async (idleMs) => {
    const { get, change, endAll, clock, server, servers } = setUp();
    await get();
    await clock.advance(idleMs);
    change('second');
    expect(server.calls).toHaveLength(1);
    servers.failure = new LictorError('no-leader', 'No cluster leader');
    await endAll();
    await clock.advance(5000);
    expect(await get()).toMatchObject({ value: ['second'], hit: true, ageMs: 5000 });
  });

  it('ends it when the entry expires', async () => {
    const { get, clock, subscribers } = setUp();
    await get();
    await clock.advance(IDLE_TTL_MS);
    expect(subscribers.size).toBe(0);
  });

  it('keeps following intentions, so that no outage brings back one that was withdrawn', async () => {
    const { cache, clock, subscribers } = setUp();
    await cache.get('Intention.Match', { by: 'destination', names: ['db'] }, options);
    await clock.advance(3_600_000);
    expect(subscribers.size).toBe(1);
  });
});
