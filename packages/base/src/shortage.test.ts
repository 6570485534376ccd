import { expect, it } from 'vitest';
import { lazyPromise } from './memoised.ts';
import { isShortage } from './shortage.ts';

const failure = (fields: object): Error => Object.assign(new Error('failed'), fields);
const EMFILE = failure({ code: 'EMFILE', syscall: 'open' });

it.each([
  [EMFILE, true],
  [failure({ code: 'ERR_SYSTEM_ERROR', syscall: 'uv_uptime', info: { code: 'ENOMEM' } }), true],
  [failure({ code: 'ENOENT', syscall: 'open' }), false],
  [failure({ code: 'ENOSPC' }), false],
  [new Error('the log cannot be written', { cause: EMFILE }), false],
  ['EMFILE', false],
])('%j is a shortage: %s', (thrown, expected) => {
  expect(isShortage(thrown)).toBe(expected);
});

it('a lazy promise keeps its value, but not its failure', async () => {
  let calls = 0;
  const load = lazyPromise(async () => (++calls === 1 ? Promise.reject(EMFILE) : calls));
  await expect(load()).rejects.toBe(EMFILE);
  expect([await load(), await load()]).toEqual([2, 2]);
});
