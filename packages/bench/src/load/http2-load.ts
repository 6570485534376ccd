import { createServer, type Server, type Socket } from 'node:net';
import { type Caller, type CallerEvents, type CallersOptions, callersLoad } from './callers.ts';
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

/** A load of streams without TLS, eight on each connection. A response must have the status 200, the body, and trailers if it was sent with them. */
export function http2Load(port: number, exchange: Http2Exchange, options: CallersOptions): Load {
  let client: Http2Client;
  return callersLoad(options, (events, position) => {
    if (position % STREAMS_PER_CONNECTION === 0) client = new Http2Client(port, exchange, (error) => events.onError(error));
    return client.createCaller(events);
  });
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
  #nextStream = 1;

  constructor(port: number, { request, response }: Http2Exchange, onError: (error: Error) => void) {
    this.#response = response;
    this.#onError = onError;
    this.#socket = openConnection(port, (chunk) => connection.receive(chunk), onError);
    this.#socket.write(PREFACE);
    const connection = new FrameConnection(this.#socket, (frame) => this.#onFrame(frame));
    this.#sendRequest = createSender(connection, request);
  }

  createCaller(events: CallerEvents): Caller {
    const call = (): void => {
      this.#streams.set(this.#nextStream, { events, isOk: false, receivedBytes: 0 });
      this.#sendRequest(this.#nextStream);
      this.#nextStream += 2;
    };
    return { call, close: () => this.#socket.destroy() };
  }

  #onFrame({ type, flags, stream, payload }: Frame): void {
    if (type === FRAME.goAway) return this.#onError(new Error(`the server ended a connection with code ${payload.readUInt32BE(4)}`));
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
