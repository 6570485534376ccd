import { once } from 'node:events';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it } from 'vitest';
import { serveHttp2 } from './server.ts';
import { type ChatHandler, connectChat, serveChat } from './testing/grpc.ts';
import { ignoreError, itemOf, poolFor, serveForTest } from './testing/peers.ts';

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

  it('carries more than 1,024 calls at a time when the server has no limit', async () => {
    const calls: grpc.ServerDuplexStream<string, string>[] = [];
    const pool = poolFor(await serveChat((served) => calls.push(served)));
    const proxy = await serveForTest(pool.handle, (socket, caller, handler, options) =>
      serveHttp2(socket, caller, handler, { ...options, maxStreams: Infinity }),
    );
    const open = connectChat(proxy.port);
    const answers = Array.from({ length: 1100 }, () => open().end().toArray());
    await itemOf(calls, 1099);
    for (const served of calls) served.write('done', () => served.end());
    expect((await Promise.all(answers)).flat()).toHaveLength(1100);
  });

  it('loses no call while the server retires its connections by age', async () => {
    const port = await serveChat((served) => served.pipe(served), { 'grpc.max_connection_age_ms': 200 });
    const pool = poolFor(port, { repeatsRefused: true });
    const open = connectChat((await serveForTest(pool.handle)).port);
    let sent = 0;
    const callInTurn = async (): Promise<void> => {
      while (sent < 3000 || pool.sockets.length < 10) {
        const message = String(sent++);
        expect(await open().end(message).toArray()).toEqual([message]);
      }
    };
    await Promise.all(Array.from({ length: 20 }, callInTurn));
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
