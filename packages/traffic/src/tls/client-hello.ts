import type { Socket } from 'node:net';

export interface ClientHello {
  /** The server name in lower case, or empty when the client has sent none. */
  readonly serverName: string;
  /** The application protocols that the client offers by ALPN, the preferred one first. */
  readonly protocols: readonly string[];
}

/** The result of reading a connection's first bytes: its ClientHello, the total number of bytes needed to go on, or an error. */
export type HelloReading = ClientHello | { readonly neededBytes: number } | { readonly error: string };

/** The error for a connection whose first byte is not that of a TLS handshake. */
export const NOT_TLS = 'not a TLS handshake';

const HANDSHAKE_RECORD = 22;
const RECORD_HEADER_BYTES = 5;
const CLIENT_HELLO = 1;
const MESSAGE_HEADER_BYTES = 4;
const VERSION_AND_RANDOM_BYTES = 34;
const SERVER_NAME_EXTENSION = 0;
const ALPN_EXTENSION = 16;
/** These limits are generous: even with a post-quantum key share, a ClientHello has under 2 KiB and fits one record. */
const MAX_BYTES = 32 * 1024;
const MAX_RECORDS = 32;

/**
 * Waits for a connection's ClientHello, and calls `done` with the socket paused and all of its bytes still unread. `done` is not called for
 * a client that disconnects first, as a TCP health check does.
 * @returns a function that stops the waiting and leaves the socket paused
 */
export function peekClientHello(socket: Socket, done: (hello: ClientHello | { readonly error: string }) => void): () => void {
  const chunks: Buffer[] = [];
  let readBytes = 0;
  let neededBytes = 1;
  const onEnd = (): void => void socket.destroy();
  const stop = (): void => {
    socket.off('data', onData).off('end', onEnd).pause();
    if (chunks.length > 0) socket.unshift(Buffer.concat(chunks.splice(0)));
  };
  const onData = (chunk: Buffer): void => {
    chunks.push(chunk);
    readBytes += chunk.length;
    if (readBytes < neededBytes) return;
    const reading = readClientHello(Buffer.concat(chunks));
    if ('neededBytes' in reading) {
      neededBytes = reading.neededBytes;
      return;
    }
    stop();
    done(reading);
  };
  socket.on('data', onData).on('end', onEnd).resume();
  return stop;
}

/** Reads a ClientHello, which may span several records (RFC 8446 sections 4.1.2 and 5.1, RFC 6066 section 3, RFC 7301 section 3.1). */
export function readClientHello(bytes: Buffer): HelloReading {
  const fragments: Buffer[] = [];
  for (let at = 0; fragments.length < MAX_RECORDS; ) {
    if (at < bytes.length && bytes[at] !== HANDSHAKE_RECORD)
      return { error: at === 0 ? NOT_TLS : 'another record interrupts the ClientHello' };
    const start = at + RECORD_HEADER_BYTES;
    at = start > bytes.length ? start : start + bytes.readUInt16BE(start - 2);
    if (at > MAX_BYTES) break;
    if (at > bytes.length) return { neededBytes: at };
    fragments.push(bytes.subarray(start, at));
    const message = Buffer.concat(fragments);
    if (message.length < MESSAGE_HEADER_BYTES) continue;
    if (message[0] !== CLIENT_HELLO) return { error: 'not a ClientHello' };
    const end = MESSAGE_HEADER_BYTES + message.readUIntBE(1, 3);
    if (message.length >= end) return readBody(new FieldReader(message.subarray(MESSAGE_HEADER_BYTES, end)));
  }
  return { error: `the ClientHello has more than ${MAX_BYTES} bytes or ${MAX_RECORDS} records` };
}

function readBody(body: FieldReader): HelloReading {
  try {
    body.take(VERSION_AND_RANDOM_BYTES);
    // Skip the session id, the cipher suites and the compression methods.
    for (const lengthBytes of [1, 2, 1]) body.vector(lengthBytes);
    const extensions = body.rest.length === 0 ? body : body.vector(2);
    let serverName: string | undefined;
    const protocols: string[] = [];
    while (extensions.rest.length > 0) {
      const type = extensions.take(2).readUInt16BE();
      const data = extensions.vector(2);
      if (type === SERVER_NAME_EXTENSION) {
        const names = data.vector(2);
        names.take(1);
        serverName ??= names.vector(2).rest.toString('latin1').toLowerCase();
      } else if (type === ALPN_EXTENSION) {
        for (const names = data.vector(2); names.rest.length > 0; ) protocols.push(names.vector(1).rest.toString('latin1'));
      }
    }
    return { serverName: serverName ?? '', protocols };
  } catch {
    return { error: 'malformed ClientHello' };
  }
}

class FieldReader {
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

  vector(lengthBytes: number): FieldReader {
    return new FieldReader(this.take(this.take(lengthBytes).readUIntBE(0, lengthBytes)));
  }
}
