import * as http2 from 'node:http2';
import { connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { FakeClock } from '@lictor/base/testing';
import { onTestFinished, vi } from 'vitest';
import type { Dial, HttpHandler, HttpPool, ServedConnection } from '../../http/exchange.ts';
import { CALLER, listenForTest } from '../../http/testing/peers.ts';
import { createHttp2Pool, type Http2PoolOptions } from '../pool.ts';
import { serveHttp2 } from '../server.ts';

/** A listener for the `error` events of a peer whose failure the test expects, or sees in another way. */
export const ignoreError = (): void => undefined;

export async function serveForTest(
  handler: HttpHandler,
  serve = serveHttp2,
): Promise<{ port: number; sockets: Socket[]; clock: FakeClock; served: ServedConnection[] }> {
  const clock = new FakeClock();
  const served: ServedConnection[] = [];
  const server = createServer({ pauseOnConnect: true, allowHalfOpen: true }, (socket) =>
    served.push(serve(socket, CALLER, handler, { clock })),
  );
  return { ...(await listenForTest(server)), clock, served };
}

export function clientFor(port: number): http2.ClientHttp2Session {
  return http2.connect(`http://127.0.0.1:${port}`).on('error', ignoreError);
}

export function poolFor(port: number, options: Partial<Http2PoolOptions> = {}): HttpPool & { readonly sockets: Socket[] } {
  const sockets: Socket[] = [];
  const dial: Dial = (done) => {
    const onError = (error: Error): void => done({ kind: 'connect', reason: error.message });
    const socket: Socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true }, () => done(socket.off('error', onError)));
    sockets.push(socket.pause().once('error', onError));
  };
  const pool = createHttp2Pool(dial, { clock: new FakeClock(), scheme: 'http', ...options });
  onTestFinished(() => pool.close('the test has ended'));
  return Object.assign(pool, { sockets });
}

/** Waits until a list has the item at a position. */
export async function itemOf<T>(items: readonly T[], position = 0): Promise<T> {
  return vi.waitUntil(() => items[position], { timeout: 60_000, interval: 5 });
}

/** Unlike `once`, this does not reject at an error. */
export function closeOf(stream: Duplex): Promise<void> {
  return new Promise((resolve) => stream.on('error', ignoreError).once('close', () => resolve()));
}
