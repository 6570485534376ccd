import type { Http2Session, Http2Stream } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock } from '@lictor/protocol';
import { Wire } from './wire.ts';

const MIB = 1024 * 1024;
export const MIN_STREAM_WINDOW_BYTES = 256 * 1024;
/** The largest window of a stream, which is the same as in Envoy. */
const MAX_STREAM_WINDOW_BYTES = 16 * MIB;
/** A stream's window is sized for the data that arrives at about 1 Gbit/s during one round trip. */
const WINDOW_BYTES_PER_MS = 128 * 1024;
/** The windows narrow when the streams of a connection hold more than this for slow readers, and widen again at half of it. */
const MAX_UNREAD_BYTES = 64 * MIB;
/** The most that a stream with a narrow window can hold: the window, plus what Node buffers before it stops sending window updates. */
const NARROW_STREAM_BYTES = MIN_STREAM_WINDOW_BYTES + 128 * 1024;
/** The unread bytes are added up each time that streams with slow readers have received this much. */
const CHECK_INTERVAL_BYTES = MIB;

/**
 * Sizes the flow-control windows, which limit how much the peer may send before we have passed it on (RFC 9113, section 5.2.3).
 *
 * 1. The windows follow the round-trip time of the first SETTINGS frame. A slow round trip gets wide windows. A fast one reaches the same
 *    throughput with narrow windows, and so buffers little.
 * 2. Node replenishes the connection's window as soon as data arrives, so a stalled stream never holds up the others. For the same reason
 *    that window does not limit memory. The streams' windows do: they narrow while too much is unread.
 */
export class ReceiveWindows {
  readonly #session: Http2Session;
  readonly #socket: Duplex;
  /** The open streams whose reader has fallen behind at some time. */
  readonly #slowStreams = new Set<Http2Stream>();
  #wideBytes = MIN_STREAM_WINDOW_BYTES;
  #isNarrowed = false;
  #uncheckedBytes = 0;

  constructor(session: Http2Session, socket: Duplex, clock: Clock) {
    this.#session = session;
    this.#socket = socket;
    const startedMs = clock.monotonic();
    session.once('connect', () => this.#setConnectionWindow());
    session.once('localSettings', () => this.#fitToRoundTrip(clock.monotonic() - startedMs));
  }

  /** Pauses a stream until its reader resumes it, and from now on counts its unread bytes. */
  pause(stream: Http2Stream): void {
    stream.pause();
    if (this.#slowStreams.has(stream) || stream.destroyed) return;
    this.#slowStreams.add(stream);
    // A paused stream emits no event for the data that it receives, so `push` is wrapped to count it.
    const push = stream.push.bind(stream);
    stream.push = (chunk: Buffer | null) => {
      this.#uncheckedBytes += chunk?.length ?? 0;
      if (this.#uncheckedBytes >= CHECK_INTERVAL_BYTES) this.#checkUnread();
      return push(chunk);
    };
    stream.once('close', () => {
      this.#slowStreams.delete(stream);
      if (this.#isNarrowed) this.#checkUnread();
    });
  }

  get #connectionBytes(): number {
    return 2 * this.#wideBytes;
  }

  #fitToRoundTrip(roundTripMs: number): void {
    const bytes = Math.min(Math.floor(roundTripMs * WINDOW_BYTES_PER_MS), MAX_STREAM_WINDOW_BYTES);
    if (bytes <= MIN_STREAM_WINDOW_BYTES) return;
    this.#wideBytes = bytes;
    this.#setConnectionWindow();
    this.#setStreamWindows();
  }

  #checkUnread(): void {
    this.#uncheckedBytes = 0;
    let unreadBytes = 0;
    for (const stream of this.#slowStreams) unreadBytes += stream.readableLength;
    // Narrower windows apply only once the peer has acknowledged them. A peer that does so cannot exceed this bound, even with all the data
    // that was in flight, so a peer that exceeds it loses its connection.
    const inFlightBytes = this.#connectionBytes + CHECK_INTERVAL_BYTES;
    if (unreadBytes > MAX_UNREAD_BYTES + inFlightBytes + this.#slowStreams.size * NARROW_STREAM_BYTES) return void this.#socket.destroy();
    const isNarrowed = unreadBytes > (this.#isNarrowed ? MAX_UNREAD_BYTES / 2 : MAX_UNREAD_BYTES);
    if (isNarrowed === this.#isNarrowed) return;
    this.#isNarrowed = isNarrowed;
    this.#setStreamWindows();
  }

  #setConnectionWindow(): void {
    if (this.#session.destroyed) return;
    this.#session.setLocalWindowSize(this.#connectionBytes);
    // The extra mebibyte is for headers and other frames, which flow control does not count.
    if (this.#socket instanceof Wire) this.#socket.readAheadBytes = this.#connectionBytes + MIB;
  }

  /** The setting also changes the windows of the streams that are open (RFC 9113, section 6.9.2). */
  #setStreamWindows(): void {
    if (this.#session.destroyed) return;
    this.#session.settings({ initialWindowSize: this.#isNarrowed ? MIN_STREAM_WINDOW_BYTES : this.#wideBytes });
  }
}
