import type { CacheUpdate, WatchOptions } from '@lictor/api/internal';
import { type FakeHandlers, FakeServerRpc, readReply } from '@lictor/api/internal/testing';
import { type Clock, silentMetrics } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { LictorError, NO_TOKEN, Secret } from '@lictor/protocol/internal';
import { afterEach, describe, expect, it } from 'vitest';
import { NO_JITTER } from '../testing/random.ts';
import { Cache, IDLE_TTL_MS } from './cache.ts';
import { watchReads } from './watch-reads.ts';

const running: Cache[] = [];
afterEach(() => {
  for (const cache of running.splice(0)) cache.stop();
});

/** Keys whose values block by index like those of a real server. */
class FakeStore {
  readonly #values = new Map<string, { readonly text: string; readonly index: number }>();
  readonly #blocked = new Set<() => void>();
  #index = 1;
  readonly #clock: Clock;
  failure: LictorError | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly handlers: FakeHandlers = {
    'KVS.ListKeys': async ({ prefix }, { token, datacenter, query, signal }) => {
      const key = `${datacenter ?? ''}${token?.reveal() ?? ''}${prefix}`;
      for (const startedMs = this.#clock.monotonic(); ; ) {
        const isOver = this.#clock.monotonic() - startedMs >= (query?.maxWaitMs ?? Number.POSITIVE_INFINITY);
        if (this.failure !== undefined) throw this.failure;
        const found = this.#values.get(key) ?? { text: 'none', index: 1 };
        if (isOver || found.index > (query?.minIndex ?? 0)) return readReply([found.text], { index: found.index });
        await new Promise<void>((resolve, reject) => {
          const timer = this.#clock.setTimer(query?.maxWaitMs ?? 300_000, resolve);
          this.#blocked.add(() => (timer.cancel(), resolve()));
          signal?.addEventListener('abort', () => (timer.cancel(), reject(new LictorError('cancelled', 'gone'))), { once: true });
        });
      }
    },
  };

  set(key: string, text: string): void {
    this.#index += 1;
    this.#values.set(key, { text, index: this.#index });
    this.wake();
  }

  /** Wakes the blocked queries, which then compare their index again. */
  wake(): void {
    for (const resolve of this.#blocked) resolve();
    this.#blocked.clear();
  }
}

const keysBelow = (prefix: string) => ({ prefix, separator: '' });

function setUp(maxEntries?: number) {
  const clock = new FakeClock();
  const store = new FakeStore(clock);
  const server = new FakeServerRpc(store.handlers);
  const cache = new Cache({ server, clock, random: NO_JITTER, metrics: silentMetrics, ...(maxEntries !== undefined && { maxEntries }) });
  running.push(cache);
  const ended = new AbortController();
  const seen: string[] = [];
  /** Watches a key and notes the text, or else the error, of each update. */
  const watch = (prefix: string, options: Partial<WatchOptions> = {}): void =>
    cache.watch(
      'KVS.ListKeys',
      keysBelow(prefix),
      { token: NO_TOKEN, signal: ended.signal, ...options },
      (update) => void seen.push(show(update)),
    );
  return { clock, store, server, cache, ended, seen, watch };
}

function show({ value, error }: CacheUpdate<'KVS.ListKeys'>): string {
  return [value?.[0], error?.message].filter((part) => part !== undefined).join(' but ');
}

describe('a watch on a cache entry', () => {
  it('gets the present value and each later one in order, and causes no calls in between', async () => {
    const { clock, store, server, seen, watch } = setUp();
    store.set('a', 'one');
    watch('a');
    expect(seen).toEqual([]);
    await clock.advance(0);
    store.set('a', 'two');
    await clock.advance(0);
    store.set('a', 'three');
    await clock.advance(0);
    expect(seen).toEqual(['one', 'two', 'three']);
    const calls = server.calls.length;
    await clock.advance(599_000);
    expect(server.calls).toHaveLength(calls);
    watch('a');
    await clock.advance(0);
    expect(seen).toEqual(['one', 'two', 'three', 'three']);
    expect(server.calls).toHaveLength(calls);
  });

  it('gives only the latest value to a consumer that was busy', async () => {
    const { clock, store, cache, ended } = setUp();
    const seen: string[] = [];
    let finish: () => void = () => undefined;
    cache.watch('KVS.ListKeys', keysBelow('a'), { token: NO_TOKEN, signal: ended.signal }, (update) => {
      seen.push(show(update));
      return new Promise((resolve) => (finish = resolve));
    });
    await clock.advance(0);
    for (const text of ['one', 'two', 'three']) {
      store.set('a', text);
      await clock.advance(0);
    }
    expect(seen).toEqual(['none']);
    finish();
    await clock.advance(0);
    expect(seen).toEqual(['none', 'three']);
    finish();
    await clock.advance(0);
    expect(seen).toEqual(['none', 'three']);
  });

  it('reports errors beside the last value, goes on after them, and calls a failing server seldom', async () => {
    const { clock, store, server, seen, watch } = setUp();
    store.failure = new LictorError('no-leader', 'No cluster leader');
    watch('a');
    await clock.advance(3_600_000);
    expect(server.calls.length).toBeLessThan(80);
    expect(new Set(seen)).toEqual(new Set(['No cluster leader']));
    store.failure = undefined;
    await clock.advance(60_000);
    expect(seen.at(-1)).toBe('none');
    store.failure = new LictorError('unavailable', 'away');
    store.wake();
    await clock.advance(0);
    expect(seen.at(-1)).toBe('none but away');
    store.failure = undefined;
    await clock.advance(60_000);
    expect(seen.at(-1)).toBe('none');
  });

  it('loses its value by a denial, and gets it back with the permission', async () => {
    const { clock, store, seen, watch } = setUp();
    watch('a');
    await clock.advance(0);
    store.failure = new LictorError('permission-denied', 'Permission denied');
    store.wake();
    await clock.advance(0);
    expect(seen).toEqual(['none', 'Permission denied']);
    store.failure = undefined;
    await clock.advance(60_000);
    expect(seen.at(-1)).toBe('none');
  });

  it('tries again at once when servers are found', async () => {
    const { clock, store, cache, seen, watch } = setUp();
    store.failure = new LictorError('unavailable', 'No known Consul servers');
    watch('a');
    await clock.advance(3_600_000);
    store.failure = undefined;
    cache.serversFound();
    await clock.advance(1);
    expect(seen.at(-1)).toBe('none');
  });

  it('sees the values of its own token and datacenter only', async () => {
    const { clock, store, seen, watch } = setUp();
    watch('a', { token: new Secret('mine') });
    watch('a', { token: new Secret('yours'), datacenter: 'dc2' });
    await clock.advance(0);
    store.set('minea', 'for me');
    store.set('dc2yoursa', 'for you');
    store.set('a', 'for neither');
    await clock.advance(0);
    expect(seen).toEqual(['none', 'none', 'for me', 'for you']);
  });

  it('keeps its entry until its signal aborts', async () => {
    const { clock, store, cache, ended, seen, watch } = setUp(1);
    watch('a');
    await clock.advance(2 * IDLE_TTL_MS);
    await cache.get('KVS.ListKeys', keysBelow('b'), { token: NO_TOKEN });
    await cache.get('KVS.ListKeys', keysBelow('c'), { token: NO_TOKEN });
    store.set('a', 'late');
    await clock.advance(0);
    expect(seen).toEqual(['none', 'late']);
    ended.abort();
    store.set('a', 'too late');
    await clock.advance(0);
    expect(seen).toEqual(['none', 'late']);
    await clock.advance(IDLE_TTL_MS + 120_000);
    expect(cache.entryCount).toBe(0);
    expect(clock.pendingTimers).toBe(0);
  });

  it('on a leaf reports that Connect is disabled', async () => {
    const { clock, cache, ended } = setUp();
    const errors: (string | undefined)[] = [];
    cache.watch(
      'ConnectCA.Leaf',
      { service: 'web' },
      { token: NO_TOKEN, signal: ended.signal },
      ({ error }) => void errors.push(error?.code),
    );
    await clock.advance(0);
    expect(errors).toEqual(['rejected']);
  });
});

describe('several watched reads', () => {
  it('lead to one run for all changes that come together, and follow what the last run read', async () => {
    const { clock, store, server, cache, ended } = setUp();
    store.set('names', 'x');
    const seen: string[] = [];
    watchReads(cache, ended.signal, (read) => {
      const valueOf = (prefix: string): string | undefined => read('KVS.ListKeys', keysBelow(prefix), { token: NO_TOKEN }).value?.[0];
      const name = valueOf('names');
      if (name !== undefined) seen.push(`${name}=${valueOf(name) ?? '?'}, ${valueOf('common') ?? '?'}`);
    });
    await clock.advance(0);
    expect(seen.at(-1)).toBe('x=none, none');
    seen.length = 0;
    store.set('x', '1');
    store.set('common', '2');
    await clock.advance(0);
    expect(seen).toEqual(['x=1, 2']);
    store.set('names', 'y');
    await clock.advance(0);
    expect(seen.at(-1)).toBe('y=none, 2');
    seen.length = 0;
    store.set('x', '3');
    await clock.advance(0);
    expect(seen).toEqual([]);
    ended.abort();
    store.set('y', '4');
    await clock.advance(IDLE_TTL_MS + 120_000);
    expect(seen).toEqual([]);
    const lastCalls = new Map(server.calls.map(({ request, options }) => [JSON.stringify(request), options]));
    expect(lastCalls.values().every(({ signal }) => signal?.aborted)).toBe(true);
  });

  it('do not run again for a change that has arrived while the run waited for its turn', async () => {
    const { clock, store, cache, ended } = setUp();
    const seen: string[] = [];
    watchReads(cache, ended.signal, async (read) => {
      await new Promise<void>((resolve) => clock.setTimer(200, resolve));
      seen.push(['a', 'b'].map((key) => read('KVS.ListKeys', keysBelow(key), { token: NO_TOKEN }).value?.[0]).join());
    });
    await clock.advance(5_000);
    seen.length = 0;
    store.set('a', '1');
    await clock.advance(100);
    store.set('b', '2');
    await clock.advance(1_000);
    expect(seen).toEqual(['1,2']);
  });

  it('run at most as often as a pause at the end of the run allows', async () => {
    const { clock, store, cache, ended } = setUp();
    const seen: (string | undefined)[] = [];
    const requestRun = watchReads(cache, ended.signal, (read) => {
      seen.push(read('KVS.ListKeys', keysBelow('a'), { token: NO_TOKEN }).value?.[0]);
      return new Promise((resolve) => clock.setTimer(200, resolve));
    });
    for (let round = 0; round < 10; round++) {
      store.set('a', `${round}`);
      requestRun();
      await clock.advance(40);
    }
    await clock.advance(1_000);
    expect(seen.length).toBeLessThanOrEqual(4);
    expect(seen.at(-1)).toBe('9');
  });
});
