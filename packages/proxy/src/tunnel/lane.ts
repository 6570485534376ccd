import type { Socket } from 'node:net';
import { attachSocket, Outbox } from '@lictor/traffic/internal';
import {
  asFrameError,
  encodeHeader,
  FRAME,
  FRAME_HEADER_BYTES,
  FrameDecoder,
  FrameError,
  type FrameType,
  MAX_CONTROL_BYTES,
} from './frame.ts';

/** The payload of every frame of a lane begins with the number of a stream. That of `hello` is 0. */
const STREAM_NUMBER_BYTES = 4;
export const MAX_PIECE_BYTES = MAX_CONTROL_BYTES - STREAM_NUMBER_BYTES;
/** One TLS record. */
const BATCH_BYTES = 16 * 1024;
const CREDIT_BYTES = 4;
const NOTHING = new Uint8Array();

/** A tunnel that has joined a lane. Its methods throw a `FrameError` when the peer violates the protocol, which closes the lane. */
export interface LaneStream {
  /** Both sides know the stream's number now, so pieces may be sent. */
  onJoined(streamId: StreamId): void;
  onPiece(piece: Buffer): void;
  /** The peer's next bytes come through the tunnel's own connection again. */
  onLeave(): void;
  onCredit(bytes: number): void;
  /** Sends the next bytes through the tunnel's own connection. */
  leaveLane(): void;
  onLaneClosed(): void;
}

/** Identifies a tunnel's stream by its lane and its number there. */
export interface StreamId {
  readonly lane: Lane;
  readonly number: number;
}

/** Events for the owner of a lane. */
export interface LaneEvents {
  /** Caller only: the lane has reached the listener with this id. */
  onHello?(listenerId: string): void;
  /** Callee only: returns the tunnel that has issued the ticket, or undefined if it has closed since. */
  onJoin?(ticket: string): LaneStream | undefined;
  /** The last event. The error is a `FrameError` when the peer violated the protocol. */
  onClosed(error?: Error): void;
}

/**
 * One mTLS connection that carries the small messages of many tunnels, for both sides (decision 14).
 *
 * 1. All frames of one turn of the event loop leave in one write, which is where the gain comes from.
 * 2. The socket is never paused. Each stream limits its own bytes by credit, so none can hold up another.
 * 3. A stream's number is used once. Frames for an unknown stream are dropped, because its tunnel may have closed a moment ago.
 * 4. The lane ends with its last stream.
 */
export class Lane {
  readonly #socket: Socket;
  readonly #events: LaneEvents;
  readonly #outbox: Outbox;
  readonly #decoder: FrameDecoder;
  readonly #streams = new Map<number, LaneStream>();
  readonly #numbers = new Map<LaneStream, number>();
  readonly #batch = Buffer.allocUnsafeSlow(BATCH_BYTES);
  #batchBytes = 0;
  #isFlushScheduled = false;
  #lastNumber = 0;
  #isCongested = false;
  #isClosed = false;

  constructor(socket: Socket, events: LaneEvents) {
    this.#socket = socket;
    this.#events = events;
    this.#outbox = new Outbox(socket, () => (this.#isCongested = false));
    this.#decoder = new FrameDecoder({
      onData: () => refuse('data frame in a lane'),
      onControl: (type, payload) => this.#onFrame(type, payload),
    });
    attachSocket(socket, { onData: (chunk) => this.#read(chunk), onFinish: () => this.end(), onClosed: (error) => this.#close(error) });
  }

  /** Whether the peer reads too slowly. Streams then use their own connections, which keeps the lane's queue short. */
  get isCongested(): boolean {
    return this.#isCongested;
  }

  get isEmpty(): boolean {
    return this.#streams.size === 0;
  }

  get hasUnsentBytes(): boolean {
    return this.#batchBytes > 0 || !this.#outbox.isEmpty;
  }

  /** Resolves when the kernel has taken what is queued. */
  async whenWritten(): Promise<void> {
    if (!this.#isClosed) this.#flush();
    if (!this.#outbox.isEmpty) await new Promise<void>((resolve) => this.#outbox.whenWritten(resolve));
  }

  /** Callee: names the listener, as the first frame. */
  greet(listenerId: string): void {
    this.#send(FRAME.hello, 0, Buffer.from(listenerId, 'hex'));
  }

  /** Caller: asks for a stream for the tunnel that has got the ticket. */
  join(stream: LaneStream, ticket: string): void {
    this.#add(++this.#lastNumber, stream);
    this.#send(FRAME.join, this.#lastNumber, Buffer.from(ticket, 'hex'));
  }

  /** Removes the stream of a tunnel that has closed, if it has one. */
  remove(stream: LaneStream): void {
    const number = this.#numbers.get(stream);
    if (number === undefined) return;
    this.#numbers.delete(stream);
    this.#streams.delete(number);
    if (this.isEmpty) this.end();
  }

  sendPiece(number: number, piece: Uint8Array): void {
    this.#send(FRAME.piece, number, piece);
  }

  sendLeave(number: number): void {
    this.#send(FRAME.leave, number, NOTHING);
  }

  sendCredit(number: number, bytes: number): void {
    const payload = Buffer.allocUnsafe(CREDIT_BYTES);
    payload.writeUInt32BE(bytes);
    this.#send(FRAME.credit, number, payload);
  }

  /** Lets all streams return to their own connections, where a failure of the lane cannot harm them. */
  clear(): void {
    for (const stream of this.#streams.values()) stream.leaveLane();
  }

  /** Sends what is queued, and closes the lane. */
  end(): void {
    if (this.#isClosed) return;
    this.#flush();
    this.#outbox.end();
    this.#close(undefined);
  }

  destroy(error?: Error): void {
    this.#socket.destroy();
    this.#close(error);
  }

  #add(number: number, stream: LaneStream): void {
    this.#streams.set(number, stream);
    this.#numbers.set(stream, number);
  }

  #send(type: FrameType, number: number, payload: Uint8Array): void {
    if (this.#isClosed) return;
    const frameBytes = FRAME_HEADER_BYTES + STREAM_NUMBER_BYTES + payload.length;
    if (this.#batchBytes + frameBytes > BATCH_BYTES) this.#flush();
    const start = this.#batchBytes;
    encodeHeader(this.#batch, type, STREAM_NUMBER_BYTES + payload.length, start);
    this.#batch.writeUInt32BE(number, start + FRAME_HEADER_BYTES);
    this.#batch.set(payload, start + FRAME_HEADER_BYTES + STREAM_NUMBER_BYTES);
    this.#batchBytes += frameBytes;
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    this.#isFlushScheduled = false;
    if (!this.#isClosed) this.#flush();
  };

  #flush(): void {
    if (this.#batchBytes === 0) return;
    if (!this.#outbox.write(this.#batch.subarray(0, this.#batchBytes))) this.#isCongested = true;
    this.#batchBytes = 0;
  }

  #read(chunk: Buffer): void {
    if (this.#isClosed) return;
    try {
      if (this.#decoder.push(chunk) !== undefined) refuse('detour frame in a lane');
    } catch (error) {
      this.destroy(asFrameError(error));
    }
  }

  #onFrame(type: FrameType, frame: Buffer): void {
    if (this.#isClosed) return;
    if (frame.length < STREAM_NUMBER_BYTES) refuse(`frame of type ${type} without a stream number`);
    const number = frame.readUInt32BE(0);
    const payload = frame.subarray(STREAM_NUMBER_BYTES);
    const stream = this.#streams.get(number);
    if (type === FRAME.piece) stream?.onPiece(payload);
    else if (type === FRAME.leave) stream?.onLeave();
    else if (type === FRAME.credit && payload.length === CREDIT_BYTES) stream?.onCredit(payload.readUInt32BE(0));
    else if (type === FRAME.join && this.#events.onJoin !== undefined) this.#onJoin(number, payload.toString('hex'));
    else if (type === FRAME.joined && this.#events.onHello !== undefined) stream?.onJoined({ lane: this, number });
    else if (type === FRAME.hello && this.#events.onHello !== undefined) this.#events.onHello(payload.toString('hex'));
    else refuse(`unexpected frame of type ${type} in a lane`);
  }

  #onJoin(number: number, ticket: string): void {
    if (number <= this.#lastNumber) refuse(`stream ${number} is not new`);
    this.#lastNumber = number;
    const stream = this.#events.onJoin?.(ticket);
    if (stream === undefined) return;
    this.#add(number, stream);
    this.#send(FRAME.joined, number, NOTHING);
    stream.onJoined({ lane: this, number });
  }

  #close(error: Error | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    this.#numbers.clear();
    this.#events.onClosed(error);
    for (const stream of streams) stream.onLaneClosed();
  }
}

function refuse(reason: string): never {
  throw new FrameError(reason);
}
