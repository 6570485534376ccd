import { once } from 'node:events';
import { connect, createServer, type Http2Stream, type ServerHttp2Stream } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { listenForTest } from '../http/testing/peers.ts';
import { ignoreError, poolFor, serveForTest } from './testing/peers.ts';

const NOISE = Buffer.from(Uint8Array.from({ length: 400_000 }, (_, at) => (at * at) % 251));
const RESPONSE_OPTIONS = { waitForTrailers: true, sendDate: false };

const value = fc.oneof(
  fc.constantFrom('a', 'gzip, deflate', 'x'.repeat(3000), 'Z'.repeat(20_000)),
  fc
    .array(fc.oneof(fc.integer({ min: 0x21, max: 0x7e }), fc.integer({ min: 0x80, max: 0xff })), { minLength: 1 })
    .map((bytes) => String.fromCharCode(...bytes)),
);
const fields = fc.array(fc.tuple(fc.constantFrom('x-a', 'x-b', 'accept', 'via', 'set-cookie', 'x-request-id'), value), { maxLength: 3 });
const message = fc.record({
  headers: fields.map((pairs) => pairs.flat()),
  sizes: fc.array(fc.constantFrom(1, 100, 4096, 4097, 16_384, 16_385, 70_000, 300_000), { maxLength: 3 }),
  trailer: fc.option(value),
});
const settings = fc.record({
  headerTableSize: fc.constantFrom(0, 100, 4096, 65_536),
  initialWindowSize: fc.constantFrom(10_000, 65_535, 2 ** 20),
  maxFrameSize: fc.constantFrom(16_384, 2 ** 20),
});
type Message = typeof message extends fc.Arbitrary<infer Value> ? Value : never;

function sendBody(stream: Http2Stream, { sizes, trailer }: Message): void {
  stream.on('wantTrailers', () => stream.sendTrailers(trailer === null ? {} : { sum: trailer }));
  for (const size of sizes) stream.write(NOISE.subarray(0, size));
  stream.end();
}

/** Returns the headers, whether the body is that of `sent`, and the trailer. */
async function receive(stream: Http2Stream, head: readonly string[], sent: Message): Promise<unknown[]> {
  let trailer: unknown = null;
  stream.on('trailers', (trailers) => (trailer = trailers['sum']));
  const body = await buffer(stream.iterator({ destroyOnReturn: false }));
  const headers = head.filter((_, at) => head[at - (at % 2)]?.startsWith(':') === false);
  return [headers, body.equals(Buffer.concat(sent.sizes.map((size) => NOISE.subarray(0, size)))), trailer];
}

describe('a server and a pool between a client and a server of node:http2', () => {
  it('carry any concurrent messages unchanged, whatever the settings of the peers', async () => {
    const exchanges = fc.array(fc.record({ request: message, response: message }), { minLength: 1, maxLength: 6 });
    const property = fc.asyncProperty(settings, settings, fc.nat(1), exchanges, async (ofClient, ofServer, paddingStrategy, planned) => {
      const requests: unknown[] = [];
      const server = createServer({ settings: ofServer, paddingStrategy });
      const answer = async (stream: ServerHttp2Stream, position: number, head: readonly string[]): Promise<void> => {
        const { request, response } = planned[position]!;
        requests[position] = await receive(stream, head, request);
        stream.respond([':status', '200', ...response.headers], RESPONSE_OPTIONS);
        sendBody(stream, response);
      };
      server.on('stream', (stream, head, _flags, raw) => void answer(stream as ServerHttp2Stream, Number(head[':path']?.slice(1)), raw));
      const pool = poolFor((await listenForTest(server)).port);
      const proxy = await serveForTest(pool.handle);
      const client = connect(`http://127.0.0.1:${proxy.port}`, { settings: ofClient, paddingStrategy }).on('error', ignoreError);
      await once(client, 'localSettings');
      const responses = await Promise.all(
        planned.map(async ({ request, response }, position) => {
          const stream = client.request([':method', 'POST', ':path', `/${position}`, ...request.headers], { waitForTrailers: true });
          sendBody(stream, request);
          return new Promise((resolve, reject) => {
            stream.on('error', reject).on('response', (_head, _flags, raw) => resolve(receive(stream, raw, response)));
          });
        }),
      );
      client.destroy();
      pool.close('the example has ended');
      expect(requests).toEqual(planned.map(({ request }) => [request.headers, true, request.trailer]));
      expect(responses).toEqual(planned.map(({ response }) => [response.headers, true, response.trailer]));
    });
    await fc.assert(property, { numRuns: 25 });
  });
});
