import { describe, expect, it } from 'vitest';
import { KeptAnswers } from './kept-answers.ts';

const validAnswer = () => ({ validity: { holds: () => true, lastContactMs: () => 0 } });

describe('kept answers', () => {
  it('are worth keeping from the second request on', () => {
    const kept = new KeptAnswers();
    expect(['a', 'b', 'a'].map((key) => kept.admits(key))).toEqual([false, false, true]);
  });

  it('are not used again once their validity has ended', () => {
    const kept = new KeptAnswers();
    let holds = false;
    kept.keep('a', { validity: { holds: () => holds, lastContactMs: () => 0 } }, 1);
    expect(kept.use('a', 'send')).toBeUndefined();
    holds = true;
    expect(kept.use('a', 'send')).toBeUndefined();
  });

  it('stay within 16 MiB, and the least recently used go first', () => {
    const kept = new KeptAnswers();
    const keys = Array.from({ length: 100 }, (_, at) => String(at));
    for (const key of keys) {
      kept.keep(key, validAnswer(), 1_000_000);
      kept.use('0', 'send');
    }
    expect(keys.filter((key) => kept.use(key, 'send'))).toEqual(['0', ...keys.slice(85)]);
  });

  it('are replaced for only one in 16 repeated requests once the cache is full', () => {
    const kept = new KeptAnswers();
    for (let key = 0; key < 20; key++) kept.keep(String(key), validAnswer(), 1_000_000);
    expect(Array.from({ length: 33 }, () => kept.admits('new')).filter(Boolean)).toHaveLength(2);
  });

  it('leave out an answer above 1 MiB, and a long key', () => {
    const kept = new KeptAnswers();
    kept.keep('a', validAnswer(), 1024 * 1024);
    expect(kept.use('a', 'send')).toBeUndefined();
    expect([1, 2].map(() => kept.admits('k'.repeat(2049)))).toEqual([false, false]);
  });
});
