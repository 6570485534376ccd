import { describe, expect, it } from 'vitest';
import { TokenBucket } from './token-bucket.ts';

const takeAll = (bucket: TokenBucket, nowMs: number): number => Array.from({ length: 100 }).filter(() => bucket.take(nowMs)).length;

describe('TokenBucket', () => {
  it('starts full, refills at its rate, and holds no more than its burst', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 5 });
    expect([0, 99, 200, 60_000].map((nowMs) => takeAll(bucket, nowMs))).toEqual([5, 0, 2, 5]);
  });

  it('tells the wait for the next token without taking it', () => {
    const bucket = new TokenBucket({ perSecond: 4, burst: 1 });
    expect([bucket.waitMs(0), bucket.take(0), bucket.waitMs(0), bucket.waitMs(125)]).toEqual([0, true, 250, 125]);
  });

  it('spaces reservations by its rate', () => {
    const bucket = new TokenBucket({ perSecond: 10, burst: 1 });
    expect([0, 0, 0, 100].map((nowMs) => bucket.reserve(nowMs))).toEqual([0, 100, 200, 200]);
  });

  it('follows a changed rate', () => {
    const rate = { perSecond: 0, burst: 2 };
    const bucket = new TokenBucket(rate);
    expect([takeAll(bucket, 0), takeAll(bucket, 1000)]).toEqual([2, 0]);
    Object.assign(rate, { perSecond: 20, burst: 30 });
    expect(takeAll(bucket, 2000)).toBe(20);
  });
});
