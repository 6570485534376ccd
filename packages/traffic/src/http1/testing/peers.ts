import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { FakeClock } from '@lictor/base/testing';
import { until } from '@lictor/test-kit';
import { onTestFinished } from 'vitest';
import type { Dial, HttpHandler, HttpRequest, ResponseSink } from '../../http/exchange.ts';
import { CALLER, listenForTest, Recorder, requestOf } from '../../http/testing/peers.ts';
import { createHttp1Pool, type Http1PoolOptions } from '../pool.ts';
import { type Http1ServerOptions, serveHttp1 } from '../server-connection.ts';

const HOST = '127.0.0.1';
export const GET = 'GET / HTTP/1.1\r\nhost: api\r\n\r\n';
export const OK = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok';
export const UPGRADE = 'GET / HTTP/1.1\r\nhost: api\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n';
export const SWITCHED = 'HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n';

/** Resolves with the first truthy value. */
export function when<T>(read: () => T) {
  return until(() => read() || undefined, String(read));
}

/** A socket on which a test writes and reads bytes as latin1. */
export class RawPeer {
  readonly socket: Socket;
  text = '';
  ending: 'fin' | 'reset' | undefined;

  constructor(socket: Socket) {
    this.socket = socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => (this.text += chunk.toString('latin1')));
    socket.on('end', () => (this.ending ??= 'fin'));
    socket.on('error', () => (this.ending ??= 'reset'));
    onTestFinished(() => void socket.destroy());
  }

  send(text: string): void {
    this.socket.write(text, 'latin1');
  }

  async readUntil(part: string): Promise<string> {
    await when(() => this.text.includes(part));
    return this.text;
  }

  async readAll(): Promise<string> {
    await when(() => this.ending);
    return this.text;
  }
}

export function connectRaw(port: number): RawPeer {
  return new RawPeer(connect({ host: HOST, port, allowHalfOpen: true }));
}

export function dialTo(port: number): Dial {
  return (done) => {
    const socket: Socket = connect(port, HOST, () => done(socket)).pause();
    socket.on('error', () => undefined);
  };
}

/** One served connection with a raw client. Without a handler, the test answers the `calls` itself. */
export async function serveRawClient({ handler, ...options }: Partial<Http1ServerOptions> & { handler?: HttpHandler } = {}) {
  const clock = new FakeClock();
  const calls: { request: HttpRequest; response: ResponseSink; sink: Recorder }[] = [];
  const record: HttpHandler = (request, response) => {
    const sink = new Recorder();
    calls.push({ request, response, sink });
    return sink;
  };
  const server = createServer({ pauseOnConnect: true });
  const client = connectRaw((await listenForTest(server)).port);
  const [socket] = (await once(server, 'connection')) as [Socket];
  const connection = serveHttp1(socket, CALLER, handler ?? record, { clock, ...options });
  const call = (text: string) => {
    const position = calls.length;
    client.send(text);
    return when(() => calls[position]);
  };
  return { clock, calls, call, client, socket, connection };
}

/** A pool whose connections the test answers as `peers`. */
export async function poolToRawServer({ dial, ...options }: Partial<Http1PoolOptions> & { dial?: Dial } = {}) {
  const clock = new FakeClock();
  const peers: RawPeer[] = [];
  const { port } = await listenForTest(createServer({ allowHalfOpen: true }, (socket) => peers.push(new RawPeer(socket))));
  const pool = createHttp1Pool(dial ?? dialTo(port), { clock, ...options });
  onTestFinished(() => pool.close('the test has ended'));
  const send = (request: Partial<HttpRequest> = {}) => {
    const response = new Recorder();
    return { response, body: pool.handle(requestOf({ version: 'HTTP/1.1', ...request }), response) };
  };
  const peer = (position: number) => when(() => peers[position]?.text !== '' && peers[position]);
  return { clock, port, pool, peers, peer, send };
}

export function answerOk(response: ResponseSink): void {
  response.head(200, ['content-length', '2'], true);
  response.write(Buffer.from('ok'));
  response.end();
}
