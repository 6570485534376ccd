/** What the first bytes of a connection say. The name is in lower case, and empty when the client has sent none. */
export type HelloReading = { readonly serverName: string } | { readonly neededBytes: number } | { readonly error: string };

const HANDSHAKE_RECORD = 22;
const RECORD_HEADER_BYTES = 5;
const CLIENT_HELLO = 1;
const MESSAGE_HEADER_BYTES = 4;
const VERSION_AND_RANDOM_BYTES = 34;
const SERVER_NAME_EXTENSION = 0;
/** With a post-quantum key share a ClientHello has under 2 KiB, in one record. */
const MAX_BYTES = 32 * 1024;
const MAX_RECORDS = 32;

/** Reads the server name from a ClientHello, which may span several records (RFC 8446 sections 4.1.2 and 5.1, RFC 6066 section 3). */
export function readClientHello(bytes: Buffer): HelloReading {
  const fragments: Buffer[] = [];
  for (let at = 0; fragments.length < MAX_RECORDS; ) {
    if (at < bytes.length && bytes[at] !== HANDSHAKE_RECORD) return { error: 'not a TLS handshake' };
    const start = at + RECORD_HEADER_BYTES;
    at = start > bytes.length ? start : start + bytes.readUInt16BE(start - 2);
    if (at > MAX_BYTES) break;
    if (at > bytes.length) return { neededBytes: at };
    fragments.push(bytes.subarray(start, at));
    const message = Buffer.concat(fragments);
    if (message.length < MESSAGE_HEADER_BYTES) continue;
    if (message[0] !== CLIENT_HELLO) return { error: 'not a ClientHello' };
    const end = MESSAGE_HEADER_BYTES + message.readUIntBE(1, 3);
    if (message.length >= end) return readBody(new Fields(message.subarray(MESSAGE_HEADER_BYTES, end)));
  }
  return { error: `the ClientHello has more than ${MAX_BYTES} bytes or ${MAX_RECORDS} records` };
}

function readBody(body: Fields): HelloReading {
  try {
    body.take(VERSION_AND_RANDOM_BYTES);
    // These are the session id, the cipher suites and the compression methods.
    for (const lengthBytes of [1, 2, 1]) body.vector(lengthBytes);
    const extensions = body.rest.length === 0 ? body : body.vector(2);
    while (extensions.rest.length > 0) {
      const type = extensions.take(2).readUInt16BE();
      const data = extensions.vector(2);
      if (type !== SERVER_NAME_EXTENSION) continue;
      const names = data.vector(2);
      names.take(1);
      return { serverName: names.vector(2).rest.toString('latin1').toLowerCase() };
    }
    return { serverName: '' };
  } catch {
    return { error: 'malformed ClientHello' };
  }
}

class Fields {
  rest: Buffer;

  constructor(bytes: Buffer) {
    this.rest = bytes;
  }

  take(length: number): Buffer {
    if (length > this.rest.length) throw new RangeError('a field is longer than what contains it');
    const taken = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return taken;
  }

  vector(lengthBytes: number): Fields {
    return new Fields(this.take(this.take(lengthBytes).readUIntBE(0, lengthBytes)));
  }
}
