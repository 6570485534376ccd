import { once } from 'node:events';
import * as http2 from 'node:http2';
import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { FakeClock } from '@lictor/base/testing';
import { onTestFinished, vi } from 'vitest';
import {
  type Dial,
  type HttpFailure,
  type HttpHandler,
  type HttpPool,
  type HttpRequest,
  RequestNotes,
  type ResponseSink,
  type ServedConnection,
} from '../../http/exchange.ts';
import type { HeaderList } from '../../http/headers.ts';
import { boundPort } from '../../relay/listen.ts';
import { createHttp2Pool, type Http2PoolOptions } from '../pool.ts';
import { serveHttp2 } from '../server.ts';

const CALLER = { host: '127.0.0.1', port: 1, peer: undefined };

/** A listener for the `error` events of a peer whose failure the test expects, or sees in another way. */
export const ignoreError = (): void => undefined;

/** A sink that records every call. */
export class Recorder implements ResponseSink {
  status = 0;
  headers: HeaderList = [];
  body = '';
  trailers: HeaderList | undefined;
  resumes = 0;
  isFull = false;
  readonly #outcome = Promise.withResolvers<'complete' | HttpFailure['kind']>();
  readonly outcome = this.#outcome.promise;

  head(status: number, headers: HeaderList, hasBody: boolean): void {
    this.status = status;
    this.headers = headers;
    if (!hasBody) this.end();
  }

  write(chunk: Buffer): boolean {
    this.body += chunk.toString('latin1');
    return !this.isFull;
  }

  end(trailers?: HeaderList): void {
    this.trailers = trailers;
    this.#outcome.resolve('complete');
  }

  resume(): void {
    this.resumes++;
  }

  abort({ kind }: HttpFailure): void {
    this.#outcome.resolve(kind);
  }
}

/** Listens on a free port until the test ends. */
export async function listenForTest(server: Server): Promise<{ port: number; sockets: Socket[] }> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: boundPort(server, 0), sockets };
}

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

export function requestOf(fields: Partial<HttpRequest> = {}): HttpRequest {
  const head = { method: 'GET', target: '/', authority: 'api', headers: [], hasBody: false, upgrade: '' };
  return { ...head, version: 'HTTP/2', caller: CALLER, notes: new RequestNotes(), ...fields };
}

/** Waits until a list has the item at a position. */
export async function itemOf<T>(items: readonly T[], position = 0): Promise<T> {
  return vi.waitUntil(() => items[position], { timeout: 60_000, interval: 5 });
}

/** Unlike `once`, this does not reject at an error. */
export function closeOf(stream: Duplex): Promise<void> {
  return new Promise((resolve) => stream.on('error', ignoreError).once('close', () => resolve()));
}
