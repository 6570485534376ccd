import { once } from 'node:events';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ignoreError } from './stream.ts';
import { itemOf, poolFor, serveForTest } from './testing/peers.ts';

const encode = (message: string): Buffer => Buffer.from(message);

/** Puts a server and a pool, as in a proxy, between a client and a server of grpc-js. */
async function start(handler: (call: grpc.ServerDuplexStream<string, string>) => unknown) {
  const server = new grpc.Server();
  server.register('/test/Chat', handler, encode, String, 'bidi');
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
  const proxy = await serveForTest(poolFor(port).handle);
  const client = new grpc.Client(`127.0.0.1:${proxy.port}`, grpc.credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 });
  onTestFinished(() => {
    client.close();
    server.forceShutdown();
  });
  return (path = '/test/Chat') => client.makeBidiStreamRequest<string, string>(path, encode, String);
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
