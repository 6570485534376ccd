import { describe, expect, it, vi } from 'vitest';
import { replyLocally } from '../http/local-reply.ts';
import { Recorder } from '../http/testing/peers.ts';
import { answerOk, GET, OK, serveRawClient, SWITCHED, UPGRADE, when } from './testing/peers.ts';

const POST = 'POST / HTTP/1.1\r\nhost: api\r\ncontent-length: 4\r\n';

describe('a served HTTP/1 connection', () => {
  it('passes on the headers that do not concern the connection, byte for byte', async () => {
    const { call } = await serveRawClient();
    const hopByHop = 'Connection: X-Hop, TE\r\nX-Hop: 1\r\nKeep-Alive: 5\r\nProxy-Connection: close\r\nTE: gzip, trailers\r\n';
    const { request } = await call(`\r\nGET /a?b HTTP/1.1\r\nHost: [::1]:80\r\n${hopByHop}X-A: \t\xc3\xa0 \r\nx-a:\r\n\r\n`);
    expect(request).toMatchObject({ target: '/a?b', authority: '[::1]:80', hasBody: false });
    expect(request.headers).toEqual(['te', 'trailers', 'x-a', '\xc3\xa0', 'x-a', '']);
  });

  it.each([
    ['GET http://web:80/a?b', 'web:80', '/a?b'],
    ['GET HTTPS://web?b', 'web', '/?b'],
    ['OPTIONS *', 'api', '*'],
  ])('reads the target of %s', async (line, authority, target) => {
    const { call } = await serveRawClient();
    expect((await call(`${line} HTTP/1.1\r\nhost: api\r\n\r\n`)).request).toMatchObject({ authority, target });
  });

  it('answers pipelined requests in order, also after the client has half-closed', async () => {
    const { client, calls } = await serveRawClient({ firstBytes: Buffer.from(`${GET}PO`) });
    client.socket.end(`${POST.slice(2)}\r\nbody${GET}`);
    for (const [position, status] of [200, 201, 202].entries()) {
      const { response } = await when(() => calls[position]);
      expect(calls).toHaveLength(position + 1);
      response.head(status, [], false);
    }
    expect((await client.readAll()).match(/20\d/g)).toEqual(['200', '201', '202']);
    expect(calls[1]?.sink).toMatchObject({ body: 'body', isComplete: true });
  });

  it('keeps an HTTP/1.0 client that asks for it, until a body has no length', async () => {
    const { call, client } = await serveRawClient();
    answerOk((await call('GET / HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n')).response);
    const { response } = await call('GET / HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n');
    response.head(200, [], true);
    response.write(Buffer.from('rest'));
    response.end();
    expect(await client.readAll()).toContain('connection: keep-alive\r\n\r\nokHTTP/1.1 200 OK\r\nconnection: close\r\n\r\nrest');
  });

  it('resets the connection when a body that ends with it is aborted', async () => {
    const { call, client } = await serveRawClient();
    const { response } = await call('GET / HTTP/1.0\r\n\r\n');
    response.head(200, [], true);
    await client.readUntil('\r\n\r\n');
    response.abort({ kind: 'reset', reason: 'broken' });
    expect(await when(() => client.ending)).toBe('reset');
  });

  it('sends no body for HEAD, even when a layer changes the method', async () => {
    const { call, client } = await serveRawClient();
    const { request, response } = await call('HEAD / HTTP/1.0\r\n\r\n');
    request.method = 'GET';
    answerOk(response);
    expect(await client.readAll()).toBe('HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: close\r\n\r\n');
  });

  it('needs one write and no timer for a small response', async () => {
    const { call, client, socket, clock } = await serveRawClient();
    const [write, setTimer] = [vi.spyOn(socket, 'write'), vi.spyOn(clock, 'setTimer')];
    answerOk((await call(GET)).response);
    await clock.advance(10);
    const { response } = await call(GET);
    response.head(200, [], true);
    for (const part of ['a', '', 'b']) response.write(Buffer.from(part));
    response.end(['sum', '2']);
    await client.readUntil('1\r\na\r\n1\r\nb\r\n0\r\nsum: 2\r\n\r\n');
    expect([write.mock.calls.length, setTimer.mock.calls.length]).toEqual([2, 0]);
  });

  it('holds a response until the end of the turn, and sends it before it closes', async () => {
    const { call, client, socket, connection } = await serveRawClient();
    const { response } = await call(GET);
    answerOk(response);
    await new Promise((resolve) => process.nextTick(resolve));
    expect(socket.bytesWritten).toBe(0);
    connection.close('revoked');
    expect(await client.readAll()).toBe(OK);
  });

  it('ignores calls on the sink of an earlier request', async () => {
    const { call, client } = await serveRawClient();
    const first = await call(GET);
    answerOk(first.response);
    const second = await call(GET);
    first.response.write(Buffer.from('late'));
    first.response.abort({ kind: 'timeout', reason: 'late' });
    answerOk(second.response);
    expect(await client.readUntil(OK + OK)).toBe(OK + OK);
  });

  it('asks for no body that the handler has refused, and aborts its sink', async () => {
    const sink = new Recorder();
    const { client } = await serveRawClient({
      handler: (request, response) => {
        replyLocally(request, response, { status: 403, reason: 'denied' });
        return sink;
      },
    });
    client.send(`${POST}expect: 100-continue\r\n\r\n`);
    expect(await client.readAll()).toMatch(/^HTTP\/1.1 403 .*connection: close\r\n\r\ndenied\n$/s);
    expect(sink.failure?.kind).toBe('cancelled');
  });

  it('aborts a request whose client leaves during the body', async () => {
    const { call, client } = await serveRawClient();
    const { sink } = await call(`${POST}\r\nbo`);
    client.socket.end();
    expect(await sink.settled()).toMatchObject({ isComplete: false, failure: { kind: 'cancelled' } });
  });

  it('holds early bytes of an upgrade until the 101, then carries both halves to their ends', async () => {
    const { call, client, socket } = await serveRawClient();
    const { response, sink } = await call(`${UPGRADE}early `);
    expect(sink.body).toBe('');
    response.head(101, [], true);
    response.write(Buffer.from('bye'));
    response.end();
    expect(await client.readAll()).toBe(`${SWITCHED}bye`);
    client.socket.end('late');
    expect(await sink.settled()).toMatchObject({ body: 'early late', failure: undefined });
    await when(() => socket.destroyed);
  });

  it('stops reading until the handler resumes', async () => {
    const { call, client, socket } = await serveRawClient();
    const { response, sink } = await call(`${POST}\r\n`);
    sink.isFull = true;
    client.send('bo');
    await when(() => socket.isPaused());
    client.send('dy');
    response.resume();
    expect((await sink.settled()).body).toBe('body');
  });

  it('serves no further request until the client has read', async () => {
    const { call, calls, client, clock } = await serveRawClient();
    const { response } = await call(GET + GET);
    client.socket.pause();
    response.head(200, [], true);
    expect(response.write(Buffer.alloc(32 << 20))).toBe(false);
    response.end();
    await clock.advance(1000);
    expect(calls).toHaveLength(1);
    client.socket.resume();
    await when(() => calls[1]);
  });

  it('drains by announcing the close in its next response', async () => {
    const { call, client, connection } = await serveRawClient();
    connection.drain();
    answerOk((await call(GET)).response);
    expect(await client.readAll()).toContain('connection: close\r\n\r\nok');
  });

  it('aborts its request when it is closed', async () => {
    const { call, connection, clock } = await serveRawClient();
    const { sink } = await call(GET);
    connection.close('denied');
    expect([sink.failure, clock.pendingTimers]).toEqual([{ kind: 'cancelled', reason: 'denied' }, 0]);
  });
});

describe('the time limits of a served HTTP/1 connection', () => {
  it('count idle time from the last response, and close a client that stays', async () => {
    const { call, clock, socket } = await serveRawClient({ idleTimeoutMs: 1000 });
    const { response } = await call(GET);
    await clock.advance(86_400_000);
    answerOk(response);
    await clock.advance(999);
    expect(socket.writable).toBe(true);
    await clock.advance(1);
    await when(() => socket.writableFinished);
    await clock.advance(5000);
    expect(socket.destroyed).toBe(true);
  });

  it('end an idle connection a second after it began to drain', async () => {
    const { client, clock, connection } = await serveRawClient();
    connection.drain();
    await clock.advance(1000);
    expect(await client.readAll()).toBe('');
  });

  it('count the time of a head from its first byte', async () => {
    const { client, clock, socket } = await serveRawClient();
    for (const byte of 'GET') {
      client.send(byte);
      await when(() => socket.bytesRead === client.socket.bytesWritten);
      await clock.advance(10_000);
    }
    expect(await client.readAll()).toMatch(/^HTTP\/1.1 408 /);
  });

  it('end a body that has stalled', async () => {
    const { call, client, clock } = await serveRawClient();
    const { sink } = await call(`${POST}\r\nbo`);
    await clock.advance(300_000);
    expect(await client.readAll()).toMatch(/^HTTP\/1.1 408 /);
    expect(sink.failure?.kind).toBe('timeout');
  });

  it.each([
    [0, 60_000],
    [5000, 1000],
  ])('give a client that sends FIN after %i ms another %i ms', async (finAfterMs, limitMs) => {
    const { call, client, clock, socket } = await serveRawClient();
    const { sink } = await call(GET);
    await clock.advance(finAfterMs);
    client.socket.end();
    await when(() => socket.readableEnded);
    await clock.advance(limitMs - 1);
    expect(sink.failure).toBeUndefined();
    await clock.advance(1);
    expect(sink.failure?.kind).toBe('cancelled');
  });
});

it('refuses a request with more than 256 connection options', async () => {
  const { client, calls } = await serveRawClient();
  client.send(`GET / HTTP/1.1\r\nhost: api\r\nconnection: ${'a,'.repeat(256)}a\r\n\r\n`);
  expect(await client.readAll()).toMatch(/^HTTP\/1.1 431 .*more than 256 connection options/s);
  expect(calls).toEqual([]);
});
