import { describe, expect, it } from 'vitest';
import { TransientMap } from './transient-map.ts';

describe('a transient map', () => {
  it('keeps its entries and their order while others come and go', () => {
    const map = new TransientMap<number, string>();
    for (let key = 0; key < 1000; key++) {
      map.set(key, String(key));
      if (key % 400 !== 0) map.delete(key);
    }
    expect([map.size, map.get(400), map.get(401), [...map].map(([key]) => key)]).toEqual([3, '400', undefined, [0, 400, 800]]);
  });

  it('skips the entries that a loop over it deletes', () => {
    const map = new TransientMap<number, number>();
    for (let key = 0; key < 1000; key++) map.set(key, key);
    const seen: number[] = [];
    for (const [key] of map) {
      seen.push(key);
      map.delete(key);
      map.delete(key + 1);
    }
    expect([seen.length, map.size]).toEqual([500, 0]);
  });
});
