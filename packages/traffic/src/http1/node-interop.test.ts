import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  Agent,
  type ClientRequest,
  createServer,
  type IncomingMessage,
  request,
  type RequestListener,
  type RequestOptions,
  type ServerResponse,
} from 'node:http';
import { createServer as createTcpServer, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import type { Dial, HttpHandler } from '../http/exchange.ts';
import { CALLER, listenForTest } from '../http/testing/peers.ts';
import { createHttp1Pool } from './pool.ts';
import { serveHttp1 } from './server-connection.ts';
import { dialTo, SWITCHED, when } from './testing/peers.ts';

/** Two proxies with TLS between them. `accepted` are the sockets from the client, and `dialed` those to the application. */
async function startProxies(listener?: RequestListener) {
  const clock = new FakeClock();
  const application = createServer(listener);
  const connect = dialTo((await listenForTest(application)).port);
  const accepted: Socket[] = [];
  const dialed: Socket[] = [];
  const dial: Dial = (done) =>
    connect((outcome) => {
      if (!('kind' in outcome)) dialed.push(outcome);
      done(outcome);
    });
  const handler = await behindTls(createHttp1Pool(dial, { clock }).handle, clock);
  const proxy = createTcpServer({ pauseOnConnect: true }, (socket) => {
    accepted.push(socket);
    serveHttp1(socket, CALLER, handler, { clock });
  });
  const { port } = await listenForTest(proxy);
  const agent = new Agent({ keepAlive: true, maxSockets: 8 });
  return { application, accepted, dialed, open: (options: RequestOptions = {}) => request({ host: '127.0.0.1', port, agent, ...options }) };
}

async function behindTls(handler: HttpHandler, clock: FakeClock): Promise<HttpHandler> {
  const psk = randomBytes(32);
  const { port } = await listenForTest(
    createTlsServer({ pskCallback: () => psk }, (socket) => serveHttp1(socket.pause(), CALLER, handler, { clock })),
  );
  const dial: Dial = (done) => {
    const options = { host: '127.0.0.1', port, pskCallback: () => ({ psk, identity: 'web' }), checkServerIdentity: () => undefined };
    const socket: Socket = connectTls(options, () => done(socket.pause())).on('error', () => undefined);
  };
  return createHttp1Pool(dial, { clock }).handle;
}

async function responseTo(outgoing: ClientRequest): Promise<IncomingMessage> {
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
  return response;
}

const echo: RequestListener = (incoming, response) => void buffer(incoming).then((body) => response.end(body));

describe('the codec between a client and a server of node:http', () => {
  it('carries responses with and without a body over one connection', async () => {
    const { open, accepted, dialed } = await startProxies(({ url = '' }, response) => {
      response.writeHead(Number(url.slice(1)), url === '/204' ? {} : { 'content-length': 2 }).end('ok');
    });
    const seen = [];
    for (const options of [{ method: 'HEAD', path: '/200' }, { path: '/204' }, { path: '/304' }, { method: 'POST', path: '/201' }]) {
      const response = await responseTo(open(options).end());
      seen.push(`${response.statusCode} ${response.headers['content-length'] ?? '-'} ${await text(response)}`);
    }
    expect(seen).toEqual(['200 2 ', '204 - ', '304 2 ', '201 2 ok']);
    expect([accepted.length, dialed.length]).toEqual([1, 1]);
  });

  it('keeps the bodies of concurrent requests apart', async () => {
    const { open } = await startProxies(echo);
    const outcomes = Array.from({ length: 80 }, async (_, position) => {
      const body = randomBytes(position ** 3);
      const headers = position % 2 === 0 ? {} : { 'transfer-encoding': 'chunked' };
      return body.equals(await buffer(await responseTo(open({ method: 'POST', headers }).end(body))));
    });
    expect(await Promise.all(outcomes)).not.toContain(false);
  });

  it('answers 100-continue, and carries trailers both ways', async () => {
    const { open } = await startProxies((incoming, response) => {
      incoming.on('end', () => response.addTrailers({ seen: incoming.trailers.sum })).pipe(response);
    });
    const outgoing = open({ method: 'PUT', headers: { expect: '100-continue' } });
    await once(outgoing, 'continue');
    outgoing.addTrailers({ sum: '7' });
    const response = await responseTo(outgoing.end('body'));
    expect([await text(response), response.trailers.seen]).toEqual(['body', '7']);
  });

  it('delays neither the head nor an event of a stream, and passes on its break', async () => {
    const { open, application } = await startProxies();
    const outgoing = open().end();
    const [, events] = (await once(application, 'request')) as [IncomingMessage, ServerResponse];
    events.flushHeaders();
    const response = await responseTo(outgoing);
    events.write('data: 1\n\n');
    expect(String(await once(response, 'data'))).toBe('data: 1\n\n');
    events.destroy();
    await expect(text(response)).rejects.toThrow('aborted');
  });

  it('stops reading in both directions while the client does not read its echo', async () => {
    const { open, accepted, dialed } = await startProxies((incoming, response) => incoming.pipe(response));
    const block = randomBytes(1_000_003);
    const outgoing = open({ method: 'POST' });
    outgoing.write(block);
    const response = await responseTo(outgoing);
    const sent = [block];
    await when(() => {
      if (!outgoing.writableNeedDrain) {
        outgoing.write(block);
        sent.push(block);
      }
      return accepted[0]?.isPaused() && dialed[0]?.isPaused();
    });
    outgoing.end();
    expect(Buffer.concat(sent).equals(await buffer(response))).toBe(true);
  });

  it('tunnels a WebSocket', async () => {
    const { open, application } = await startProxies();
    application.on('upgrade', (_, socket) => {
      socket.write(SWITCHED);
      socket.pipe(socket);
    });
    const outgoing = open({ headers: { connection: 'keep-alive, Upgrade', upgrade: 'WebSocket' } }).end();
    const [, socket] = (await once(outgoing, 'upgrade')) as [IncomingMessage, Socket];
    const frames = randomBytes(1 << 20);
    expect(frames.equals(await buffer(socket.end(frames)))).toBe(true);
  });
});
