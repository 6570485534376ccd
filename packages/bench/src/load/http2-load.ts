import { createServer, type Server, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { type Caller, type CallerEvents, type CallersOptions, callersLoad, type CreateCaller } from './callers.ts';
import { openConnection } from './connection.ts';
import {
  END_HEADERS,
  END_STREAM,
  encodeBlocks,
  type Fields,
  FRAME,
  type Frame,
  FrameConnection,
  PREFACE,
  STATUS_200,
} from './http2-frames.ts';
import type { Load } from './sample.ts';

const STREAMS_PER_CONNECTION = 8;

interface Message {
  readonly headers: Fields;
  readonly body?: Buffer;
  readonly trailers?: Fields;
}

/** The request that the client sends again and again, and the response of the application. */
export interface Http2Exchange {
  readonly request: Message;
  readonly response: Message & { readonly body: Buffer };
}

export interface Http2Options extends CallersOptions {
  /** Default: eight. */
  readonly streamsPerConnection?: number;
  /** Default: no TLS. */
  readonly tls?: ConnectionOptions;
}

/** A load with a stream for each caller. A response must have the status 200, the body, and trailers if it was sent with them. */
export function http2Load(port: number, exchange: Http2Exchange, options: Http2Options): Load {
  return callersLoad(options, http2Callers(port, exchange, options));
}

export function http2Callers(port: number, exchange: Http2Exchange, options: Omit<Http2Options, keyof CallersOptions>): CreateCaller {
  const { streamsPerConnection = STREAMS_PER_CONNECTION, tls } = options;
  let client: Http2Client;
  return (events, position) => {
    if (position % streamsPerConnection === 0) client = new Http2Client(port, exchange, events.onError, tls);
    return client.createCaller(events);
  };
}

/** Creates an application that gives the exchange's response to every request. */
export function createHttp2Application({ response }: Http2Exchange): Server {
  return createServer({ noDelay: true }, (socket) => {
    const connection = new FrameConnection(socket, ({ type, flags, stream }) => {
      if (type <= FRAME.headers && (flags & END_STREAM) !== 0) respond(stream);
    });
    const respond = createSender(connection, response);
    let prefaceBytes = PREFACE.length;
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => {
      connection.receive(prefaceBytes === 0 ? chunk : chunk.subarray(prefaceBytes));
      prefaceBytes = Math.max(0, prefaceBytes - chunk.length);
    });
  });
}

interface OpenStream {
  readonly events: CallerEvents;
  isOk: boolean;
  receivedBytes: number;
}

class Http2Client {
  readonly #socket: Socket;
  readonly #response: Http2Exchange['response'];
  readonly #onError: (error: Error) => void;
  readonly #sendRequest: (stream: number) => void;
  readonly #streams = new Map<number, OpenStream>();
  readonly #connectAgain: () => Http2Client;
  #nextStream = 1;
  /** Takes the further calls after a graceful GOAWAY, which a sidecar sends when it has started a thread. */
  #successor: Http2Client | undefined;

  constructor(port: number, exchange: Http2Exchange, onError: (error: Error) => void, tls: ConnectionOptions | undefined) {
    const onEnd = (error: Error): void => {
      if (this.#successor === undefined || this.#streams.size > 0) onError(error);
    };
    this.#response = exchange.response;
    this.#onError = onError;
    this.#connectAgain = () => new Http2Client(port, exchange, onError, tls);
    this.#socket = openConnection(port, (chunk) => connection.receive(chunk), onEnd, tls);
    this.#socket.write(PREFACE);
    const connection = new FrameConnection(this.#socket, (frame) => this.#onFrame(frame));
    this.#sendRequest = createSender(connection, exchange.request);
  }

  createCaller(events: CallerEvents): Caller {
    return { call: () => this.#call(events), close: () => this.#close() };
  }

  #call(events: CallerEvents): void {
    if (this.#successor !== undefined) return this.#successor.#call(events);
    this.#streams.set(this.#nextStream, { events, isOk: false, receivedBytes: 0 });
    this.#sendRequest(this.#nextStream);
    this.#nextStream += 2;
  }

  #close(): void {
    this.#socket.destroy();
    if (this.#successor !== undefined) this.#successor.#close();
  }

  #onFrame({ type, flags, stream, payload }: Frame): void {
    if (type === FRAME.goAway) {
      const code = payload.readUInt32BE(4);
      if (code === 0) this.#successor ??= this.#connectAgain();
      else this.#onError(new Error(`the server ended a connection with code ${code}`));
      return;
    }
    const open = this.#streams.get(stream);
    if (open === undefined) return;
    if (type === FRAME.reset) return this.#onError(new Error(`the server reset a stream with code ${payload.readUInt32BE(0)}`));
    const { body, trailers } = this.#response;
    if (type === FRAME.data) {
      const end = Math.min(open.receivedBytes + payload.length, body.length);
      open.isOk &&= payload.compare(body, open.receivedBytes, end) === 0;
      open.receivedBytes = end;
    } else if (type !== FRAME.headers) return;
    else if (open.receivedBytes === 0) open.isOk = hasStatus200(payload);
    if ((flags & END_STREAM) === 0) return;
    this.#streams.delete(stream);
    if (open.isOk && open.receivedBytes === body.length && (type === FRAME.headers) === (trailers !== undefined)) open.events.onAnswer();
    else this.#onError(new Error('wrong answer'));
  }
}

/** The status is the first field of a block. Only changes of the table's size may precede it (RFC 7541, 6.3 and 5.1). */
function hasStatus200(block: Buffer): boolean {
  let position = 0;
  while ((block[position] ?? 0) >> 5 === 1) {
    if (block[position++] === 0x3f) while ((block[position++] ?? 0) >= 0x80);
  }
  return block[position] === STATUS_200;
}

/** Returns a function that sends the message on a stream. */
function createSender(connection: FrameConnection, { headers, body, trailers }: Message): (stream: number) => void {
  const { first, later } = encodeBlocks([headers, trailers ?? {}]);
  let blocks = first;
  return (stream) => {
    connection.send(FRAME.headers, END_HEADERS | (body === undefined ? END_STREAM : 0), stream, blocks[0] as Buffer);
    if (body !== undefined) connection.send(FRAME.data, trailers === undefined ? END_STREAM : 0, stream, body);
    if (trailers !== undefined) connection.send(FRAME.headers, END_HEADERS | END_STREAM, stream, blocks[1] as Buffer);
    blocks = later;
  };
}
