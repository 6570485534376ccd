import { expect, it } from 'vitest';
import { compactBytes } from './bytes.ts';

it('keeps a view that fills most of its buffer, and copies a smaller one into a buffer of its own size', () => {
  const whole = Buffer.alloc(800, 'bytes');
  const [large, small] = [whole.subarray(100), whole.subarray(101)];
  expect(compactBytes(large)).toBe(large);
  expect(compactBytes(small)).toEqual(small);
  expect(compactBytes(small).buffer.byteLength).toBe(small.length);
});
