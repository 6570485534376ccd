import { expect, it } from 'vitest';
import { findOptions } from './picker-options.ts';

const OFFERS = ['old-web', 'web-2', 'api', 'Web', 'db:web', 'web-2'].map((item) => ({
  item,
  detail: item === 'api' ? 'For the web shop' : '',
}));
const find = (search: string, ...chosen: string[]) => findOptions(OFFERS, search, chosen, String).map(({ item }) => item);

it('options exact names first, then beginnings, other parts and descriptions', () => {
  expect(find('web')).toEqual(['Web', 'db:web', 'web-2', 'old-web', 'api']);
  expect(find('shop API')).toEqual(['api']);
});

it('options each name once, and none that is chosen', () => {
  expect(find('', 'api', 'Web')).toEqual(['old-web', 'web-2', 'db:web']);
});
