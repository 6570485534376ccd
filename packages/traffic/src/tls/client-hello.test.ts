import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readClientHello } from './client-hello.ts';

/** The first record that Node's TLS client sends. */
async function helloFor(servername: string): Promise<Buffer> {
  const { promise, resolve } = Promise.withResolvers<Buffer>();
  const socket = new Duplex({ read: () => undefined, write: (chunk: Buffer) => resolve(chunk) });
  const client = connect({ socket, servername, ALPNProtocols: ['h2', 'http/1.1'] }).on('error', () => undefined);
  return promise.finally(() => client.destroy());
}

function inRecordsOf(size: number, record: Buffer): Buffer {
  const parts = Array.from({ length: Math.ceil((record.length - 5) / size) }, (_, at) => record.subarray(5 + at * size).subarray(0, size));
  return Buffer.concat(parts.flatMap((part) => [Buffer.of(22, 3, 1, 0, part.length), part]));
}

const hello = await helloFor('API.default');

describe('a ClientHello', () => {
  it.each([hello, inRecordsOf(100, hello)])(
    'gives its name in lower case and its protocols, and asks for more bytes until it is whole (%#)',
    (bytes) => {
      expect(readClientHello(bytes)).toEqual({ serverName: 'api.default', protocols: ['h2', 'http/1.1'] });
      for (let length = 0; length < bytes.length; length++) {
        const reading = readClientHello(bytes.subarray(0, length));
        expect('neededBytes' in reading && reading.neededBytes > length && reading.neededBytes <= bytes.length).toBe(true);
      }
    },
  );

  it('may have no name', async () => expect(readClientHello(await helloFor(''))).toMatchObject({ serverName: '' }));

  it.each([
    ['not a TLS handshake', Buffer.from('GET /')],
    ['32768 bytes', Buffer.of(22, 3, 1, 0xff, 0xff)],
    ['32 records', inRecordsOf(1, hello)],
    ['malformed', Buffer.of(22, 3, 1, 0, 5, 1, 0, 0, 1, 0)],
  ])('is refused with "%s"', (text, bytes) => expect(readClientHello(bytes)).toEqual({ error: expect.stringContaining(text) }));

  it('never throws, whichever byte is changed', () => {
    const change = (at: number, byte: number): void => {
      expect(() => readClientHello(Buffer.from(hello.with(at, byte)))).not.toThrow();
    };
    fc.assert(fc.property(fc.nat(250), fc.nat(255), change));
  });
});
