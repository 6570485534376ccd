import { describe, expect, it } from 'vitest';
import { patchBetween } from './review.ts';

describe('a JSON patch', () => {
  it('is empty for equal values', () => {
    expect(patchBetween({ a: [1, { b: null }] }, { a: [1, { b: null }], c: undefined })).toEqual([]);
  });

  it('touches only what differs, and escapes the keys', () => {
    expect(
      patchBetween({ same: 1, list: [1], map: { gone: 1, empty: null } }, { same: 1, list: [2, 1], map: { 'a/~b': '', empty: {} } }),
    ).toEqual([
      { op: 'replace', path: '/list', value: [2, 1] },
      { op: 'remove', path: '/map/gone' },
      { op: 'replace', path: '/map/empty', value: {} },
      { op: 'add', path: '/map/a~1~0b', value: '' },
    ]);
  });

  it('treats the names of inherited members as any other key', () => {
    expect(patchBetween({}, { constructor: 'a' })).toEqual([{ op: 'add', path: '/constructor', value: 'a' }]);
  });
});
