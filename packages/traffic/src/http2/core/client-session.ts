import { type Clock, TokenBucket } from '@lictor/base';
import { NO_ERROR, REFUSED_STREAM } from './frame.ts';
import { MAX_STREAMS, Session, type SessionOutput } from './session.ts';
import { MAX_CONCURRENT_STREAMS, type Setting } from './settings.ts';
import type { Stream, StreamEnd, StreamHandler } from './stream.ts';

/** A connection is retired at this stream, which is half of what a client has, and the highest that V8 keeps as a small integer. */
const LAST_STREAM_ID = 2 ** 30 - 1;
/**
 * A connection is retired when we reset more streams than this, because a server that takes them for an attack also ends the streams of
 * other callers. nghttp2 allows 1,000 at once, and then 33 a second.
 */
const RESETS = { burst: 200, perSecond: 30 };
/** All open streams may be cancelled at once, and together with that burst they must stay below the limit of nghttp2. */
const MAX_OPEN_STREAMS = 768;

export interface ClientSessionOwner {
  /** Called when the server's first SETTINGS frame has given the limit of concurrent streams. */
  onReady(): void;
  /** Called when the last open stream has closed, unless that ends the connection. */
  onIdle(): void;
  /** Called when the server has said that it takes no more streams. */
  onGoaway(): void;
}

/** The end of a connection that opens streams. */
export class ClientSession extends Session {
  readonly #owner: ClientSessionOwner;
  readonly #clock: Clock;
  readonly #resets = new TokenBucket(RESETS);
  /** Undefined until the server's first SETTINGS frame. */
  #streamLimit: number | undefined;
  #isRetired = false;

  constructor(output: SessionOutput, clock: Clock, owner: ClientSessionOwner) {
    super(output, clock, 'client', MAX_STREAMS);
    this.#owner = owner;
    this.#clock = clock;
  }

  get hasRoom(): boolean {
    return this.streams.size < (this.#streamLimit ?? 0) && !this.#isRetired && !this.isClosed;
  }

  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Whether the connection has carried streams, and carries none now. */
  get isIdleAfterUse(): boolean {
    return this.lastStreamId > 0 && this.streams.size === 0;
  }

  /** The caller must send the stream's head at once, because ids have to reach the server in their order. */
  openStream(handler: StreamHandler): Stream {
    this.lastStreamId += this.lastStreamId === 0 ? 1 : 2;
    if (this.lastStreamId === LAST_STREAM_ID) this.#isRetired = true;
    const stream = this.addStream(this.lastStreamId);
    stream.open(handler);
    return stream;
  }

  /** Opens no more streams, and ends the connection after the last one. */
  retire(): void {
    this.#isRetired = true;
    if (this.streams.size > 0 || this.isClosed) return;
    this.writer.goaway(0, NO_ERROR);
    this.shutDown(false);
  }

  override onSettings(settings: readonly Setting[]): void {
    super.onSettings(settings);
    const isFirst = this.#streamLimit === undefined;
    const limit = settings.findLast(([id]) => id === MAX_CONCURRENT_STREAMS)?.[1];
    this.#streamLimit = Math.min(limit ?? this.#streamLimit ?? MAX_OPEN_STREAMS, MAX_OPEN_STREAMS);
    if (isFirst) this.#owner.onReady();
  }

  /** The server promises that it has not processed the streams above `lastStreamId` (RFC 9113, section 6.8). */
  override onGoaway(lastStreamId: number, code: number): void {
    this.chargeForStreams();
    this.#owner.onGoaway();
    this.retire();
    for (const [, stream] of this.streams) if (stream.id > lastStreamId) this.endStream(stream, REFUSED_STREAM);
    super.onGoaway(lastStreamId, code);
  }

  /** A server can spoil only streams that we have chosen to open, so its faults need no limit. */
  override onViolation(): void {}

  override sendReset(streamId: number, code: number): void {
    super.sendReset(streamId, code);
    if (!this.#resets.take(this.#clock.monotonic())) this.#isRetired = true;
  }

  override onStreamClosed(stream: Stream, end: StreamEnd): void {
    super.onStreamClosed(stream, end);
    if (this.streams.size > 0 || this.isClosed) return;
    if (this.#isRetired) this.retire();
    else this.#owner.onIdle();
  }

  protected override streamForHeaders(streamId: number): Stream | undefined {
    // This limits interim responses, of which a stream can have any number.
    this.guard.countAnswer();
    return this.find(streamId);
  }

  protected override lastServedStreamId(): number {
    return 0;
  }

  /** A server may reset a stream or leave once its response is complete (section 8.1), which must not cut that response short. */
  protected override endStream(stream: Stream, end: StreamEnd): void {
    stream.deliverComplete();
    stream.close(end);
  }
}
