import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { replyLocally } from '../http/local-reply.ts';
import { listenForTest, Recorder, requestOf } from '../http/testing/peers.ts';
import { CANCEL, END_STREAM_FLAG, INTERNAL_ERROR, NO_ERROR } from './core/frame.ts';
import { HpackEncoder } from './core/hpack-encoder.ts';
import { serveFramePeer } from './testing/frame-peer.ts';
import {
  CLIENT_PREFACE,
  DATA,
  frame,
  GET,
  GOAWAY,
  HEAD_ONLY,
  HEADERS,
  RST_STREAM,
  SETTINGS,
  WHOLE_MESSAGE,
  WINDOW_UPDATE,
} from './testing/frames.ts';
import { ignoreError, poolFor, serveForTest } from './testing/peers.ts';

const STATUS_200 = [0x88];
const FRAMES = [
  frame(DATA, 0, 1, [1]),
  frame(DATA, END_STREAM_FLAG, 1, [1]),
  frame(HEADERS, WHOLE_MESSAGE, 1, []),
  frame(RST_STREAM, 0, 1, [0, 0, 0, NO_ERROR]),
  frame(RST_STREAM, 0, 1, [0, 0, 0, CANCEL]),
  frame(GOAWAY, 0, 0, [0, 0, 0, 0, 0, 0, 0, NO_ERROR]),
  frame(GOAWAY, 0, 0, [0, 0, 0, 0, 0, 0, 0, INTERNAL_ERROR]),
  frame(WINDOW_UPDATE, 0, 1, [0, 0, 0, 0]),
  frame(DATA, 0, 0, []),
];
const PAIRS = FRAMES.flatMap((first) => FRAMES.map((second) => [first, second]));

async function sendAndEnd(socket: Socket, frames: readonly Buffer[], pace: string, clock: FakeClock): Promise<void> {
  socket.on('error', ignoreError).setNoDelay().resume();
  for (const bytes of pace === 'together' ? [Buffer.concat(frames)] : frames) {
    socket.write(bytes);
    await setImmediate();
  }
  socket.end();
  while (!socket.destroyed) await clock.advance(1000);
}

// An exception or a failed assertion inside Node would end the whole proxy, and does end this test.
describe.each(['together', 'one by one'])('any two frames that arrive %s after a head', (pace) => {
  it.each(['answers', 'streams', 'aborts', 'closes'])('leave nothing behind in a server that %s at once', async (action) => {
    const { port, clock, served } = await serveForTest((request, response) => {
      if (action === 'answers') return replyLocally(request, response, { status: 200, reason: 'ok' });
      response.head(200, [], true);
      if (action === 'aborts') response.abort({ kind: 'reset', reason: '' });
      if (action === 'closes') served.at(-1)?.close('revoked');
      return new Recorder();
    });
    for (const flags of [HEAD_ONLY, WHOLE_MESSAGE])
      for (const pair of PAIRS)
        await sendAndEnd(connect(port, '127.0.0.1'), [CLIENT_PREFACE, frame(HEADERS, flags, 1, GET), ...pair], pace, clock);
    await expect.poll(() => clock.pendingTimers).toBe(0);
  });

  it.each([true, false])('end the exchange of a pool (request with a body: %s)', async (hasBody) => {
    const server = createServer();
    const { port } = await listenForTest(server);
    for (const flags of [HEAD_ONLY, WHOLE_MESSAGE])
      for (const pair of PAIRS) {
        const response = new Recorder();
        const clock = new FakeClock();
        poolFor(port, { clock }).handle(requestOf({ hasBody }), response);
        const [socket] = (await once(server, 'connection')) as [Socket];
        await once(socket, 'data');
        await sendAndEnd(socket, [frame(SETTINGS, 0, 0, []), frame(HEADERS, flags, 1, STATUS_200), ...pair], pace, clock);
        expect(await response.outcome).toMatch(/^(complete|reset|refused|connect)$/);
      }
  });
});

it('resets a stream whose response ends without a head', async () => {
  const { client, calls } = await serveFramePeer((_, response) => response.end());
  await client.send([frame(HEADERS, WHOLE_MESSAGE, 1, GET)]);
  expect([client.resets, calls[0]?.body.failure?.kind]).toEqual([[[1, INTERNAL_ERROR]], 'reset']);
});

it('resets a stream whose trailers exceed 96 KiB, and keeps the connection', async () => {
  const { client, calls } = await serveFramePeer();
  const trailers = new HpackEncoder().encode(Array.from({ length: 50 }, () => ['x', 'y'.repeat(2000)]).flat());
  await client.send([frame(HEADERS, HEAD_ONLY, 1, GET), frame(HEADERS, WHOLE_MESSAGE, 1, Buffer.from(trailers, 'latin1'))]);
  expect(calls[0]?.body).toMatchObject({ isComplete: false, failure: { reason: 'the trailers of the request are too large' } });
  expect([client.resets, client.goaways]).toEqual([[[1, INTERNAL_ERROR]], []]);
});

it("passes on a handler's bug instead of blaming the client", async () => {
  const { client } = await serveFramePeer(() => {
    throw new TypeError('a bug');
  });
  expect(() => client.socket.emit('data', frame(HEADERS, WHOLE_MESSAGE, 1, GET))).toThrow('a bug');
  await client.send();
  expect(client.goaways).toEqual([]);
});
