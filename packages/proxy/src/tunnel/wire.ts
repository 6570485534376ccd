import type { Socket } from 'node:net';
import { attachSocket, Outbox } from '@lictor/traffic/internal';
import {
  asFrameError,
  encodeHeader,
  FRAME,
  FRAME_HEADER_BYTES,
  FrameDecoder,
  FrameError,
  type FrameHandler,
  MAX_DATA_BYTES,
} from './frame.ts';
import { LaneReceiver } from './lane-receiver.ts';
import { LaneSender } from './lane-sender.ts';
import type { Lane, LaneStream, StreamId } from './lane.ts';
import type { LoadGauge } from './load-gauge.ts';

export interface WireEvents extends FrameHandler {
  onDrain(): void;
  /** Nothing more will arrive. The error is a `FrameError` when the peer violated the protocol. */
  onEnd(error: Error | undefined): void;
}

/** All tunnels share this buffer, because the outbox copies it before it returns. */
const header = Buffer.alloc(FRAME_HEADER_BYTES);
/** The socket is paused while this many of its bytes wait for the lane. */
const MAX_HELD_BYTES = 64 * 1024;

/** Carries the frames of one tunnel in both directions and in order: on its own connection, and under load also through a lane. */
export class TunnelWire implements LaneStream {
  readonly #socket: Socket;
  readonly #events: WireEvents;
  readonly #outbox: Outbox;
  readonly #sender: LaneSender;
  readonly #receiver: LaneReceiver;
  #isPaused = false;
  #hasPeerEnded = false;
  /** A tunnel joins one lane at most, because the pieces of a second one could be taken for those that the first has lost. */
  #lane: 'none' | 'joined' | 'closed' = 'none';
  /** Bytes may be lost with the lane, so nothing may be sent after them. */
  #isCutOff = false;
  #isClosed = false;

  constructor(socket: Socket, events: WireEvents) {
    this.#socket = socket;
    this.#events = events;
    this.#outbox = new Outbox(socket, () => events.onDrain());
    this.#sender = new LaneSender(this.#outbox);
    const decoder = new FrameDecoder(events);
    this.#receiver = new LaneReceiver({ decode: (chunk) => this.#decode(decoder, chunk), deliver: (piece) => this.#deliver(piece) });
    attachSocket(socket, {
      onData: (chunk) => this.#read(chunk),
      onFinish: () => {
        this.#hasPeerEnded = true;
        this.#settle();
      },
      onClosed: (error) => events.onEnd(error),
    });
  }

  get hasUnsentBytes(): boolean {
    return !this.#outbox.isEmpty || this.#sender.streamId?.lane.hasUnsentBytes === true;
  }

  /** Resolves when the kernel has taken what is queued for the tunnel's own connection and for its lane. */
  async whenWritten(): Promise<void> {
    if (!this.#outbox.isEmpty) await new Promise<void>((resolve) => this.#outbox.whenWritten(resolve));
    await this.#sender.streamId?.lane.whenWritten();
  }

  /** Counts this tunnel's small writes in the gauge, which decides when they take the lane. */
  countIn(gauge: LoadGauge): void {
    this.#sender.gauge = gauge;
  }

  /** Caller: shows the tunnel's ticket to a lane. The peer's `detour` may overtake its answer, so the tunnel expects one from now on. */
  join(lane: Lane, ticket: string): void {
    this.#lane = 'joined';
    lane.join(this, ticket);
  }

  /** Returns false when the writer should wait for `onDrain`. */
  writeData(chunk: Buffer): boolean {
    if (this.#isCutOff) return false;
    if (chunk.length > MAX_DATA_BYTES) {
      this.writeData(chunk.subarray(0, MAX_DATA_BYTES));
      return this.writeData(chunk.subarray(MAX_DATA_BYTES));
    }
    if (this.#sender.trySend(chunk)) return true;
    encodeHeader(header, FRAME.data, chunk.length);
    return this.#outbox.write(chunk, header);
  }

  writeFrame(frame: Buffer): void {
    if (this.#isCutOff) return;
    this.#sender.leave();
    this.#outbox.write(frame);
  }

  pause(): void {
    this.#isPaused = true;
    this.#receiver.setPaused(true);
    this.#socket.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#receiver.setPaused(false);
    if (this.#receiver.heldBytes < MAX_HELD_BYTES) this.#socket.resume();
  }

  /** Sends what is queued and half-closes the connection. Whatever arrives afterwards is read and dropped. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#sender.leave();
    this.#sender.gauge = undefined;
    if (!this.#socket.writableEnded) this.#outbox.end();
    this.#socket.resume();
  }

  // The lane calls the following methods.

  onJoined(streamId: StreamId): void {
    this.#lane = 'joined';
    this.#sender.streamId = streamId;
    this.#receiver.streamId = streamId;
  }

  onPiece(piece: Buffer): void {
    this.#receiver.pieceFromLane(piece);
  }

  onLeave(): void {
    this.#receiver.leaveFromLane();
    this.#settle();
    if (!this.#isPaused) this.resume();
  }

  onCredit(bytes: number): void {
    this.#sender.addCredit(bytes);
  }

  leaveLane(): void {
    this.#sender.leave();
  }

  /** A sender only half-closes, because the peer may have closed the lane after a `reset`, whose reason is still on its way. */
  onLaneClosed(): void {
    this.#isCutOff = this.#sender.isInLane;
    if (this.#isCutOff) this.#outbox.end();
    this.#sender.streamId = undefined;
    this.#sender.gauge = undefined;
    this.#receiver.streamId = undefined;
    this.#lane = 'closed';
    this.#settle();
  }

  #read(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#receiver.fromConnection(chunk);
    if (!this.#receiver.isLanesTurn) return;
    if (this.#receiver.heldBytes >= MAX_HELD_BYTES) this.#socket.pause();
    this.#settle();
  }

  /** Ends the tunnel when bytes are lost with its lane, or when the peer has closed it and all of its frames have had their turn. */
  #settle(): void {
    if (this.#isClosed) return;
    if (this.#lane === 'closed' && this.#receiver.isLanesTurn) this.#fail(new Error('the lane of the tunnel has closed'));
    else if (this.#hasPeerEnded && this.#receiver.heldBytes === 0) this.#events.onEnd(undefined);
  }

  #decode(decoder: FrameDecoder, chunk: Buffer): Buffer | undefined {
    if (this.#isClosed) return undefined;
    try {
      const rest = decoder.push(chunk);
      if (rest !== undefined && this.#lane === 'none') throw new FrameError('detour without a lane');
      return rest;
    } catch (error) {
      this.#fail(asFrameError(error));
      return undefined;
    }
  }

  #deliver(piece: Buffer): void {
    if (this.#isClosed) return;
    try {
      this.#events.onData(piece);
    } catch (error) {
      this.#fail(asFrameError(error));
    }
  }

  #fail(error: Error): void {
    this.#socket.destroy();
    this.#events.onEnd(error);
  }
}
