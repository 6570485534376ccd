import { expect, it } from 'vitest';
import { indexOf, rank } from './rank.ts';

const NAMES = indexOf(['rapid', 'shop/API/timeout', 'api-gateway', 'web', 'api'], String);

it.each([
  ['API ', ['api', 'api-gateway', 'shop/API/timeout', 'rapid'], 0],
  ['time shop', ['shop/API/timeout'], 2],
  ['.*', [], -1],
  ['', NAMES.items, 1],
])('the search "%s" finds %j', (search, best, grade) => {
  expect(rank(NAMES, search, 10)).toEqual({ best, total: best.length, grade });
});

it('finds the best match at the end of a long index, and counts all', () => {
  const names = [...Array.from({ length: 10_000 }, (_, number) => `web-${number}`), 'web'];
  expect(rank(indexOf(names, String), 'web', 3)).toEqual({ best: ['web', 'web-0', 'web-1'], total: 10_001, grade: 0 });
});
