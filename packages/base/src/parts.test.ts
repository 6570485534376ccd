import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { partsOf } from './parts.ts';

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
