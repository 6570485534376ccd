import { once } from 'node:events';
import { createServer as createHttp1Server } from 'node:http';
import { createServer, type ServerHttp2Stream, type Settings } from 'node:http2';
import { createServer as createTcpServer } from 'node:net';
import { freePort } from '@lictor/base/system';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { HttpPool, HttpRequest } from '../http/exchange.ts';
import { listenForTest, Recorder, requestOf } from '../http/testing/peers.ts';
import { CANCEL, INTERNAL_ERROR, NO_ERROR, REFUSED_STREAM } from './core/frame.ts';
import type { Http2PoolOptions } from './pool.ts';
import { closeOf, ignoreError, itemOf, poolFor } from './testing/peers.ts';

const POST = { method: 'POST', hasBody: true };

async function start(settings: Settings = {}, options: Partial<Http2PoolOptions> = {}) {
  const streams: ServerHttp2Stream[] = [];
  const server = createServer({ settings }).on('stream', (stream: ServerHttp2Stream) => streams.push(stream.on('error', ignoreError)));
  const { port, sockets } = await listenForTest(server);
  return { streams, sockets, pool: poolFor(port, options) };
}

function send(pool: HttpPool, fields: Partial<HttpRequest> = {}) {
  const response = new Recorder();
  return { response, body: pool.handle(requestOf(fields), response) };
}

describe('an HTTP/2 pool', () => {
  it('holds the writer back until it is connected, and sends trailers', async () => {
    const { pool, streams } = await start();
    const { response, body } = send(pool, POST);
    expect(body.write(Buffer.from('early'))).toBe(false);
    const stream = await itemOf(streams);
    expect(response.resumes).toBe(1);
    stream.pipe(stream);
    body.end(['sum', '1']);
    expect((await once(stream, 'trailers'))[2]).toEqual(['sum', '1']);
    expect([await response.outcome, response.status, response.body]).toEqual(['complete', 200, 'early']);
  });

  it('keeps the connection to a server that is slow with its response but answers the probe', async () => {
    const clock = new FakeClock();
    let silences = 0;
    const { pool, streams, sockets } = await start({}, { clock, onSilent: () => silences++ });
    const { response } = send(pool);
    const stream = await itemOf(streams);
    const session = stream.session ?? expect.unreachable();
    const ping = () => new Promise((resolve) => session.ping(resolve));
    // The answer to this PING is the pool's last frame, after which it waits for the server.
    await ping();
    await Promise.all([once(session, 'remoteSettings'), clock.advance(500)]);
    await ping();
    await clock.advance(1000);
    stream.end('late');
    expect([await response.outcome, silences, sockets.length]).toEqual(['complete', 0, 1]);
  });

  it("opens further connections at the server's limit of streams, up to its own limit of requests", async () => {
    const { pool, streams, sockets } = await start({ maxConcurrentStreams: 2 }, { maxConcurrentRequests: 5 });
    const outcomes = Array.from({ length: 6 }, () => send(pool).response.outcome);
    await itemOf(streams, 4);
    for (const stream of streams) stream.end('ok');
    expect(await Promise.all(outcomes)).toEqual(['complete', 'complete', 'complete', 'complete', 'complete', 'overflow']);
    send(pool);
    await itemOf(streams, 5);
    expect(sockets).toHaveLength(3);
  });

  it("moves to another connection before its cancellations make the server end another caller's stream", async () => {
    const { pool, streams, sockets } = await start();
    const { response } = send(pool);
    const open = await itemOf(streams);
    for (let count = 0; count < 3000; count++) send(pool).body.abort({ kind: 'cancelled', reason: 'the caller has gone' });
    send(pool);
    await itemOf(sockets, 1);
    open.end('ok');
    expect([await response.outcome, response.body]).toEqual(['complete', 'ok']);
  });

  it('opens no more streams on a connection than the server lets it cancel at once', async () => {
    const { pool, streams } = await start();
    const { response } = send(pool);
    const others = Array.from({ length: 1023 }, () => send(pool, POST).body);
    await itemOf(streams, others.length);
    const closed = streams.slice(1).map(closeOf);
    for (const body of others) body.abort({ kind: 'cancelled', reason: 'the caller has gone' });
    await Promise.all(closed);
    streams[0]?.end('ok');
    expect(await response.outcome).toBe('complete');
  });

  it('gives up on a server that accepts no streams', async () => {
    const { pool, sockets } = await start({ maxConcurrentStreams: 0 });
    expect([await send(pool).response.outcome, sockets.length]).toEqual(['refused', 1]);
  });

  it.each([
    [REFUSED_STREAM, 'refused'],
    [INTERNAL_ERROR, 'reset'],
    [NO_ERROR, 'reset'],
  ])('reports a reset with the code %d as %s', async (code, kind) => {
    const { pool, streams } = await start();
    const { response } = send(pool);
    (await itemOf(streams)).close(code);
    expect(await response.outcome).toBe(kind);
  });

  it('reports a request that crosses a GOAWAY as refused, and then connects anew', async () => {
    const { pool, streams, sockets } = await start();
    const first = send(pool);
    (await itemOf(streams)).session?.close();
    expect(await send(pool).response.outcome).toBe('refused');
    const third = send(pool);
    await itemOf(streams, 1);
    for (const stream of streams) stream.end('ok');
    expect([await first.response.outcome, await third.response.outcome, sockets.length]).toEqual(['complete', 'complete', 2]);
  });

  it('repeats a request that crosses a GOAWAY on a new connection, with its body and trailers', async () => {
    const { pool, streams, sockets } = await start({}, { repeatsRefused: true });
    send(pool);
    (await itemOf(streams)).session?.close();
    const { response, body } = send(pool, POST);
    body.write(Buffer.alloc(300_000, 'a'));
    body.end(['sum', '1']);
    const stream = await itemOf(streams, 1);
    stream.pipe(stream);
    expect((await once(stream, 'trailers'))[2]).toEqual(['sum', '1']);
    expect([await response.outcome, response.body.length, sockets.length]).toEqual(['complete', 300_000, 2]);
  });

  it.each([
    [10, 6],
    [5 * 2 ** 20, 1],
  ])('sends a request of %d bytes that is always refused %d times', async (bytes, attempts) => {
    const { pool, streams } = await start({}, { repeatsRefused: true });
    const { response, body } = send(pool, POST);
    body.write(Buffer.alloc(bytes));
    for (let attempt = 0; attempt < attempts; attempt++) (await itemOf(streams, attempt)).close(REFUSED_STREAM);
    expect([await response.outcome, streams.length]).toEqual(['refused', attempts]);
  });

  it.each(['stream', 'socket'])('does not take a body for complete when the server destroys its %s', async (what) => {
    const { pool, streams, sockets } = await start();
    const { response } = send(pool);
    const stream = await itemOf(streams);
    stream.respond({}, { waitForTrailers: true });
    stream.write('half');
    await expect.poll(() => response.body).toBe('half');
    (what === 'stream' ? stream : sockets[0])?.destroy();
    expect(await response.outcome).toBe('reset');
  });

  it('gives a slow reader the whole response of a server that has left', async () => {
    const { pool, streams, sockets } = await start();
    const { response } = send(pool);
    response.isFull = true;
    await closeOf((await itemOf(streams)).end('a'.repeat(200_000)));
    expect(response.body.length).toBeLessThan(200_000);
    sockets[0]?.end();
    expect([await response.outcome, response.body.length]).toEqual(['complete', 200_000]);
  });

  it('cancels the stream of a request that is aborted, and does not send one that still waits', async () => {
    const { pool, streams } = await start();
    send(pool).body.abort({ kind: 'cancelled', reason: '' });
    const { body } = send(pool, POST);
    const stream = await itemOf(streams);
    body.abort({ kind: 'timeout', reason: '' });
    await closeOf(stream);
    expect([stream.rstCode, streams.length]).toEqual([CANCEL, 1]);
  });

  it.each(['connecting', 'connected'])('completes its requests when it is retired while %s', async (state) => {
    const { pool, streams, sockets } = await start();
    const { response } = send(pool);
    if (state === 'connected') await itemOf(streams);
    pool.retire();
    const stream = await itemOf(streams);
    send(pool);
    stream.end('ok');
    expect(await response.outcome).toBe('complete');
    await expect.poll(() => sockets.map(({ destroyed }) => destroyed)).toEqual([true, false]);
  });

  it('aborts its requests when it is closed, and takes no more', async () => {
    const { pool, streams } = await start();
    const { response } = send(pool);
    await itemOf(streams);
    pool.close('removed');
    expect([await response.outcome, await send(pool).response.outcome]).toEqual(['reset', 'connect']);
  });

  it('reports that nothing was sent to a closed port, a server of HTTP/1 or a silent one', async () => {
    expect(await send(poolFor(await freePort())).response.outcome).toBe('connect');
    expect(await send(poolFor((await listenForTest(createHttp1Server())).port)).response.outcome).toBe('connect');
    const clock = new FakeClock();
    const { response } = send(poolFor((await listenForTest(createTcpServer())).port, { clock }));
    await expect.poll(() => clock.pendingTimers).toBe(1);
    await clock.advance(10_000);
    expect(await response.outcome).toBe('connect');
  });

  it.each([
    { upgrade: 'websocket', hasBody: true },
    { headers: ['x', 'a\r\nb'] },
    { target: '/\0' },
    { headers: ['x', 'Z'.repeat(70_000)] },
  ])('answers 400 to %j', async (fields) => {
    const { pool } = await start();
    expect([send(pool, fields).response.status, pool.sockets]).toEqual([400, []]);
  });
});

it('closes a connection that is made after its pool has closed', async () => {
  const { port } = await listenForTest(createServer());
  const pool = poolFor(port);
  const response = new Recorder();
  pool.handle(requestOf(), response);
  pool.close('no longer needed');
  const socket = await itemOf(pool.sockets);
  await closeOf(socket);
  expect([response.failure, socket.bytesWritten]).toEqual([{ kind: 'connect', reason: 'no longer needed' }, 0]);
});
