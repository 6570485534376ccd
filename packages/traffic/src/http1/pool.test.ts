import { describe, expect, it } from 'vitest';
import type { Dial } from '../http/exchange.ts';
import { failureReply } from '../http/local-reply.ts';
import { dialTo, GET, OK, poolToRawServer, SWITCHED, UPGRADE, when } from './testing/peers.ts';

const GIVEN_UP = { kind: 'cancelled', reason: 'given up' } as const;

async function afterOneResponse(text: string) {
  const setup = await poolToRawServer();
  const first = setup.send();
  const server = await setup.peer(0);
  server.send(text);
  await first.response.settled();
  return { ...setup, first, server };
}

describe('an HTTP/1 pool', () => {
  it('reuses a connection, on which the earlier request has no effect', async () => {
    const { send, first, server } = await afterOneResponse(OK);
    const { response } = send();
    first.body.abort(GIVEN_UP);
    await server.readUntil(GET + GET);
    server.send(`HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103\r\nlink: a\r\n\r\n${OK}`);
    expect(await response.settled()).toMatchObject({ status: 200, headers: ['content-length', '2'], body: 'ok' });
  });

  it('drops the connections that have been idle longer than one that was not answered', async () => {
    const { send, peer, clock } = await poolToRawServer();
    const responses = [send(), send(), send()].map(({ response }) => response.settled());
    for (const server of await Promise.all([0, 1, 2].map(peer))) server.send(OK);
    await Promise.all(responses);
    send().body.abort(GIVEN_UP);
    // That quick cancellation has left the other connections alone, so this request gets one of them.
    const unanswered = send();
    await clock.advance(1000);
    unanswered.body.abort(GIVEN_UP);
    send({ target: '/new' });
    expect((await peer(3)).text).toContain('/new');
  });

  it('lets requests wait for a busy connection while a slow dial is in progress, and then dials for all', async () => {
    const dials: Parameters<Dial>[0][] = [];
    const { send, peer, clock, port } = await poolToRawServer({ dial: (done) => dials.push(done) });
    send();
    await clock.advance(8);
    dialTo(port)(dials.pop() ?? expect.unreachable());
    await peer(0);
    for (let request = 0; request < 5; request++) send();
    expect(dials).toHaveLength(1);
    await clock.advance(8);
    expect(dials).toHaveLength(5);
  });

  it('copies a body until it has a connection, and makes its writer wait', async () => {
    const { send, peer } = await poolToRawServer();
    const { body, response } = send({ method: 'PUT', hasBody: true });
    const chunk = Buffer.alloc(0x5000, 'a');
    expect(body.write(chunk)).toBe(false);
    chunk.fill('b');
    await when(() => response.resumes);
    body.end(['sum', '1']);
    expect(await (await peer(0)).readUntil('sum')).toContain(`5000\r\n${'a'.repeat(0x5000)}\r\n0\r\nsum: 1\r\n\r\n`);
  });

  it.each([
    ['HTTP/1.0 200 OK\r\n\r\npart', undefined],
    ['HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\npart', 'reset'],
    ['HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n4\r\npart\r\n', 'reset'],
  ])('tells whether the close after %j completes the response', async (text, kind) => {
    const { send, peer } = await poolToRawServer();
    const { response } = send();
    (await peer(0)).socket.end(text);
    await response.settled();
    expect([response.body, response.failure?.kind]).toEqual(['part', kind]);
  });

  it.each([
    ['garbage\r\n\r\n', 502],
    ['HTTP/1.1 200 OK\r\ncontent-length: x\r\n\r\n', 502],
    ['HTTP/1.1 200 OK\r\ncontent-le', 502],
    ['', 503],
  ])('reports the response %j so that the client gets %i, as from Envoy', async (text, status) => {
    const { send, peer } = await poolToRawServer();
    const { response } = send();
    (await peer(0)).socket.end(text);
    const { failure } = await response.settled();
    expect(failure && failureReply(failure).status).toBe(status);
  });

  it.each([
    ['', 'stale'],
    ['HTTP', 'reset'],
  ])('reports a reused connection that closes after %j as %s', async (text, kind) => {
    const { send, server } = await afterOneResponse(OK);
    const { response } = send();
    server.socket.end(text);
    expect((await response.settled()).failure?.kind).toBe(kind);
  });

  it.each([
    ['keep-alive: timeout=5, max=9\r\n', 4000],
    ['keep-alive: timeout=1\r\n', 500],
    ['', 60_000],
  ])('closes an idle connection with %j after %i ms', async (header, idleMs) => {
    const { clock, server } = await afterOneResponse(`HTTP/1.1 204\r\n${header}\r\n`);
    await clock.advance(idleMs - 1);
    expect(clock.pendingTimers).toBe(1);
    await clock.advance(1);
    expect(await server.readAll()).toBe(GET);
  });

  it.each([
    'HTTP/1.1 204\r\nconnection: close\r\n\r\n',
    'HTTP/1.0 204\r\n\r\n',
    'HTTP/1.0 200\r\nconnection: keep-alive\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n',
    'HTTP/1.1 204\r\ncontent-length: 40\r\n\r\n',
    `HTTP/1.1 304\r\ncontent-length: 40\r\n\r\n${OK}`,
    OK + OK,
  ])('does not reuse a connection after %j', async (text) => {
    const { send, first, server } = await afterOneResponse(text);
    send();
    expect([first.response.isComplete, await server.readAll()]).toEqual([true, GET]);
  });

  it('closes an idle connection on which bytes arrive', async () => {
    const { server } = await afterOneResponse(OK);
    server.send(OK);
    expect(await server.readAll()).toBe(GET);
  });

  it('queues requests in order up to its limit, without those that were aborted', async () => {
    const { send, peer, peers } = await poolToRawServer({ maxConnections: 1, maxPendingRequests: 2 });
    const sent = ['/a', '/b', '/c', '/d'].map((target) => send({ target }));
    expect(sent.map(({ response }) => response.failure?.kind)).toEqual([undefined, undefined, undefined, 'overflow']);
    sent[1]?.body.abort(GIVEN_UP);
    const server = await peer(0);
    server.send(OK);
    expect((await server.readUntil('/c')).match(/GET \S+/g)).toEqual(['GET /a', 'GET /c']);
    expect(peers).toHaveLength(1);
  });

  it('fails its whole queue when it cannot connect', async () => {
    const dials: Parameters<Dial>[0][] = [];
    const { send } = await poolToRawServer({ maxConnections: 1, dial: (done) => dials.push(done) });
    const sent = [send(), send()];
    dials[0]?.({ kind: 'connect', reason: 'refused' });
    expect([dials.length, ...sent.map(({ response }) => response.failure?.kind)]).toEqual([1, 'connect', 'connect']);
  });

  it.each(['connecting', 'busy'])('retires a connection that is %s after its request', async (state) => {
    const { send, peer, pool } = await poolToRawServer({ maxConnections: 1 });
    const { response } = send();
    if (state === 'busy') await peer(0);
    pool.retire();
    send({ target: '/later' });
    const server = await peer(0);
    server.send(OK);
    expect([await server.readAll(), response.body]).toEqual([GET, 'ok']);
    expect((await peer(1)).text).toContain('/later');
  });

  it('aborts running, waiting and later requests when it is closed', async () => {
    const { send, peer, pool } = await poolToRawServer({ maxConnections: 1 });
    const sent = [send(), send()];
    await peer(0);
    pool.close('stopping');
    expect([...sent, send()].map(({ response }) => response.failure?.reason)).toEqual(['stopping', 'stopping', 'stopping']);
  });

  it('carries both halves of a tunnel to their ends', async () => {
    const { send, peer, clock } = await poolToRawServer();
    const { body, response } = send({ upgrade: 'websocket', hasBody: true });
    const server = await peer(0);
    server.socket.end(`${SWITCHED}hello`);
    expect(await response.settled()).toMatchObject({ status: 101, body: 'hello', isComplete: true });
    body.write(Buffer.from('bye'));
    body.end();
    expect(await server.readAll()).toBe(`${UPGRADE}bye`);
    await when(() => clock.pendingTimers === 0);
  });
});

it('sends no byte of an upgrade before the server has switched protocols', async () => {
  const { send, peer } = await poolToRawServer();
  const { body, response } = send({ upgrade: 'websocket', hasBody: true });
  const server = await peer(0);
  body.write(Buffer.from('too early'));
  expect(response.failure).toEqual({ kind: 'cancelled', reason: 'invalid request: data before the switch of protocols' });
  expect(await server.readAll()).not.toContain('too early');
});
