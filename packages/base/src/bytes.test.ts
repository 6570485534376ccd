import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { compactBytes, freeBytes, partsOf } from './bytes.ts';

it('keeps a view that fills most of its buffer, and copies a smaller one into a buffer of its own size', () => {
  const whole = Buffer.alloc(800, 'bytes');
  const [large, small] = [whole.subarray(100), whole.subarray(101)];
  expect(compactBytes(large)).toBe(large);
  expect(compactBytes(small)).toEqual(small);
  expect(compactBytes(small).buffer.byteLength).toBe(small.length);
});

it('frees a large buffer, but not a small one, a shared one or one of which it is given a part', () => {
  const whole = Buffer.alloc(100_000);
  const views = [Buffer.alloc(100_000), Buffer.alloc(1000), new Uint8Array(new SharedArrayBuffer(100_000)), whole.subarray(1)];
  for (const view of views) freeBytes(view);
  expect(views.map(({ length }) => length)).toEqual([0, 1000, 100_000, 99_999]);
});

it.each([
  [[], ['.']],
  [['ab', 'c'], ['abc.']],
  [
    ['a', 'bcdefg', ''],
    ['abc', 'def', 'g.'],
  ],
])('cuts %j into the parts %j', async (chunks, expected) => {
  const parts: string[] = [];
  for await (const { bytes, isLast } of partsOf(Readable.from(chunks.map((chunk) => Buffer.from(chunk))), 3)) {
    parts.push(Buffer.from(bytes).toString() + (isLast ? '.' : ''));
  }
  expect(parts).toEqual(expected);
});
