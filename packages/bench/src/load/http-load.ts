import type { Socket } from 'node:net';
import { type CallerEvents, type CallersOptions, callersLoad, type CreateCaller } from './callers.ts';
import { openConnection } from './connection.ts';
import type { Load } from './sample.ts';

const HEAD_END = Buffer.from('\r\n\r\n');
const LAST_CHUNK = Buffer.from('\r\n0\r\n\r\n');
const SHOWN_BYTES = 200;

/** The bytes of an HTTP/1.1 request. Its response must have the status 200, and contain `expected` in its body. */
export interface HttpCall {
  readonly request: Buffer;
  readonly expected: Buffer;
}

export interface HttpCallOptions {
  readonly body?: string;
  readonly token?: string | undefined;
}

export function httpCall(method: string, path: string, expected: string, { body = '', token }: HttpCallOptions = {}): HttpCall {
  const owner = token === undefined ? '' : `X-Consul-Token: ${token}\r\n`;
  const length = method === 'GET' ? '' : `Content-Length: ${Buffer.byteLength(body)}\r\n`;
  const request = Buffer.from(`${method} ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n${owner}${length}\r\n${body}`);
  return { request, expected: Buffer.from(expected) };
}

/** A load that sends the calls in turn over persistent connections. Each run continues where the last one ended. */
export function httpLoad(port: number, calls: readonly HttpCall[], options: CallersOptions): Load {
  return callersLoad(options, httpCallers(port, calls));
}

export function httpCallers(port: number, calls: readonly HttpCall[]): CreateCaller {
  let next = 0;
  return (events) => {
    const connection = new HttpConnection(port, events);
    return { call: () => connection.send(calls[next++ % calls.length] as HttpCall), close: () => connection.close() };
  };
}

/**
 * A connection with one call at a time. It parses only the status and the length of a response, so that the client takes as little of the
 * machine from the measured server as possible.
 */
export class HttpConnection {
  readonly #socket: Socket;
  readonly #events: CallerEvents;
  #expected: Buffer = Buffer.alloc(0);
  #partial: Buffer | undefined;

  constructor(port: number, events: CallerEvents) {
    this.#events = events;
    this.#socket = openConnection(port, (chunk) => this.#onChunk(chunk), events.onError);
  }

  send({ request, expected }: HttpCall): void {
    this.#expected = expected;
    this.#socket.write(request);
  }

  close(): void {
    this.#socket.destroy();
  }

  #onChunk(chunk: Buffer): void {
    const bytes = this.#partial === undefined ? chunk : Buffer.concat([this.#partial, chunk]);
    const headEnd = bytes.indexOf(HEAD_END);
    const head = bytes.toString('latin1', 0, headEnd);
    const bodyStart = headEnd + HEAD_END.length;
    if (headEnd < 0 || !isComplete(head, bytes, bodyStart)) {
      this.#partial = bytes === chunk ? Buffer.from(chunk) : bytes;
      return;
    }
    this.#partial = undefined;
    if (head.startsWith('HTTP/1.1 200') && bytes.includes(this.#expected, bodyStart)) this.#events.onAnswer();
    else
      this.#events.onError(new Error(`wrong answer: ${head.slice(9, 12)} ${bytes.toString('utf8', bodyStart, bodyStart + SHOWN_BYTES)}`));
  }
}

function isComplete(head: string, bytes: Buffer, bodyStart: number): boolean {
  const length = /\ncontent-length: *(\d+)/i.exec(head);
  if (length !== null) return bytes.length >= bodyStart + Number(length[1]);
  return !/\ntransfer-encoding: *chunked/i.test(head) || bytes.subarray(-LAST_CHUNK.length).equals(LAST_CHUNK);
}
