import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { jsonReply, type Reply, textReply } from '../reply/reply.ts';
import { EventStream } from './event-stream.ts';
import { watchPath } from './watch-path.ts';

const INDEX = ['X-Consul-Index', '7'];

async function watch(path: string, answer: (count: number) => Reply, isRead = true) {
  const clock = new FakeClock();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const stream = new EventStream(false, clock, stop.signal);
  const urls: string[] = [];
  let text = '';
  if (isRead) stream.output.on('data', (chunk: Buffer) => (text += chunk.toString()));
  watchPath(path, { read: (url) => Promise.resolve(answer(urls.push(url))), stream, clock, signal: stop.signal }).catch(() => undefined);
  await clock.advance(0);
  return { clock, stop, stream, urls, text: () => text };
}

describe('a watched path', () => {
  it('blocks on its index, at most twice a second', async () => {
    const { clock, urls } = await watch('/v1/kv/?keys', (count) => jsonReply(String(count), INDEX));
    await clock.advance(999);
    expect(urls).toEqual(['/v1/kv/?keys', '/v1/kv/?keys&index=7&wait=1m']);
  });

  it.each([
    ['/v1/agent/members', jsonReply('[]')],
    ['/v1/connect/traffic', jsonReply('{}', INDEX)],
    ['/v1/catalog/nodes', textReply(403, 'ACL not found', INDEX)],
  ])('is polled each second when its index says nothing: %s', async (path, reply) => {
    const { clock, urls } = await watch(path, () => reply);
    await clock.advance(2_000);
    expect(urls).toEqual([path, path, path]);
  });

  it('is read less often when its answer is long', async () => {
    const { clock, urls } = await watch('/v1/kv/a', () => jsonReply(Buffer.alloc(6_000_000, '1'), INDEX));
    await clock.advance(5_999);
    expect(urls).toHaveLength(2);
  });

  it('sends only heartbeats while nothing changes, and leaves no timer', async () => {
    const { clock, stop, text } = await watch('/v1/kv/a', () => textReply(403, 'two\nlines'));
    await clock.advance(15_000);
    expect(text()).toBe(':\n\ndata: {"Path":"/v1/kv/a","Status":403,"Filtered":false,"Body":"two\\nlines"}\n\n:\n\n');
    stop.abort();
    expect(clock.pendingTimers).toBe(0);
  });

  it('is not read again for a client that takes nothing, which is dropped in the end', async () => {
    const { clock, stream, urls } = await watch('/v1/kv/a', (count) => jsonReply(String(count).repeat(1_000_000), INDEX), false);
    await clock.advance(119_000);
    expect([urls.length, stream.output.destroyed]).toEqual([1, false]);
    await clock.advance(1_000);
    expect(stream.output.destroyed).toBe(true);
  });
});

it('compresses an event to the same length whether or not it repeats an earlier one', async () => {
  const stream = new EventStream(true, new FakeClock(), new AbortController().signal);
  const lengthOf = async (event: string): Promise<number> => {
    const before = stream.output.readableLength;
    await stream.send(event);
    return stream.output.readableLength - before;
  };
  await lengthOf('first');
  const secret = 'b7954a44-6b47-d167-ce15-bd81dcdc2d54';
  const length = await lengthOf(secret);
  expect(length).toBeGreaterThan(secret.length);
  expect(await lengthOf(secret)).toBe(length);
});
