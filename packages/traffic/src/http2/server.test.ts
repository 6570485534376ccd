import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import type { HttpRequest, ResponseSink } from '../http/exchange.ts';
import { replyLocally } from '../http/local-reply.ts';
import { Recorder } from '../http/testing/peers.ts';
import { connectRaw } from '../http1/testing/peers.ts';
import { CANCEL, INTERNAL_ERROR, NO_ERROR } from './core/frame.ts';
import { CLIENT_PREFACE, CONTINUATION, frame, GET, GOAWAY, HEADERS, RST_STREAM, streamIds, WHOLE_MESSAGE } from './testing/frames.ts';
import { clientFor, closeOf, ignoreError, itemOf, serveForTest } from './testing/peers.ts';

const POST = { ':method': 'POST' };

async function start() {
  const calls: { request: HttpRequest; response: ResponseSink; body: Recorder }[] = [];
  const server = await serveForTest((request, response) => {
    const body = new Recorder();
    calls.push({ request, response, body });
    if (request.target === '/denied') replyLocally(request, response, { status: 403, reason: 'denied' });
    return body;
  });
  return { ...server, calls };
}

describe('an HTTP/2 server', () => {
  it('keeps repeated headers, joins cookies and drops the headers of a connection', async () => {
    const { port, calls } = await start();
    const stream = clientFor(port).request([':path', '/a?b', ':authority', 'api', 'cookie', 'a=1', 'x', '1', 'cookie', 'b=2', 'x', '2']);
    const { request, response } = await itemOf(calls);
    expect(request).toMatchObject({ method: 'GET', target: '/a?b', authority: 'api', hasBody: false });
    expect(request.headers).toEqual(['cookie', 'a=1; b=2', 'x', '1', 'x', '2']);
    const repeated = ['set-cookie', 'a=1', 'set-cookie', 'b=2', 'etag', '1', 'etag', '2'];
    response.head(200, [...repeated, 'connection', 'close', 'te', 'gzip', 'x', ' voil\xc3\xa0 '], false);
    expect((await once(stream, 'response'))[2]).toEqual([':status', '200', ...repeated, 'x', 'voil\xc3\xa0']);
  });

  it('answers an expectation, and carries bodies and trailers in both directions', async () => {
    const { port, calls } = await start();
    const stream = clientFor(port).request({ ...POST, expect: '100-continue' }, { waitForTrailers: true });
    await once(stream, 'continue');
    stream.on('wantTrailers', () => stream.sendTrailers({ sum: '1' })).end('ping');
    const { request, response, body } = await itemOf(calls);
    expect([await body.outcome, body.body, body.trailers, request.headers]).toEqual(['complete', 'ping', ['sum', '1'], []]);
    const chunk = Buffer.from('pong');
    response.head(200, [], true);
    response.write(chunk);
    chunk.fill(0);
    response.end(['sum', '2', 'sum', '3']);
    const [answer, trailers] = await Promise.all([text(stream), once(stream, 'trailers')]);
    expect([answer, trailers[2]]).toEqual(['pong', ['sum', '2', 'sum', '3']]);
  });

  it('aborts a request that is answered before its end, and frees its stream', async () => {
    const { port, calls, clock } = await start();
    const stream = clientFor(port).request({ ...POST, ':path': '/denied' });
    await once(stream.resume(), 'end');
    expect(await calls[0]?.body.outcome).toBe('cancelled');
    await Promise.all([once(stream, 'aborted'), clock.advance(1000)]);
    expect(stream.rstCode).toBe(NO_ERROR);
  });

  it.each([NO_ERROR, CANCEL, 'a lost connection'])('does not take a body that is cut short for complete: %s', async (cause) => {
    const { port, calls, sockets } = await start();
    const stream = clientFor(port).request(POST, { waitForTrailers: true }).on('error', ignoreError);
    stream.write('half');
    await expect.poll(() => calls[0]?.body.body).toBe('half');
    if (typeof cause === 'number') stream.close(cause);
    else sockets[0]?.destroy();
    expect(await calls[0]?.body.outcome).toBe('cancelled');
  });

  it.each<[string, number, string[]]>([
    ['a NUL', 200, ['x', 'a\0b']],
    ['a bad name', 200, ['a b', '1']],
    ['a pseudo-header', 200, [':status', '500']],
    ['too many bytes', 200, ['x', 'a'.repeat(200_000)]],
    ['a bad status', 101, []],
  ])('resets only the stream whose response has %s', async (_name, status, headers) => {
    const { port, calls } = await start();
    const client = clientFor(port);
    const stream = client.request();
    const { response, body } = await itemOf(calls);
    response.head(status, headers, true);
    response.write(Buffer.from('ignored'));
    response.end();
    await closeOf(stream);
    expect([stream.rstCode, await body.outcome]).toEqual([INTERNAL_ERROR, 'reset']);
    expect(await text(client.request({ ':path': '/denied' }))).toBe('denied\n');
  });

  it.each([
    [405, { ':method': 'CONNECT', ':authority': 'api:80' }],
    [400, { ':scheme': 'other', ':path': 'admin' }],
    [400, { ':path': '/admin#x' }],
    [400, { ':path': '/?debug=1#x' }],
  ])('answers %d to %o', async (status, head) => {
    const { port, calls } = await start();
    const [answer] = await once(clientFor(port).request(head).on('error', ignoreError), 'response');
    expect([answer[':status'], calls]).toEqual([status, []]);
  });

  it('passes on any status of three digits, as HTTP/1 does', async () => {
    const { port, calls } = await start();
    const stream = clientFor(port).request();
    (await itemOf(calls)).response.head(999, [], false);
    expect((await once(stream, 'response'))[2]).toEqual([':status', '999']);
  });

  it('drains by GOAWAY and completes the request in progress, however long it takes', async () => {
    const { port, calls, served, sockets, clock } = await start();
    const client = clientFor(port);
    const stream = client.request();
    const { request, response } = await itemOf(calls);
    await new Promise((resolve) => client.ping(resolve));
    const lastStreamIds: number[] = [];
    client.on('goaway', (_code, lastStreamId) => lastStreamIds.push(lastStreamId));
    served[0]?.drain();
    await expect.poll(() => lastStreamIds).toEqual([2 ** 31 - 1, 1]);
    for (let probe = 0; probe < 3; probe++) {
      await Promise.all([once(client, 'remoteSettings'), clock.advance(30_000)]);
      // The acknowledgement of these settings shows that the server has read the acknowledgement of its own.
      await new Promise((resolve) => client.settings({}, resolve));
    }
    replyLocally(request, response, { status: 200, reason: 'late' });
    expect(await text(stream)).toBe('late\n');
    await expect.poll(() => sockets[0]?.destroyed).toBe(true);
  });

  it('serves a request that crosses the first GOAWAY, and names it in the second', async () => {
    const { port, calls, served, clock } = await start();
    const client = connectRaw(port);
    const goaway = (lastStreamId: readonly number[]): string =>
      frame(GOAWAY, 0, 0, [...lastStreamId, 0, 0, 0, NO_ERROR]).toString('latin1');
    client.socket.write(CLIENT_PREFACE);
    (await itemOf(served)).drain();
    await client.readUntil(goaway([0x7f, 0xff, 0xff, 0xff]));
    client.socket.write(frame(HEADERS, WHOLE_MESSAGE, 1, GET));
    await itemOf(calls);
    await clock.advance(5000);
    expect(await client.readUntil(goaway([0, 0, 0, 1]))).toContain(goaway([0, 0, 0, 1]));
  });

  it('aborts its requests when it is closed', async () => {
    const { port, calls, served, clock } = await start();
    const closed = closeOf(clientFor(port).request());
    const { body } = await itemOf(calls);
    served[0]?.close('revoked');
    await closed;
    expect([await body.outcome, clock.pendingTimers]).toEqual(['cancelled', 0]);
  });

  it('closes an idle connection, even if the client does not', async () => {
    const { port, sockets, clock } = await start();
    connect({ port, host: '127.0.0.1', allowHalfOpen: true }).on('error', ignoreError);
    const socket = await itemOf(sockets);
    await clock.advance(3_620_000);
    expect(socket.destroyed).toBe(true);
  });
});

describe('the limits of an HTTP/2 server', () => {
  /** Returns the requests that the frames have brought to the handler when the connection has closed. */
  async function send(frames: readonly Buffer[], how: 'write' | 'end'): Promise<HttpRequest[]> {
    const { port, calls } = await start();
    const socket = connect(port, '127.0.0.1').resume();
    socket[how](Buffer.concat([CLIENT_PREFACE, ...frames]));
    await closeOf(socket);
    return calls.map(({ request }) => request);
  }

  it.each(['write', 'end'])('reset a stream whose client leaves the response unread for five minutes, after its %s', async (last) => {
    const { port, calls, clock } = await start();
    const stream = clientFor(port).request({ ':path': '/' }).on('error', ignoreError);
    const { response, body } = await itemOf(calls);
    const chunk = Buffer.alloc(2 ** 20);
    response.head(200, [], true);
    expect(response.write(chunk)).toBe(false);
    await clock.advance(299_000);
    let read = 0;
    stream.on('data', ({ length }: Buffer) => (read += length) === chunk.length && stream.pause());
    await expect.poll(() => [read, body.resumes]).toEqual([chunk.length, 1]);
    await clock.advance(3_600_000);
    expect(response.write(chunk)).toBe(false);
    if (last === 'end') response.end();
    await clock.advance(300_000);
    await expect.poll(() => stream.rstCode).toBe(INTERNAL_ERROR);
    if (last === 'write') expect(await body.outcome).toBe('timeout');
  });

  it('allow 1,024 streams at a time', async () => {
    expect(
      await send(
        streamIds(1100).map((id) => frame(HEADERS, WHOLE_MESSAGE, id, GET)),
        'end',
      ),
    ).toHaveLength(1024);
  });

  it('stop a client that resets streams rapidly (CVE-2023-44487)', async () => {
    const frames = streamIds(20_000).flatMap((id) => [frame(HEADERS, WHOLE_MESSAGE, id, GET), frame(RST_STREAM, 0, id, [0, 0, 0, CANCEL])]);
    expect((await send(frames, 'end')).length).toBeLessThan(20_000);
  });

  it('close a connection whose headers never end (CVE-2024-27919, CVE-2024-30255)', async () => {
    expect(await send([frame(HEADERS, 0, 1, GET), ...streamIds(100).map(() => frame(CONTINUATION, 0, 1, []))], 'write')).toEqual([]);
  });

  it('count cookies by their decoded size (CVE-2026-47774)', async () => {
    // A cookie of 126 bytes enters the dynamic table, and each further byte repeats it.
    const cookies = [0x60, 126, ...Buffer.alloc(126, 'a'), ...Buffer.alloc(900, 0xbe)];
    const requests = await send(
      [frame(HEADERS, WHOLE_MESSAGE, 1, [...GET, ...cookies]), frame(HEADERS, WHOLE_MESSAGE, 3, [...GET, 0xbe])],
      'end',
    );
    expect(requests.map(({ headers }) => headers)).toEqual([['cookie', 'a'.repeat(126)]]);
  });
});
