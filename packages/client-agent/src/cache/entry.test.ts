import { TEST_META } from '@lictor/api/internal/testing';
import { LictorError, type QueryMeta } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { NO_JITTER } from '../testing/random.ts';
import { CacheEntry, POLL_MS } from './entry.ts';

const meta = (index: number): QueryMeta => ({ ...TEST_META, index });
const away = new LictorError('unavailable', 'away');
const denied = new LictorError('permission-denied', 'Permission denied');

function filled(index = 5): CacheEntry {
  const entry = new CacheEntry(true, NO_JITTER);
  entry.request(0, false);
  entry.reply(0, 'v', meta(index));
  return entry;
}

describe('a cache entry', () => {
  it('fetches on the first request only', () => {
    const entry = new CacheEntry(true, NO_JITTER);
    expect(entry.request(0, false)).toEqual({ fetchMinIndex: 0 });
    expect(entry.request(1, false)).toEqual({});
  });

  it('stays current by a blocking query', () => {
    const entry = new CacheEntry(true, NO_JITTER);
    entry.request(0, false);
    expect(entry.reply(0, 'a', meta(5))).toEqual({ fetchMinIndex: 5, hasChanged: true });
    expect(entry.reply(2_000, 'b', meta(6))).toEqual({ fetchMinIndex: 6, hasChanged: true });
    expect(entry.known?.value).toBe('b');
  });

  it('keeps the same object while the index is unchanged', () => {
    const entry = new CacheEntry(true, NO_JITTER);
    const first = { a: 1 };
    entry.request(0, false);
    entry.reply(0, first, meta(5));
    expect(entry.reply(600_000, { a: 1 }, meta(5))).toEqual({ fetchMinIndex: 5, hasChanged: false });
    expect(entry.known?.value).toBe(first);
  });

  it('takes a value that is filtered otherwise, also with the same index', () => {
    const entry = filled();
    const filtered = { ...meta(5), resultsFilteredByAcls: true };
    expect(entry.reply(5_000, ['less'], filtered)).toEqual({ fetchMinIndex: 5, hasChanged: true });
    const { value } = entry.known ?? {};
    expect(value).toEqual(['less']);
    expect(entry.reply(600_000, ['less'], filtered)).toEqual({ fetchMinIndex: 5, hasChanged: false });
    expect(entry.known?.value).toBe(value);
    entry.reply(700_000, ['less', 'more'], meta(5));
    expect(entry.known?.value).toEqual(['less', 'more']);
  });

  it('pauses when a query does not block, instead of polling in a loop', () => {
    const entry = filled();
    expect(entry.reply(1, 'v', meta(5))).toEqual({ wakeAtMs: 1_001 });
    expect(entry.retryDue(1_000)).toEqual({});
    expect(entry.retryDue(1_001)).toEqual({ fetchMinIndex: 5 });
  });

  it('starts again from 0 when the index goes back, as after a restore', () => {
    const entry = filled(50);
    expect(entry.reply(5_000, 'restored', meta(3))).toEqual({ fetchMinIndex: 0, hasChanged: true });
    expect(entry.known?.value).toBe('restored');
  });

  it('keeps the last value during an outage, with growing pauses and a growing age', () => {
    const entry = filled();
    const waits: number[] = [];
    let nowMs = 10_000;
    for (let round = 0; round < 12; round++) {
      const { wakeAtMs = 0 } = entry.error(nowMs, away);
      waits.push(wakeAtMs - nowMs);
      nowMs = wakeAtMs;
      expect(entry.known?.value).toBe('v');
      expect(entry.retryDue(nowMs)).toEqual({ fetchMinIndex: 5, isProbe: true });
    }
    expect(waits.slice(0, 2)).toEqual([1_000, 1_000]);
    expect(Math.max(...waits)).toBe(60_000);
    expect(entry.ageMs(nowMs)).toBe(nowMs - 10_000);
    // A query that blocks for this long has reached the servers.
    expect(entry.ageMs(nowMs + 31_001)).toBe(0);
    entry.reply(nowMs + 40_000, 'w', meta(6));
    expect(entry.ageMs(nowMs + 50_000)).toBe(0);
  });

  it('drops the value after a denial, and asks again for the next caller', () => {
    const entry = filled();
    expect(entry.error(1_000, denied)).toEqual({ failure: denied });
    expect(entry.known).toBeUndefined();
    expect(entry.state.kind).toBe('denied');
    expect(entry.request(1_000, false)).toEqual({ fetchMinIndex: 0 });
  });

  it('reports the error of a first fetch and tries again for the next caller', () => {
    const entry = new CacheEntry(true, NO_JITTER);
    entry.request(0, false);
    expect(entry.error(1, away)).toEqual({ failure: away });
    expect(entry.request(2, false)).toEqual({ fetchMinIndex: 0 });
  });

  it('fetches a simple type again only when it is too old for the caller', () => {
    const entry = new CacheEntry(false, NO_JITTER);
    entry.request(0, false);
    expect(entry.reply(0, 'a', meta(1))).toEqual({ hasChanged: true });
    expect(entry.request(5_000, false)).toEqual({});
    expect(entry.ageMs(5_000)).toBe(5_000);
    expect(entry.request(6_000, true)).toEqual({ fetchMinIndex: 0 });
  });

  it('is fetched again after growing pauses for a watch, also without a value, and never for nothing', () => {
    const watched = new CacheEntry(true, NO_JITTER);
    expect(watched.watch(0)).toEqual({ fetchMinIndex: 0 });
    const waits: number[] = [];
    for (let round = 0, nowMs = 0; round < 10; round++) {
      const { wakeAtMs = 0 } = watched.error(nowMs, round % 2 === 0 ? away : denied);
      waits.push(wakeAtMs - nowMs);
      nowMs = wakeAtMs;
      expect(watched.retryDue(nowMs)).toEqual({ fetchMinIndex: 0 });
    }
    expect(waits.slice(0, 5)).toEqual([1_000, 1_000, 2_000, 4_000, 8_000]);
    expect(waits.at(-1)).toBe(60_000);
    watched.endWatch();
    expect(watched.error(600_000, away)).toEqual({ failure: away });
    expect(watched.retryDue(700_000)).toEqual({});
  });

  it('of a simple type is fetched every 30 seconds for a watch, and keeps an equal value', () => {
    const entry = new CacheEntry(false, NO_JITTER);
    const first = ['dc1'];
    entry.watch(0);
    expect(entry.reply(0, first, meta(1))).toEqual({ hasChanged: true, wakeAtMs: POLL_MS });
    expect(entry.retryDue(POLL_MS)).toEqual({ fetchMinIndex: 0 });
    entry.reply(POLL_MS, ['dc1'], meta(1));
    expect(entry.known?.value).toBe(first);
    entry.endWatch();
    expect(entry.retryDue(2 * POLL_MS)).toEqual({});
  });

  it('does nothing after it has expired', () => {
    const entry = filled();
    entry.expire();
    expect(entry.reply(1, 'late', meta(9))).toEqual({});
    expect(entry.error(1, away)).toEqual({});
    expect(entry.known).toBeUndefined();
  });
});

describe('a watched entry of a simple type that is declared out of date', () => {
  it('is fetched at once, and once more when a fetch was already running', () => {
    const entry = new CacheEntry(false, NO_JITTER);
    entry.watch(0);
    entry.reply(0, 'a', meta(1));
    expect(entry.revalidate(10)).toEqual({ fetchMinIndex: 0 });
    expect(entry.revalidate(11)).toEqual({});
    expect(entry.reply(12, 'b', meta(2))).toMatchObject({ wakeAtMs: 12 });
    expect(entry.retryDue(12)).toEqual({ fetchMinIndex: 0 });
    expect(entry.reply(13, 'c', meta(3))).toMatchObject({ wakeAtMs: 13 + POLL_MS });
  });
});
