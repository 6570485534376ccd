import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { ReceiveBudget } from './call-memory-limiter.ts';

it('a budget ends the stream with the most unread bytes, and counts neither read bytes nor closed streams', async () => {
  const budget = new ReceiveBudget(100);
  const streams = [new PassThrough(), new PassThrough(), new PassThrough()] as const;
  const [closing, large, steady] = streams;
  const [, , release] = streams.map((stream) => budget.watch(stream));
  const send = (stream: PassThrough, bytes: number) => {
    const delivered = once(stream, 'data');
    stream.write(Buffer.alloc(bytes));
    return delivered;
  };
  await send(closing, 40);
  await once(closing.destroy(), 'close');
  await send(large, 70);
  await send(steady, 30);
  release?.(30);
  await send(steady, 30);
  expect(large.destroyed).toBe(false);
  await send(steady, 1);
  expect([large.destroyed, steady.destroyed]).toEqual([true, false]);
});
