import { setImmediate } from 'node:timers/promises';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { HttpHandler, HttpPool } from '../http/exchange.ts';
import { replyLocally } from '../http/local-reply.ts';
import { Recorder, requestOf } from '../http/testing/peers.ts';
import { poolFor, serveForTest } from './testing/peers.ts';

const CHUNK = Buffer.alloc(64 * 1024);
const POST = { method: 'POST', hasBody: true };

const echo: HttpHandler = (request, response) => {
  if (request.target === '/denied') return replyLocally(request, response, { status: 403, reason: 'denied' });
  response.head(200, [], true);
  return response;
};

async function start() {
  const app = await serveForTest(echo);
  const clock = new FakeClock();
  const proxy = await serveForTest(poolFor(app.port, { clock }).handle);
  return { app, clock, pool: poolFor(proxy.port, { clock }) };
}

async function roundTrip(pool: HttpPool): Promise<void> {
  const response = new Recorder();
  pool.handle(requestOf(POST), response).end();
  expect(await response.outcome).toBe('complete');
}

describe('HTTP/2 over two hops', () => {
  it('holds a writer back while its reader waits, and lets other streams pass', async () => {
    const { pool } = await start();
    const response = new Recorder();
    response.isFull = true;
    const body = pool.handle(requestOf(POST), response);
    let chunks = 0;
    response.resume = () => {
      while (chunks < 200) {
        const hasRoom = body.write(CHUNK);
        if (++chunks === 200) body.end();
        if (!hasRoom) return;
      }
    };
    response.resume();
    for (let round = 0; round < 100; round++) await roundTrip(pool);
    expect(chunks).toBeLessThan(50);
    response.isFull = false;
    body.resume();
    expect([await response.outcome, response.body.length]).toEqual(['complete', 200 * CHUNK.length]);
  });

  it('completes requests while others are cancelled or answered early, at any moment', async () => {
    const { pool, app, clock } = await start();
    const run = async (turn: number): Promise<void> => {
      const response = new Recorder();
      const isDenied = turn % 5 === 0;
      const body = pool.handle(requestOf({ ...POST, target: isDenied ? '/denied' : '/' }), response);
      for (let chunk = 0; chunk < turn % 7; chunk++) {
        body.write(CHUNK);
        await setImmediate();
      }
      if (turn % 3 !== 0) body.end(['sum', '1']);
      if (turn % 3 !== 2) return body.abort({ kind: 'cancelled', reason: '' });
      expect([await response.outcome, response.body.length]).toEqual(['complete', isDenied ? 7 : (turn % 7) * CHUNK.length]);
    };
    for (let round = 0; round < 10; round++) {
      await Promise.all(Array.from({ length: 105 }, (_, turn) => run(turn)));
      // A pool leaves a connection on which it cancels faster than this.
      await clock.advance(7000);
    }
    expect(app.sockets).toHaveLength(1);
  });
});
