import { PassThrough, Readable } from 'node:stream';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { batchOutput, PIECE_BYTES, truncateOutput } from './remote-exec.ts';

const streamOf = (...texts: readonly string[]): Readable => Readable.from(texts.map((text) => Buffer.from(text)));
const collect = (pieces: AsyncIterable<Buffer>): Promise<Buffer[]> => Readable.from(pieces).toArray();

describe('batchOutput', () => {
  it('cuts long output, and sends the rest at its end', async () => {
    const pieces = await collect(batchOutput(streamOf('a'.repeat(5000), 'b'.repeat(4000)), 2000, new FakeClock()));
    expect(pieces.map(({ length }) => length)).toEqual([PIECE_BYTES, PIECE_BYTES, 808]);
    expect(pieces.join('')).toBe('a'.repeat(5000) + 'b'.repeat(4000));
  });

  it('gathers short output for 500 ms, and sends heartbeats while there is none', async () => {
    const clock = new FakeClock();
    const startMs = clock.monotonic();
    const output = new PassThrough();
    const sent: (readonly [number, string])[] = [];
    const reading = (async () => {
      for await (const piece of batchOutput(output, 2000, clock)) sent.push([clock.monotonic() - startMs, piece.toString()]);
    })();
    for (const [text, pauseMs] of [
      ['a', 400],
      ['b', 4200],
    ] as const) {
      output.write(text);
      await new Promise(setImmediate);
      await clock.advance(pauseMs);
    }
    output.end();
    await reading;
    expect(sent).toEqual([
      [500, 'ab'],
      [2500, ''],
      [4500, ''],
    ]);
  });
});

describe('truncateOutput', () => {
  it.each([
    [['ab', 'cd'], 'abcd'],
    [['ab', 'cd', 'e', 'f'], 'abcd!'],
    [['abcdef', 'g'], 'abcd!'],
  ])('keeps four bytes of %j', async (texts, kept) => {
    expect((await collect(truncateOutput(streamOf(...texts), 4, '!'))).join('')).toBe(kept);
  });
});
