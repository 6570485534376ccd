import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';

export interface LoadResult {
  readonly requestsPerSecond: number;
  /** The number of answered requests, including any that were answered after the measured time. */
  readonly completed: number;
  readonly errors: number;
}

export interface LoadOptions {
  readonly host: string;
  readonly port: number;
  readonly connections: number;
  readonly durationMs: number;
  /** Returns the bytes of the n-th request. It is called for every request and should be fast. */
  readonly request: (sequence: number) => Buffer;
  /** When set, the latency of each request is appended to this array. */
  readonly latenciesMs?: number[] | undefined;
}

/**
 * Sends HTTP/1.1 requests over persistent connections, one at a time on each. It parses only the length of a response, so
 * that the client costs the measured server as little of the machine as possible; the same code drives every target.
 */
export async function loadHttp(options: LoadOptions): Promise<LoadResult> {
  let completed = 0;
  let errors = 0;
  let sequence = 0;
  let running = true;
  const sentMs = new Map<Socket, number>();
  const onStatus = (status: number, socket: Socket): void => {
    if (options.latenciesMs !== undefined) {
      const nowMs = performance.now();
      options.latenciesMs.push(nowMs - (sentMs.get(socket) ?? startedMs));
      sentMs.set(socket, nowMs);
    }
    completed++;
    if (status >= 400) errors++;
    if (running) socket.write(options.request(sequence++));
    else socket.destroy();
  };
  const target = { host: options.host, port: options.port };
  const sockets = await Promise.all(Array.from({ length: options.connections }, () => openHttp(target, onStatus)));
  const finished = sockets.map(
    (socket) =>
      new Promise<void>((done) => {
        socket.on('close', () => done());
        socket.on('error', () => {
          errors++;
          done();
        });
        socket.write(options.request(sequence++));
      }),
  );
  const startedMs = performance.now();
  await new Promise((wake) => setTimeout(wake, options.durationMs));
  const elapsedMs = performance.now() - startedMs;
  const counted = completed;
  running = false;
  await Promise.all(finished);
  return { requestsPerSecond: (counted / elapsedMs) * 1000, completed, errors };
}

export function requestBytes(method: string, path: string, body = '', token = ''): Buffer {
  const owner = token === '' ? '' : `X-Consul-Token: ${token}\r\n`;
  const length = body === '' && method === 'GET' ? '' : `Content-Length: ${Buffer.byteLength(body)}\r\n`;
  return Buffer.from(`${method} ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${owner}${length}\r\n${body}`);
}

/** Returns the statuses of complete responses in a byte stream, by Content-Length or chunked encoding. */
class ResponseParser {
  #buffer: Buffer = NOTHING;

  /** The caller may reuse the chunk when this returns. */
  push(chunk: Buffer): number[] {
    this.#buffer = this.#buffer.length === 0 ? chunk : Buffer.concat([this.#buffer, chunk]);
    const statuses: number[] = [];
    for (let end = this.#responseEnd(); end > 0; end = this.#responseEnd()) {
      statuses.push(Number(this.#buffer.toString('latin1', 9, 12)));
      this.#buffer = this.#buffer.subarray(end);
    }
    this.#buffer = this.#buffer.length === 0 ? NOTHING : Buffer.from(this.#buffer);
    return statuses;
  }

  /** Returns the offset after the first complete response, or 0. */
  #responseEnd(): number {
    const headerEnd = this.#buffer.indexOf('\r\n\r\n');
    if (headerEnd < 0) return 0;
    const header = this.#buffer.toString('latin1', 0, headerEnd);
    const length = /\r\ncontent-length: *(\d+)/i.exec(header);
    if (length !== null) {
      const end = headerEnd + 4 + Number(length[1]);
      return this.#buffer.length >= end ? end : 0;
    }
    if (/\r\ntransfer-encoding: *chunked/i.test(header)) {
      const last = this.#buffer.indexOf('0\r\n\r\n', headerEnd + 4, 'latin1');
      return last < 0 ? 0 : last + 5;
    }
    return headerEnd + 4;
  }
}

const NOTHING = Buffer.alloc(0);
const READ_BYTES = 64 * 1024;

/** Opens a connection that reports the status of each complete response. All connections share a read buffer, because the client's garbage collection would slow the server. */
export function openHttp(target: TcpNetConnectOpts, onStatus: (status: number, socket: Socket) => void): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const parser = new ResponseParser();
    const onread = {
      buffer: shared,
      callback: (bytes: number) => {
        for (const status of parser.push(shared.subarray(0, bytes))) onStatus(status, socket);
        return true;
      },
    };
    const socket = connect({ ...target, onread, noDelay: true });
    socket.once('connect', () => {
      socket.off('error', reject);
      resolve(socket);
    });
    socket.once('error', reject);
  });
}

const shared = Buffer.allocUnsafeSlow(READ_BYTES);
