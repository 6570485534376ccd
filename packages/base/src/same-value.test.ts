import fc from 'fast-check';
import { expect, it } from 'vitest';
import { sameFields, sameValue } from './same-value.ts';

const KEYS = fc.constantFrom('a', 'b', 'constructor', '__proto__');
const leaf = fc.constantFrom<unknown>(undefined, null, 0, '', {}, []);
const objectOf = (value: fc.Arbitrary<unknown>) => fc.array(fc.tuple(KEYS, value), { maxLength: 2 }).map(Object.fromEntries);
const data = objectOf(fc.oneof(leaf, objectOf(leaf)));

function sortedJson(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields
    .map(([key, field]) => `${key}:${sortedJson(field)}`)
    .sort()
    .join()}}`;
}

it('takes two values as the same exactly when their JSON is, in any order of keys', () => {
  fc.assert(fc.property(data, data, (left, right) => sameValue(left, right) === (sortedJson(left) === sortedJson(right))));
});

it('ignores the named fields on either side, but not below them', () => {
  expect([sameFields({ a: 1, b: 1 }, { a: 1 }, ['b']), sameFields({ a: 1 }, { a: 1, b: 1 }, ['b'])]).toEqual([true, true]);
  expect(sameFields({ a: { b: 1 } }, { a: { b: 2 } }, ['b'])).toBe(false);
});
