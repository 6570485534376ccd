import { once } from 'node:events';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { ignoreError } from './stream.ts';
import { type ChatHandler, connectChat, serveChat } from './testing/grpc.ts';
import { itemOf, poolFor, serveForTest } from './testing/peers.ts';

/** Puts a server and a pool, as in a proxy, between a client and a server of grpc-js. */
async function start(handler: ChatHandler) {
  const proxy = await serveForTest(poolFor(await serveChat(handler)).handle);
  return connectChat(proxy.port);
}

describe('gRPC through a server and a pool', () => {
  it('streams in both directions at once', async () => {
    const call = (await start((served) => served.pipe(served)))();
    for (const message of ['one', 'two']) {
      call.write(message);
      expect(await once(call, 'data')).toEqual([message]);
    }
    expect(await once(call.end(), 'status')).toMatchObject([{ code: grpc.status.OK }]);
  });

  it('carries many calls whose messages exceed the windows', async () => {
    const open = await start((served) => served.pipe(served));
    const messages = Array.from({ length: 20 }, (_, position) => `${position},`.repeat(400_000));
    const answers = await Promise.all(messages.map((message) => open().end(message).toArray()));
    expect(answers.every(([answer], position) => answer === messages[position])).toBe(true);
  });

  it('passes on an answer that consists of trailers only', async () => {
    const call = (await start(ignoreError))('/test/Missing');
    expect(await once(call.resume(), 'error')).toMatchObject([{ code: grpc.status.UNIMPLEMENTED }]);
  });

  it('passes on a status that follows messages while the client is still sending', async () => {
    const open = await start((served) => served.write('one', () => served.emit('error', { code: grpc.status.ABORTED, details: 'enough' })));
    expect(await once(open().resume(), 'error')).toMatchObject([{ code: grpc.status.ABORTED, details: 'enough' }]);
  });

  it('passes on a cancellation', async () => {
    const calls: grpc.ServerDuplexStream<string, string>[] = [];
    const call = (await start((served) => calls.push(served)))().on('error', ignoreError);
    const served = await itemOf(calls);
    call.cancel();
    await expect.poll(() => served.cancelled).toBe(true);
  });
});
