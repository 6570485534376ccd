import { once } from 'node:events';
import { createServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { createServer as createTcpServer, type Socket } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { listenForTest, Recorder, requestOf } from '../http/testing/peers.ts';
import { ignoreError, itemOf, poolFor } from './testing/peers.ts';

const MIB = 2 ** 20;
const BODY = Buffer.alloc(20 * MIB);
const POLL = { timeout: 30_000 };

/** Connects a pool to a server whose first answer takes `roundTripMs` on the pool's clock. */
async function start(roundTripMs: number) {
  const clock = new FakeClock();
  const sessions: ServerHttp2Session[] = [];
  const server = createServer({ maxSessionMemory: 1024 }).on('session', (session) => sessions.push(session.on('error', ignoreError)));
  server.on('stream', (stream: ServerHttp2Stream, head) => stream.on('error', ignoreError).end(head[':path'] === '/large' ? BODY : 'ok'));
  const front = createTcpServer();
  const pool = poolFor((await listenForTest(front)).port, { clock });
  const get = (target: string) => {
    const response = Object.assign(new Recorder(), { isFull: target === '/large' });
    return { response, body: pool.handle(requestOf({ target }), response) };
  };
  const first = get('/');
  const [socket] = (await once(front, 'connection')) as [Socket];
  await once(socket, 'readable');
  await clock.advance(roundTripMs);
  server.emit('connection', socket);
  await first.response.outcome;
  const session = await itemOf(sessions);
  return { get, streamWindow: () => session.remoteSettings.initialWindowSize };
}

describe('the windows of an HTTP/2 connection', () => {
  it.each([
    [1, MIB / 4],
    [16, 2 * MIB],
    [200, 16 * MIB],
  ])('follow a round trip of %d ms', async (roundTripMs, bytes) => {
    const { streamWindow } = await start(roundTripMs);
    await expect.poll(streamWindow, POLL).toBe(bytes);
  });

  it('narrow while stalled streams hold too much, let other streams pass, and widen again', async () => {
    const { get, streamWindow } = await start(200);
    await expect.poll(streamWindow, POLL).toBe(16 * MIB);
    const stalled = Array.from({ length: 8 }, () => get('/large'));
    await expect.poll(streamWindow, POLL).toBe(MIB / 4);
    const other = get('/large');
    other.response.isFull = false;
    expect([await other.response.outcome, other.response.body.length]).toEqual(['complete', BODY.length]);
    for (const { body } of stalled) body.abort({ kind: 'cancelled', reason: '' });
    await expect.poll(streamWindow, POLL).toBe(16 * MIB);
  });
});
