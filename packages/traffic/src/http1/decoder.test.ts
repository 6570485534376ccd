import { createServer, METHODS } from 'node:http';
import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import type { HttpRequest } from '../http/exchange.ts';
import { type HeaderList, removeHeader } from '../http/headers.ts';
import { CALLER } from '../http/testing/peers.ts';
import { Decoder } from './decoder.ts';
import { REQUESTS } from './dialects.ts';
import { encodeRequestHead } from './encode-head.ts';
import { Encoder } from './encoder.ts';
import { parseRequestHead } from './parse-head.ts';
import { GET } from './testing/peers.ts';

interface Message {
  readonly request: HttpRequest;
  body: string;
  trailers: HeaderList;
  isComplete: boolean;
}

const SAMPLES = [
  'GET /a/b?c=d HTTP/1.1\r\nHost: api\r\nAccept: text/plain, text/html\r\nConnection: x-hop\r\nX-Hop: 1\r\n\r\n',
  `POST http://api/a HTTP/1.1\r\nHost: api\r\nContent-Length: ${GET.length}\r\n\r\n${GET}`,
  'PUT /b HTTP/1.1\r\nHost: api\r\nTransfer-Encoding: chunked\r\n\r\n5 ; a = "b"\r\n0\r\n\r\n\r\nA\r\n0123456789\r\n0\r\nSum: 1\r\n\r\n',
  '\r\nDELETE /c HTTP/1.0\r\nContent-Length: 02\r\n\r\nab',
];
const INSERTS = ['', '\r\n', 'Content-Length: 3\r\n', 'Transfer-Encoding: chunked\r\n', ...'\r\n\0\t\v\x7f\xa0 :;,"01a'.split('')];

const samples = fc.array(fc.constantFrom(...SAMPLES), { minLength: 1, maxLength: 4 });
const mutation = fc.record({ at: fc.noBias(fc.nat()), removed: fc.nat(2), inserted: fc.constantFrom(...INSERTS) });
const mutated = fc
  .tuple(samples, fc.array(mutation, { minLength: 1, maxLength: 3 }))
  .map(([texts, mutations]) =>
    mutations.reduce(
      (text, { at, removed, inserted }) => text.slice(0, at % text.length) + inserted + text.slice((at % text.length) + removed),
      texts.join(''),
    ),
  );
const readSizes = fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1 });

describe('the HTTP/1 decoder', () => {
  it('reads valid requests the same however the bytes are divided', () => {
    const property = fc.property(samples, readSizes, (texts, sizes) => {
      const messages = decode(texts.join(''), sizes);
      expect(messages.filter(({ isComplete }) => isComplete)).toHaveLength(texts.length);
      expect(messages).toEqual(texts.flatMap((text) => decode(text)));
    });
    fc.assert(property, { numRuns: 500 });
  });

  it('reads mutated requests the same however the bytes are divided', () => {
    const property = fc.property(mutated, readSizes, (text, sizes) => {
      expect(decode(text, sizes)).toEqual(decode(text));
    });
    fc.assert(property, { numRuns: 2000 });
  });

  it('forwards of mutated requests only what node:http reads the same', async () => {
    let compared = 0;
    const property = fc.asyncProperty(mutated, async (text) => {
      // Node refuses methods that it does not know and targets beyond ASCII, which other servers accept.
      const accepted = decode(text).filter(
        ({ isComplete, request }) => isComplete && METHODS.includes(request.method) && /^[!-~]+$/.test(request.target),
      );
      const expected = accepted.map(({ request: { method, target, authority, headers }, body, trailers }) => [
        method,
        target,
        withoutFraming(['host', authority, ...headers]),
        body,
        trailers,
      ]);
      expect(await forwardToNode(accepted)).toEqual(expected);
      compared += accepted.length;
    });
    await fc.assert(property, { numRuns: 2000 });
    expect(compared).toBeGreaterThan(1000);
  });
});

/** Each read is overwritten afterwards, as the shared read buffer is. */
function decode(text: string, sizes = [text.length]): Message[] {
  const messages: Message[] = [];
  let message: Message;
  const decoder: Decoder = new Decoder(
    {
      onHead(head) {
        const { request, framing } = parseRequestHead(head, CALLER);
        message = { request, body: '', trailers: [], isComplete: framing === 0 };
        messages.push(message);
        decoder.expectBody(framing);
      },
      onBody: (chunk) => (message.body += chunk.toString('latin1')),
      onBodyEnd: (trailers = []) => Object.assign(message, { trailers, isComplete: true }),
      onInvalid: () => undefined,
    },
    REQUESTS,
    () => 65_536,
  );
  for (let at = 0, read = 0; at < text.length; read++) {
    const chunk = Buffer.from(text.slice(at, at + (sizes[read % sizes.length] ?? 1)), 'latin1');
    at += chunk.length;
    decoder.push(chunk);
    chunk.fill(0);
    while (decoder.isWaiting) {
      decoder.expectHead();
      decoder.decodeBacklog();
    }
  }
  return messages;
}

async function forwardToNode(messages: readonly Message[]): Promise<unknown[]> {
  const seen: unknown[] = [];
  const server = createServer({ requireHostHeader: false }, (incoming) => {
    const position = seen.push('incomplete') - 1;
    let body = '';
    incoming.on('data', (chunk: Buffer) => (body += chunk.toString('latin1')));
    incoming.on(
      'end',
      () => (seen[position] = [incoming.method, incoming.url, withoutFraming(incoming.rawHeaders), body, incoming.rawTrailers]),
    );
  });
  server.on('clientError', (error) => seen.push(error.message));
  // The server never answers, so it reads from this stream exactly what the encoder writes.
  const wire = new Duplex({
    read: () => undefined,
    write(chunk: Buffer, _, done) {
      this.push(Buffer.from(chunk));
      done();
    },
  });
  server.emit('connection', wire);
  const encoder = new Encoder(wire, () => undefined);
  for (const { request, body, trailers } of messages) {
    encoder.begin(encodeRequestHead(request));
    encoder.write(Buffer.from(body, 'latin1'));
    encoder.end(trailers);
  }
  await setImmediate();
  wire.destroy();
  return seen;
}

function withoutFraming(headers: HeaderList): HeaderList {
  const rest = [...headers];
  removeHeader(rest, 'content-length');
  removeHeader(rest, 'transfer-encoding');
  return rest;
}

it("passes on a handler's bug instead of blaming the message", () => {
  const onInvalid = vi.fn();
  const onHead = (): never => {
    throw new TypeError('a bug');
  };
  const decoder = new Decoder({ onHead, onInvalid, onBody: vi.fn(), onBodyEnd: vi.fn() }, REQUESTS, () => 1024);
  decoder.expectHead();
  expect(() => decoder.push(Buffer.from('GET / HTTP/1.1\r\n\r\n'))).toThrow('a bug');
  expect(onInvalid).not.toHaveBeenCalled();
});
