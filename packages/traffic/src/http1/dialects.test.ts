import { describe, expect, it } from 'vitest';
import { type HeaderList, MAX_HEADER_BYTES } from '../http/headers.ts';
import { Decoder } from './decoder.ts';
import { RESPONSES } from './dialects.ts';
import { parseResponseHead } from './parse-head.ts';
import { OK, poolToRawServer, serveRawClient } from './testing/peers.ts';

const LENGTH = 'content-length: 2';
const CHUNKS = '2\r\nok\r\n0\r\n\r\n';
const withStatusLine = (line: string): string => `${line}\r\n${LENGTH}\r\n\r\nok`;
const withFields = (lines: string, body = 'ok'): string => `HTTP/1.1 200 OK\r\n${lines}\r\n\r\n${body}`;
const withChunks = (body: string): string => withFields('transfer-encoding: chunked', body);
const withChunkLine = (line: string): string => withChunks(`${line}ok\r\n0\r\n\r\n`);
const withTrailers = (lines: string): string => withChunks(`2\r\nok\r\n0\r\n${lines}\r\n\r\n`);
const afterInterim = (head: string): string => `HTTP/1.1 ${head}\r\n\r\n${OK}`;

// These lists record which responses Envoy 1.40 passes and refuses.
const PASSED = [
  ...['HTTP/1.1 200', 'HTTP/1.1 200 ', 'HTTP/1.1  200  OK', 'HTTP/1.1\t200\tOK', 'HTTP/1.1 0200 OK', 'HTTP/1.1 +200 OK'].map(
    withStatusLine,
  ),
  ...['HTTP/0.9 200 OK', 'HTTP/1.0 200 OK', 'HTTP/1.2 200 OK', 'HTTP/2.0 200 OK', 'HTTP/1.1 200 O\rK', 'HTTP/1.1 200 OK\r'].map(
    withStatusLine,
  ),
  ...['\n\n', '\n\r\n', '\r\n\n'].map((end) => `HTTP/1.1 200 OK\n${LENGTH}${end}ok`),
  ...['host: a\r\nhost: b', 'connection: content-length', `a: ${'b'.repeat(70_000)}`].map((lines) => withFields(`${lines}\r\n${LENGTH}`)),
  ...['02', '2 ', '\r\n 2', '0000000000000000000002'].map((value) => withFields(`content-length: ${value}`)),
  ...['Chunked', '\r\n chunked'].map((value) => withFields(`transfer-encoding: ${value}`, CHUNKS)),
  `HTTP/1.0 200 OK\r\ntransfer-encoding: chunked\r\n\r\n${CHUNKS}`,
  ...[' ', '\t', ' ; a = b', ';', ';;', ';a=', ';a b', ';a="b', ';a="b c" ', ';\0', ' a', ' 2'].map((rest) =>
    withChunkLine(`2${rest}\r\n`),
  ),
  withChunkLine('00000000000000000002\r\n'),
  ...['\n0\r\n\r\n', ' \r\n0\r\n\r\n', '\r\n0 \r\n\r\n', '\r\n000\r\n\r\n', '\r\n0\r\n\n'].map((rest) => withChunks(`2\r\nok${rest}`)),
  ...['100 Continue', '102 Processing', '103 Early Hints\r\nlink: a', '199 X', '100 Continue\r\ncontent-length: 0'].map(afterInterim),
];
const REFUSED = [
  ...[' HTTP/1.1 200 OK', 'HTTP/1.1 200OK', 'http/1.1 200 OK', 'HTTP/2 200 OK', 'HTTP/1.10 200 OK', 'ICY 200 OK'].map(withStatusLine),
  ...['HTTP/1.1 99 OK', 'HTTP/1.1 099 OK', 'HTTP/1.1 200 O\0K'].map(withStatusLine),
  ...[' a: b', 'a : b', 'a\t: b', 'a b: c', 'a', ': b', 'a: b\0c', 'a: b\x7f', '\xe4: b', 'a/b: c'].map((line) =>
    withFields(`${line}\r\n${LENGTH}`),
  ),
  ...[`2\r\n${LENGTH}`, '2, 2', '+2', '', '2a', '-2'].map((value) => withFields(`content-length: ${value}`)),
  ...['identity', 'gzip, chunked', 'chunked, chunked', 'chunked,', `chunked\r\n${LENGTH}`].map((value) =>
    withFields(`transfer-encoding: ${value}`, CHUNKS),
  ),
  ...[' 2\r\n', '2;a\rb\r\n', '2\n', '2;a\n', '2\r\r\n', '0x2\r\n', '+2\r\n', '\r\n2\r\n'].map(withChunkLine),
  ...['2\r\nok0\r\n\r\n', '2\r\nok\r\n\r\n0\r\n\r\n'].map(withChunks),
  ...['a : b', 'a', 'a: \x01'].map(withTrailers),
  ...[`100 Continue\r\n${LENGTH}`, '103 X\r\ntransfer-encoding: chunked'].map(afterInterim),
];

describe.each([
  ['in one read', Number.POSITIVE_INFINITY],
  ['byte by byte', 1],
])('a response that arrives %s', (_, readBytes) => {
  it('passes if Envoy passes it', () => {
    for (const text of PASSED)
      expect(decode(text, readBytes), JSON.stringify(text)).toMatchObject({ status: 200, body: 'ok', end: 'complete' });
  });

  it('is refused if Envoy refuses it', () => {
    for (const text of REFUSED) expect(decode(text, readBytes).end, JSON.stringify(text)).toBe('invalid');
  });

  it('is refused, unlike in Envoy, with a status of four digits or with a chunk that would lose bytes', () => {
    for (const text of [withStatusLine('HTTP/1.1 2000 OK'), withChunks('2\r\nokay\r\n0\r\n\r\n')])
      expect(decode(text, readBytes).end).toBe('invalid');
  });

  it('passes, unlike in Envoy, after empty lines', () => {
    for (const lines of ['\r\n', '\n\n']) expect(decode(lines + OK, readBytes).body).toBe('ok');
  });

  it.each([
    ['a: b\r\n c', 'b c'],
    ['a: b\n\tc', 'b\tc'],
    ['a: b  \r\n   c \r\n d', 'b     c  d'],
    ['a:\r\n c', 'c'],
    ['a: b\r\n ', 'b'],
    ['a: b\rc', 'bc'],
  ])('has the value that Envoy reads in %j', (lines, value) => {
    expect(decode(withFields(`${lines}\r\n${LENGTH}`), readBytes).headers).toEqual(['a', value, 'content-length', '2']);
    expect(decode(withTrailers(lines), readBytes).trailers).toEqual(['a', value]);
  });

  it('loses the trailers that would frame or address it', () => {
    const text = withTrailers('Content-Length: x\r\na: b\r\ntransfer-encoding: gzip\r\nhost: a');
    expect(decode(text, readBytes)).toMatchObject({ trailers: ['a', 'b'], end: 'complete' });
  });

  it('ends its head at bare line feeds, although its body has an empty line', () => {
    expect(decode('HTTP/1.1 200 OK\ncontent-length: 8\n\na: b\r\n\r\n', readBytes).body).toBe('a: b\r\n\r\n');
  });

  it('may have an extension on each of many chunks', () => {
    const text = withChunks(`${`1;signature=${'a'.repeat(64)}\r\nb\r\n`.repeat(300)}0\r\n\r\n`);
    expect(decode(text, readBytes)).toMatchObject({ body: 'b'.repeat(300), end: 'complete' });
  });
});

describe('a proxy', () => {
  it('passes on an irregular response in the regular form', async () => {
    const { pool, peer } = await poolToRawServer();
    const { client } = await serveRawClient({ handler: pool.handle });
    client.send('GET / HTTP/1.1\r\nhost: api\r\n\r\n');
    (await peer(0)).send('HTTP/1.0  200\na: b\n c\ntransfer-encoding: chunked\n\n2 ; x\r\nok\n0 \r\nd: e\n\n');
    expect(await client.readUntil('d: e')).toBe(
      'HTTP/1.1 200 OK\r\na: b c\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nd: e\r\n\r\n',
    );
  });
});

interface Decoded {
  status?: number;
  headers?: HeaderList;
  body: string;
  trailers?: HeaderList | undefined;
  end?: 'complete' | 'invalid';
}

function decode(text: string, readBytes: number): Decoded {
  const decoded: Decoded = { body: '' };
  const decoder: Decoder = new Decoder(
    {
      onHead(head) {
        const { status, headers, framing } = parseResponseHead(head, 'GET', false);
        Object.assign(decoded, { status, headers });
        if (status < 200) decoder.expectHead();
        else decoder.expectBody(framing);
      },
      onBody: (chunk) => (decoded.body += chunk.toString('latin1')),
      onBodyEnd: (trailers) => Object.assign(decoded, { trailers, end: 'complete' }),
      onInvalid: () => (decoded.end = 'invalid'),
    },
    RESPONSES,
    () => MAX_HEADER_BYTES,
  );
  decoder.expectHead();
  const bytes = Buffer.from(text, 'latin1');
  for (let at = 0; at < bytes.length; at += readBytes) decoder.push(bytes.subarray(at, at + readBytes));
  return decoded;
}
