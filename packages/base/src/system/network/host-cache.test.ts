import { beforeEach, expect, it, vi } from 'vitest';
import { FakeClock } from '../../testing/clock.ts';
import { FRESH_MS, HostCache, LOOKUP_WAIT_MS, MAX_KNOWN_HOSTS, MAX_STALE_MS, type ResolveHost } from './host-cache.ts';

const failure = (code: string): Error => Object.assign(new Error(code), { code });
const find = vi.fn<ResolveHost>();
let clock: FakeClock;
let cache: HostCache;

beforeEach(async () => {
  clock = new FakeClock();
  cache = new HostCache(find.mockResolvedValue(['10.0.0.1']), clock);
  await cache.current('db');
  find.mockClear();
  await clock.advance(FRESH_MS);
});

it('follows a new address, with one lookup for all callers', async () => {
  find.mockResolvedValue(['10.0.0.2']);
  expect(await Promise.all([cache.lastKnown('db'), cache.current('db')])).toEqual([['10.0.0.2'], ['10.0.0.2']]);
  expect(await cache.lastKnown('db')).toEqual(['10.0.0.2']);
  expect(find).toHaveBeenCalledOnce();
});

it('waits once for a silent name server, and takes its late answer', async () => {
  const late = Promise.withResolvers<string[]>();
  find.mockReturnValue(late.promise);
  const first = cache.lastKnown('db');
  await clock.advance(LOOKUP_WAIT_MS);
  expect([await first, await cache.lastKnown('db')]).toEqual([['10.0.0.1'], ['10.0.0.1']]);
  late.resolve(['10.0.0.2']);
  await expect.poll(() => cache.lastKnown('db')).toEqual(['10.0.0.2']);
  expect(find).toHaveBeenCalledOnce();
});

it('hides failing name servers for a day, except from callers that need the current addresses', async () => {
  find.mockRejectedValue(failure('EAI_AGAIN'));
  await expect(cache.current('db')).rejects.toThrow('EAI_AGAIN');
  expect(await cache.lastKnown('db')).toEqual(['10.0.0.1']);
  await clock.advance(MAX_STALE_MS);
  await expect(cache.lastKnown('db')).rejects.toThrow('EAI_AGAIN');
});

it('forgets a name that no longer exists', async () => {
  for (const code of ['ENOTFOUND', 'EAI_AGAIN']) {
    find.mockRejectedValue(failure(code));
    await expect(cache.lastKnown('db')).rejects.toThrow(code);
  }
});

it('forgets the oldest name at its limit', async () => {
  for (let count = 0; count < MAX_KNOWN_HOSTS; count++) await cache.current(`host${count}`);
  await clock.advance(FRESH_MS);
  find.mockRejectedValue(failure('EAI_AGAIN'));
  await expect(cache.lastKnown('db')).rejects.toThrow('EAI_AGAIN');
  expect(await cache.lastKnown('host0')).toEqual(['10.0.0.1']);
});
