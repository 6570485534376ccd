import { describe, expect, it } from 'vitest';
import type { HttpRequest } from '../http/exchange.ts';
import { answerOk, GET, OK, poolToRawServer, SWITCHED, serveRawClient, UPGRADE } from './testing/peers.ts';

const post = (lines: string, body = '0\r\n\r\n'): string => `POST / HTTP/1.1\r\nhost: api\r\n${lines}\r\n\r\n${body}`;
const chunked = (body: string): string => post('transfer-encoding: chunked', body);

/** Sends a second request behind the first. Neither may be complete for the handler, and the only answer closes the connection. */
async function expectRefusal(text: string, status: number): Promise<void> {
  const { client, calls } = await serveRawClient();
  client.send(text + GET);
  expect((await client.readAll()).match(/^HTTP\/1.1 \d+/gm)).toEqual([`HTTP/1.1 ${status}`]);
  expect(calls.filter(({ sink }) => sink.isComplete || sink.failure === undefined)).toEqual([]);
}

describe('the HTTP/1 server', () => {
  it.each([
    'chunkedchunked',
    'identity',
    'gzip, chunked',
    'chunked, chunked',
    '"chunked"',
    'chunked\xa0',
    '',
    'chunked\r\ntransfer-encoding: chunked',
  ])('CVE-2022-32213: refuses the transfer-encoding %j', (value) => expectRefusal(post(`transfer-encoding: ${value}`), 501));

  it.each(['a: b\rtransfer-encoding: chunked', 'a: b\ncontent-length: 5', 'a: b\r', 'a: b\r\n\rX', 'a: b\0c'])(
    'CVE-2023-30589, CVE-2025-23167, CVE-2019-9900: refuses the control byte in %j',
    (lines) => expectRefusal(post(lines), 400),
  );

  it.each([' content-length: 5', 'content-length : 5', 'content-length:\r\n\t5', ': 5', 'content-length'])(
    'CVE-2024-27982: refuses the header line %j',
    (lines) => expectRefusal(post(lines), 400),
  );

  it.each([
    '+5',
    '-5',
    '0x5',
    '5, 5',
    '5e0',
    '',
    '9'.repeat(20),
    '5\r\nContent-Length: 5',
    '5\r\ntransfer-encoding: chunked',
    '5\r\nconnection: content-length',
  ])('refuses the content-length %j', (value) => expectRefusal(post(`content-length: ${value}`), 400));

  it.each([
    '1\na\r\n',
    '1\r\na\n',
    '1\r\nab\r\n',
    '0x1\r\na\r\n',
    ' 1\r\na\r\n',
    '1 \r\na\r\n',
    '1\r\na \r\n',
    '1;a\rb\r\na\r\n',
    '1;a="\r\na\r\n',
    '10000000000000001\r\na\r\n',
    '0\r\ncontent-length: 5\r\n\r\n',
  ])('refuses the chunk %j', (chunk) => expectRefusal(chunked(`${chunk}0\r\n\r\n`), 400));

  it('CVE-2024-22019: limits chunk extensions, one by one and in total', async () => {
    await expectRefusal(chunked(`1;${'a'.repeat(70_000)}`), 413);
    await expectRefusal(chunked(`1;${'a'.repeat(1000)}\r\nb\r\n`.repeat(17)), 413);
  });

  it('limits the size and number of headers and trailers', async () => {
    await expectRefusal(post(`a: ${'b'.repeat(65_536)}`), 431);
    await expectRefusal(post(`${'a: b\r\n'.repeat(255)}a: b`), 431);
    await expectRefusal(chunked(`0\r\na: ${'b'.repeat(65_536)}`), 431);
    await expectRefusal('\r\n'.repeat(33_000), 431);
  });

  it.each([
    ['GET / HTTP/1.1', 400],
    ['GET / HTTP/1.1\r\nhost: a\r\nhost: b', 400],
    ['GET / HTTP/1.1\r\nhost: a/b', 400],
    ['GET http://a@b/ HTTP/1.0', 400],
    ['GET /a#b HTTP/1.0', 400],
    ['GET /a\tb HTTP/1.0', 400],
    ['GET  / HTTP/1.0', 400],
    ['GET * HTTP/1.0', 400],
    ['head / HTTP/1.0', 400],
    ['POST / HTTP/1.0\r\ntransfer-encoding: chunked', 400],
    ['PUT / HTTP/1.1\r\nhost: a\r\nexpect: y 100-continue', 417],
    ['PRI * HTTP/2.0', 505],
  ])('answers %j with %i', (head, status) => expectRefusal(`${head}\r\n\r\n`, status));

  it('CVE-2025-64763: serves nothing that follows a CONNECT', () => expectRefusal('CONNECT api:80 HTTP/1.1\r\nhost: api\r\n\r\n', 501));

  it.each([UPGRADE, post('content-length: 100', '')])(
    'serves nothing that follows %j when it is answered with 200 at once',
    async (text) => {
      const { call, calls, client } = await serveRawClient();
      answerOk((await call(text + GET)).response);
      expect(await client.readAll()).toMatch(/connection: close\r\n\r\nok$/);
      expect(calls).toHaveLength(1);
    },
  );

  it('never switches to h2c', async () => {
    const { call, client } = await serveRawClient();
    const { request, response } = await call(UPGRADE.replace('websocket', 'h2c\r\nhttp2-settings: AA'));
    expect(request).toMatchObject({ upgrade: '', hasBody: false, headers: [] });
    response.head(101, [], true);
    expect(await client.readAll()).toMatch(/^HTTP\/1.1 502 /);
  });

  it('does not let a layer split a response', async () => {
    const { call, client } = await serveRawClient();
    (await call(GET)).response.head(200, ['a', 'b\r\nset-cookie: c'], false);
    expect(await client.readAll()).toMatch(/^HTTP\/1.1 502 .*invalid value of the header a\n$/s);
  });

  it.each(['o', `ok${OK}`])('closes when the body %j contradicts the content-length of a response', async (body) => {
    const { call, client } = await serveRawClient();
    const { response, sink } = await call(GET);
    response.head(200, ['content-length', '2'], true);
    response.write(Buffer.from(body));
    response.end();
    expect(await client.readAll()).not.toContain('ok');
    expect(sink.failure?.reason).toContain('than content-length');
  });
});

describe('the HTTP/1 pool', () => {
  it.each<Partial<HttpRequest>>([
    { method: 'GET / HTTP/1.1\r\na:' },
    { method: 'CONNECT' },
    { target: '/ HTTP/1.1\r\n' },
    { target: 'http://other/' },
    { authority: 'api\n' },
    { headers: ['a\r\nb', 'c'] },
    { headers: ['a', 'b\n'] },
    { headers: ['a', 'b\0'] },
    { headers: ['a', 'b\u010d\u010ac: d'] },
    { headers: ['Transfer-Encoding', 'chunked'] },
    { headers: ['content-length', '5'] },
    { upgrade: 'h2c', hasBody: true },
  ])('CVE-2022-31150, CVE-2026-1527: refuses to send %j', async (request) => {
    const { send } = await poolToRawServer();
    expect(send(request).response.failure?.reason).toMatch(/^invalid request: /);
  });

  it('frames a request itself, whatever headers a layer has added', async () => {
    const { send, peer } = await poolToRawServer();
    send({ headers: ['transfer-encoding', 'chunked', 'host', 'other', 'upgrade', 'h2c'] });
    expect((await peer(0)).text).toBe(GET);
  });

  it.each(['a', `ab${GET}`])('CVE-2026-48743: closes when the body %j contradicts the content-length', async (text) => {
    const { send, peer } = await poolToRawServer();
    const { body, response } = send({ method: 'POST', headers: ['content-length', '2'], hasBody: true });
    const server = await peer(0);
    body.write(Buffer.from(text));
    body.end();
    expect(await server.readAll()).not.toContain('GET');
    expect(response.failure?.reason).toContain('than content-length');
  });

  it.each<Partial<HttpRequest>>([{ upgrade: 'websocket' }, { method: 'POST' }])(
    'CVE-2024-23326: sends nothing more after a 200 to the unfinished request %j',
    async (request) => {
      const { send, peer } = await poolToRawServer();
      const { body, response } = send({ ...request, hasBody: true });
      const server = await peer(0);
      server.send(OK);
      expect((await response.settled()).body).toBe('ok');
      body.write(Buffer.from(GET));
      expect(await server.readAll()).not.toContain(GET);
    },
  );

  it.each([
    ['two lengths', 'HTTP/1.1 200 OK\r\ncontent-length: 0\r\nContent-Length: 2\r\n\r\nok'],
    ['a length and chunks', 'HTTP/1.1 200 OK\r\ncontent-length: 5\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n'],
    ['a status of four digits', 'HTTP/1.1 2000 OK\r\n\r\n'],
    ['a switch that was not requested', SWITCHED],
    ['an interim body', `HTTP/1.1 100\r\ncontent-length: 40\r\n\r\n${OK}`],
    ['endless interim heads', 'HTTP/1.1 100\r\n\r\n'.repeat(129)],
  ])('CVE-2026-1525: refuses a response with %s', async (_, text) => {
    const { send, peer } = await poolToRawServer();
    const { response } = send();
    const server = await peer(0);
    server.send(text);
    await server.readAll();
    expect(response).toMatchObject({ status: 0, failure: { kind: 'reset' } });
  });
});
