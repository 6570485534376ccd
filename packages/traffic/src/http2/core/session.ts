import type { Clock } from '@lictor/base';
import { TransientMap } from '../../http/transient-map.ts';
import { MAX_BLOCK_BYTES } from './field-size.ts';
import { FloodGuard } from './flood-guard.ts';
import { type FrameHandler, FrameParser } from './frame-parser.ts';
import { FrameReader, type FrameSink } from './frame-reader.ts';
import { FrameWriter, type Output } from './frame-writer.ts';
import { ConnectionError, ENHANCE_YOUR_CALM, FLOW_CONTROL_ERROR, MAX_STREAM_ID, NO_ERROR, PREFACE, PROTOCOL_ERROR } from './frame.ts';
import { HpackDecoder } from './hpack-decoder.ts';
import { MessageHead } from './message-head.ts';
import { MIN_STREAM_WINDOW_BYTES, ReceiveWindows } from './receive-windows.ts';
import { SendWindows } from './send-windows.ts';
import {
  ENABLE_PUSH,
  HEADER_TABLE_SIZE,
  INITIAL_WINDOW_SIZE,
  MAX_CONCURRENT_STREAMS,
  MAX_HEADER_LIST_SIZE,
  type Setting,
} from './settings.ts';
import { Stream, type StreamEnd, type StreamLink } from './stream.ts';

export const MAX_STREAMS = 1024;
/**
 * The input that a connection may handle in one turn of the event loop, so that it cannot hold up the others. A frame counts 1, and a
 * header block counts by its decoded size too. That makes about 200 small requests.
 */
const WORK_PER_TURN = 4096;
const WORK_PER_BLOCK = 16;
const BLOCK_BYTES_PER_WORK = 256;

/** The transport of a session. */
export interface SessionOutput extends Output {
  /** Closes the connection after what was written. The session has ended, by a violation or not. */
  shutDown(isViolation: boolean): void;
}

/**
 * What the two ends of a connection have in common: settings, flow control, limits, and the way of each frame to its stream. It does no
 * I/O and sets no timer. `ServerSession` and `ClientSession` add who opens streams, and how a connection ends.
 */
export abstract class Session implements FrameSink, FrameHandler, StreamLink {
  readonly writer: FrameWriter;
  readonly sendWindows: SendWindows;
  readonly receiveWindows: ReceiveWindows;
  readonly guard: FloodGuard;
  isClosed = false;
  /** How many of our SETTINGS frames the peer has not acknowledged yet. */
  pendingSettings = 0;
  protected readonly streams = new TransientMap<number, Stream>();
  /** The highest stream that the client has opened. */
  protected lastStreamId = 0;
  readonly #output: SessionOutput;
  readonly #clock: Clock;
  readonly #reader: FrameReader;
  readonly #parser = new FrameParser(this);
  readonly #hpack = new HpackDecoder();
  /** Undefined once the first round trip has been measured. */
  #startedAtMs: number | undefined;
  #work = 0;

  constructor(output: SessionOutput, clock: Clock, role: 'client' | 'server', maxStreams: number) {
    this.#output = output;
    this.#clock = clock;
    this.#reader = new FrameReader(this, role === 'server');
    this.writer = new FrameWriter(output);
    this.guard = new FloodGuard(clock);
    this.sendWindows = new SendWindows(output);
    this.receiveWindows = new ReceiveWindows(this.writer, (bytes) => this.sendSettings([[INITIAL_WINDOW_SIZE, bytes]]));
    this.#startedAtMs = clock.monotonic();
    if (role === 'client') this.writer.raw(PREFACE);
    this.sendSettings([
      [ENABLE_PUSH, 0],
      [MAX_CONCURRENT_STREAMS, Math.min(maxStreams, MAX_STREAM_ID)],
      [INITIAL_WINDOW_SIZE, MIN_STREAM_WINDOW_BYTES],
      [MAX_HEADER_LIST_SIZE, MAX_BLOCK_BYTES],
    ]);
    this.receiveWindows.openConnection();
  }

  get openStreams(): number {
    return this.streams.size;
  }

  get isBusy(): boolean {
    return this.#work >= WORK_PER_TURN || this.isClosed;
  }

  /** Handles input, and returns how many bytes it has taken. The rest has to wait for `beginTurn`. */
  receive(chunk: Buffer): number {
    try {
      const taken = this.isClosed ? 0 : this.#reader.read(chunk);
      if (!this.isClosed) return taken;
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.writer.goaway(this.lastServedStreamId(), error.code, error.message);
      this.shutDown(true);
    }
    return chunk.length;
  }

  beginTurn(): void {
    this.#work = 0;
  }

  sendSettings(settings: readonly Setting[]): void {
    this.pendingSettings++;
    this.writer.settings(settings);
  }

  sendReset(streamId: number, code: number): void {
    this.writer.reset(streamId, code);
  }

  /** Closes all streams, because the connection is gone. */
  close(): void {
    this.isClosed = true;
    for (const [, stream] of this.streams) this.endStream(stream, 'lost');
  }

  onFrame(bytes: Buffer, start: number, end: number): void {
    this.#work++;
    this.#parser.parse(bytes, start, end);
  }

  onHeaders(streamId: number, block: Buffer, start: number, end: number, endsStream: boolean): void {
    // Every block is decoded, whatever becomes of its stream, because it may change the table (RFC 9113, section 4.3).
    const fields = this.#hpack.decode(block, start, end);
    this.#work += WORK_PER_BLOCK + Math.floor(this.#hpack.decodedBytes / BLOCK_BYTES_PER_WORK);
    const stream = this.streamForHeaders(streamId);
    if (fields === undefined) stream?.refuse(ENHANCE_YOUR_CALM);
    else stream?.receiveHeaders(new MessageHead(fields), endsStream);
  }

  onData(streamId: number, chunk: Buffer, flowBytes: number, endsStream: boolean): void {
    const stream = this.find(streamId);
    if (chunk.length === 0 && (!endsStream || stream === undefined)) this.guard.countAnswer();
    this.receiveWindows.onArrived(flowBytes);
    stream?.receiveData(chunk, flowBytes, endsStream);
    if (this.receiveWindows.isOverrun(this.streams.size)) throw new ConnectionError(FLOW_CONTROL_ERROR, 'the windows are ignored');
  }

  onReset(streamId: number, code: number): void {
    const stream = this.find(streamId);
    if (stream === undefined) this.guard.countAnswer();
    else this.endStream(stream, code);
  }

  onWindowUpdate(streamId: number, bytes: number): void {
    this.guard.countAnswer();
    if (streamId === 0) this.sendWindows.replenish(bytes);
    else this.find(streamId)?.receiveWindowUpdate(bytes);
  }

  onSettings(settings: readonly Setting[]): void {
    this.guard.countOverhead();
    const formerWindow = this.sendWindows.initialStreamBytes;
    for (const [id, value] of settings) {
      if (id === HEADER_TABLE_SIZE) this.writer.hpack.limitTable(value);
      if (id === INITIAL_WINDOW_SIZE) this.sendWindows.initialStreamBytes = value;
    }
    this.writer.settingsAck();
    if (this.sendWindows.initialStreamBytes <= formerWindow) return;
    this.chargeForStreams();
    for (const [, stream] of this.streams) stream.onWindowWidened();
  }

  onSettingsAck(): void {
    if (this.pendingSettings === 0) return this.guard.countOverhead();
    this.pendingSettings--;
    if (this.#startedAtMs !== undefined) this.receiveWindows.fitToRoundTrip(this.#clock.monotonic() - this.#startedAtMs);
    this.#startedAtMs = undefined;
  }

  onPing(payload: Buffer, isAck: boolean): void {
    this.guard.countAnswer();
    if (!isAck) this.writer.ping(payload, true);
  }

  onGoaway(_lastStreamId: number, code: number): void {
    this.guard.countOverhead();
    if (code !== NO_ERROR) this.shutDown(true);
  }

  onIgnored(): void {
    this.guard.countAnswer();
  }

  abstract onViolation(): void;

  onStreamClosed(stream: Stream, _end: StreamEnd): void {
    this.streams.delete(stream.id);
  }

  /** Returns the stream that a header block belongs to, or undefined when the block is ignored. @throws ConnectionError */
  protected abstract streamForHeaders(streamId: number): Stream | undefined;

  /** The last stream of the peer that we may have processed, for a GOAWAY. */
  protected abstract lastServedStreamId(): number;

  /** Closes a stream that the peer has reset, or whose connection is gone. */
  protected abstract endStream(stream: Stream, end: StreamEnd): void;

  /** Counts the work of a frame that concerns every open stream. */
  protected chargeForStreams(): void {
    this.#work += this.streams.size;
  }

  protected addStream(streamId: number): Stream {
    const stream = new Stream(streamId, this);
    this.streams.set(streamId, stream);
    return stream;
  }

  /** Returns undefined for a stream that has closed, whose frames may still be on their way (section 5.1). @throws ConnectionError */
  protected find(streamId: number): Stream | undefined {
    if (streamId > this.lastStreamId || streamId % 2 === 0) throw new ConnectionError(PROTOCOL_ERROR, 'a frame names an idle stream');
    return this.streams.get(streamId);
  }

  protected shutDown(isViolation: boolean): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#output.shutDown(isViolation);
    this.close();
  }
}
