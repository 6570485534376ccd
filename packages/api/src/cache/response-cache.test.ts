import { describe, expect, it } from 'vitest';
import { ResponseCache } from './response-cache.ts';

const validAnswer = () => ({ validity: { holds: () => true, lastContactMs: () => 0 } });

describe('cached answers', () => {
  it('are worth caching from the second request on', () => {
    const cached = new ResponseCache();
    expect(['a', 'b', 'a'].map((key) => cached.admits(key))).toEqual([false, false, true]);
  });

  it('are not used again once their validity has ended', () => {
    const cached = new ResponseCache();
    let holds = false;
    cached.store('a', { validity: { holds: () => holds, lastContactMs: () => 0 } }, 1);
    expect(cached.use('a', 'send')).toBeUndefined();
    holds = true;
    expect(cached.use('a', 'send')).toBeUndefined();
  });

  it('stay within 16 MiB, and the least recently used go first', () => {
    const cached = new ResponseCache();
    const keys = Array.from({ length: 100 }, (_, at) => String(at));
    for (const key of keys) {
      cached.store(key, validAnswer(), 1_000_000);
      cached.use('0', 'send');
    }
    expect(keys.filter((key) => cached.use(key, 'send'))).toEqual(['0', ...keys.slice(85)]);
  });

  it('are replaced for only one in 16 repeated requests once the cache is full', () => {
    const cached = new ResponseCache();
    for (let key = 0; key < 20; key++) cached.store(String(key), validAnswer(), 1_000_000);
    expect(Array.from({ length: 33 }, () => cached.admits('new')).filter(Boolean)).toHaveLength(2);
  });

  it('leave out an answer above 1 MiB, and a long key', () => {
    const cached = new ResponseCache();
    cached.store('a', validAnswer(), 1024 * 1024);
    expect(cached.use('a', 'send')).toBeUndefined();
    expect([1, 2].map(() => cached.admits('k'.repeat(2049)))).toEqual([false, false]);
  });
});
