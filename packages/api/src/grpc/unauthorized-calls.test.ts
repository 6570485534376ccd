import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { UnauthorizedCalls } from './unauthorized-calls.ts';

function start() {
  const calls = new UnauthorizedCalls({ maxCalls: 3, maxBytes: 100 });
  const streams: PassThrough[] = [];
  const open = (headerBytes = 0): PassThrough => {
    const stream = new PassThrough();
    streams.push(stream);
    calls.add(stream, headerBytes);
    return stream;
  };
  return { calls, open, destroyed: () => streams.flatMap((stream, at) => (stream.destroyed ? at : [])) };
}

function send(stream: PassThrough, bytes: number): Promise<unknown> {
  const delivered = once(stream, 'data');
  stream.write(Buffer.alloc(bytes));
  return delivered;
}

describe('unauthorised calls', () => {
  it('make room for a new one by the end of the oldest, and never of an authorized one', () => {
    const { calls, open, destroyed } = start();
    calls.delete(open());
    for (let at = 0; at < 5; at++) open();
    expect(destroyed()).toEqual([1, 2]);
  });

  it('are charged for headers and messages until they are authorized or closed', async () => {
    const { calls, open, destroyed } = start();
    const authorized = open(90);
    calls.delete(authorized);
    await send(authorized, 200);
    await once(open(90).destroy(), 'close');
    open(10);
    const newest = open(40);
    await send(newest, 50);
    expect(destroyed()).toEqual([1]);
    await send(newest, 1);
    expect(destroyed()).toEqual([1, 2]);
  });
});
