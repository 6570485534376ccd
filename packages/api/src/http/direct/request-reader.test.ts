import { createServer } from 'node:http';
import { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RequestReader } from './request-reader.ts';

const read = (text: string, reader = new RequestReader(65_536)) => reader.read(Buffer.from(text, 'latin1'), 0);
const request = (fields: string, line = 'PUT /v1/kv/a HTTP/1.1'): string => `${line}\r\nHost: h\r\n${fields}\r\n`;

/** Returns what `node:http` makes of the bytes, or rejects with its error. */
function readByNode(text: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const socket = new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() });
    const server = createServer((message) => {
      const { method, url, headers } = message;
      void buffer(message).then((body) => resolve({ method, url, headers: { ...headers }, body }), reject);
    });
    server.on('clientError', reject).emit('connection', socket);
    socket.push(Buffer.from(text, 'latin1'));
  });
}

describe('the reader of plain requests', () => {
  it('reads whatever it accepts exactly as node:http does', async () => {
    const whole = request('X-Consul-Token: t\r\nContent-Length: 3\r\nConnection: keep-alive\r\n', 'PUT /v1/kv/a%2F?cas=1 HTTP/1.1');
    const pieces = [
      '',
      '\r',
      '\n',
      '\r\n',
      ' ',
      '\t',
      ':',
      ',',
      '0',
      '1',
      '+',
      '#',
      '\0',
      '\x7f',
      '\xa0',
      'A: b\r\n',
      'Content-Length: 1\r\n',
    ];
    const edits = fc.array(fc.tuple(fc.nat(whole.length), fc.nat(2), fc.constantFrom(...pieces)), { minLength: 1, maxLength: 2 });
    let accepted = 0;
    await fc.assert(
      fc.asyncProperty(edits, async (changes) => {
        const text = changes.reduce((now, [at, cut, piece]) => now.slice(0, at) + piece + now.slice(at + cut), `${whole}abcdef`);
        const found = read(text);
        if (found === undefined) return;
        accepted++;
        const { end: _end, ...message } = found;
        expect(await readByNode(text.slice(0, found.end))).toEqual(message);
      }),
      { numRuns: 3000 },
    );
    expect(accepted).toBeGreaterThan(100);
  });

  it.each([
    ['a chunked body', `${request('Transfer-Encoding: chunked\r\n')}0\r\n\r\n`],
    ['two lengths', `${request('Content-Length: 1\r\nContent-Length: 1\r\n')}a`],
    ['a length with a sign', `${request('Content-Length: +1\r\n')}a`],
    ['a body that has not arrived whole', `${request('Content-Length: 2\r\n')}a`],
    ['a head that has not arrived whole', request('').slice(0, -1)],
    ['a folded line', request('A: b\r\n c\r\n')],
    ['a blank before the colon', request('A : b\r\n')],
    ['a bare line feed', request('A: b\nC: d\r\n')],
    ['an expectation', request('Expect: 100-continue\r\n')],
    ['an upgrade', request('Upgrade: h2c\r\n')],
    ['the last request of a connection', request('Connection: close\r\n')],
    ['a long head', request(`A: ${'b'.repeat(8192)}\r\n`)],
    ['no host', 'GET /v1/kv/a HTTP/1.1\r\nA: b\r\n\r\n'],
    ['HTTP/1.0', request('', 'GET /v1/kv/a HTTP/1.0')],
    ['HEAD', request('', 'HEAD /v1/kv/a HTTP/1.1')],
    ['a page', request('', 'GET /ui/ HTTP/1.1')],
  ])('leaves %s to node:http', (_name, text) => {
    expect(read(text)).toBeUndefined();
  });

  it('takes the fields of the previous request only when every byte is the same', () => {
    const reader = new RequestReader(65_536);
    const tokens = ['X-Consul-Token: a\r\n', 'X-Consul-Token: a\r\n', 'X-Consul-Token: b\r\n', '', 'X-Consul-Token: ab\r\n'].map(
      (fields) => read(request(fields), reader)?.headers['x-consul-token'],
    );
    expect(tokens).toEqual(['a', 'a', 'b', undefined, 'ab']);
  });
});
