import type { Clock } from '@lictor/base';
import { ConnectionError, MAX_STREAM_ID, NO_ERROR, PROTOCOL_ERROR, REFUSED_STREAM } from './frame.ts';
import { Session, type SessionOutput } from './session.ts';
import type { Stream, StreamEnd, StreamHandler } from './stream.ts';

const DRAIN_PING = Buffer.from('draining');

export interface ServerSessionOwner {
  /** Returns the handler for a stream that the client has opened. */
  onStream(stream: Stream): StreamHandler;
  /** Called when the last open stream has closed, unless that ends the connection. */
  onIdle(): void;
  /** Called when the client has said that it will leave. */
  onGoaway(): void;
  /** Called when the final GOAWAY has been sent. */
  onClosing(): void;
}

/** The end of a connection that accepts streams. */
export class ServerSession extends Session {
  readonly #owner: ServerSessionOwner;
  readonly #maxStreams: number;
  /** The highest stream that was reset or ignored. Trailers for a closed stream can be on their way only up to here. */
  #lastAbandonedId = 0;
  /** The stream that the final GOAWAY has named. */
  #finalStreamId: number | undefined;
  #isDraining = false;

  constructor(output: SessionOutput, clock: Clock, maxStreams: number, owner: ServerSessionOwner) {
    super(output, clock, 'server', maxStreams);
    this.#owner = owner;
    this.#maxStreams = maxStreams;
  }

  /**
   * Sends two GOAWAY frames, as RFC 9113, section 6.8 advises. The first asks the client to open no more streams, and is followed by a
   * PING. The answer to that PING shows that all streams in flight have arrived, and only then does the second GOAWAY name the last stream.
   */
  drain(): void {
    if (this.#isDraining || this.#finalStreamId !== undefined) return;
    this.#isDraining = true;
    this.writer.goaway(MAX_STREAM_ID, NO_ERROR);
    this.writer.ping(DRAIN_PING, false);
  }

  /** Sends the final GOAWAY. The connection ends with the last of the streams that are open. */
  refuseNewStreams(): void {
    if (this.#finalStreamId !== undefined || this.isClosed) return;
    this.#finalStreamId = this.lastStreamId;
    this.writer.goaway(this.#finalStreamId, NO_ERROR);
    this.#owner.onClosing();
    if (this.streams.size === 0) this.shutDown(false);
  }

  override onPing(payload: Buffer, isAck: boolean): void {
    super.onPing(payload, isAck);
    if (isAck && this.#isDraining && payload.equals(DRAIN_PING)) this.refuseNewStreams();
  }

  override onGoaway(lastStreamId: number, code: number): void {
    super.onGoaway(lastStreamId, code);
    this.#owner.onGoaway();
  }

  /** A client that resets too many streams gets no new ones. Its other streams finish, since they may be those of a sidecar's other callers. */
  override onViolation(): void {
    if (!this.guard.allowsReset()) this.refuseNewStreams();
  }

  override onStreamClosed(stream: Stream, end: StreamEnd): void {
    super.onStreamClosed(stream, end);
    if (end !== 'complete') this.#lastAbandonedId = Math.max(this.#lastAbandonedId, stream.id);
    if (this.streams.size > 0 || this.isClosed) return;
    if (this.#finalStreamId === undefined) this.#owner.onIdle();
    else this.shutDown(false);
  }

  protected override streamForHeaders(streamId: number): Stream | undefined {
    if (streamId > this.lastStreamId && streamId % 2 === 1) return this.#accept(streamId);
    const stream = this.find(streamId);
    if (stream !== undefined) return stream;
    if (streamId > this.#lastAbandonedId) throw new ConnectionError(PROTOCOL_ERROR, 'a stream id is used again or out of order');
    this.guard.countAnswer();
    return undefined;
  }

  protected override lastServedStreamId(): number {
    return this.#finalStreamId ?? this.lastStreamId;
  }

  protected override endStream(stream: Stream, end: StreamEnd): void {
    stream.close(end);
    if (end === 'lost' || this.#finalStreamId !== undefined) return;
    this.onViolation();
    // A proxy passes on the cancellations of its callers, and many more of them may be on their way.
    if (this.#finalStreamId !== undefined) this.guard.expectFramesInFlight();
  }

  #accept(streamId: number): Stream | undefined {
    this.lastStreamId = streamId;
    if (this.#finalStreamId === undefined && this.streams.size < this.#maxStreams) {
      const stream = this.addStream(streamId);
      stream.open(this.#owner.onStream(stream));
      return stream;
    }
    this.#lastAbandonedId = streamId;
    if (this.#finalStreamId === undefined) {
      this.writer.reset(streamId, REFUSED_STREAM);
      this.onViolation();
    } else {
      this.guard.countAnswer();
    }
    return undefined;
  }
}
