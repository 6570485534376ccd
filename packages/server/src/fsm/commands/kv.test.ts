import { kvWrite, schema } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isKvWrite } from './kv.ts';

it('the hand-written guard of a KV write accepts what its description accepts, and only safe integers as its index', () => {
  const isDescribed = schema.guard(kvWrite);
  const good = { Key: 'a', Value: new Uint8Array(1), Flags: 0, Session: '', ModifyIndex: 1 };
  const value = fc.oneof(fc.constantFrom<unknown>('', 0, -1, 2n ** 64n - 1n, 2n ** 64n, 2 ** 53, new Uint8Array(0)), fc.anything());
  fc.assert(
    fc.property(fc.constantFrom(...Object.keys(good)), value, (field, changed) => {
      const write = { ...good, [field]: changed };
      expect(isKvWrite(write)).toBe(isDescribed(write) && Number.isSafeInteger(write.ModifyIndex));
    }),
  );
  expect(isKvWrite(good)).toBe(true);
});
