import { DEFAULT_WINDOW_BYTES } from './frame.ts';
import type { FrameWriter } from './frame-writer.ts';

const MIB = 1024 * 1024;
export const MIN_STREAM_WINDOW_BYTES = 256 * 1024;
/** A window is replenished in steps of this size, which leaves even the narrowest one half open. */
export const UPDATE_BYTES = MIN_STREAM_WINDOW_BYTES / 2;
/** The largest window of a stream, which is the same as in Envoy. */
const MAX_STREAM_WINDOW_BYTES = 16 * MIB;
/** A stream's window is sized for the data that arrives at about 1 Gbit/s during one round trip. */
const WINDOW_BYTES_PER_MS = 128 * 1024;
/** The windows narrow when the streams of a connection hold more than this for slow readers, and widen again at half of it. */
const MAX_UNREAD_BYTES = 64 * MIB;

/**
 * Sizes the flow-control windows, which limit how much the peer may send before we have passed it on (RFC 9113, section 5.2.3).
 *
 * 1. The windows follow the round-trip time of the first SETTINGS frame. A slow round trip gets wide windows. A fast one reaches the same
 *    throughput with narrow windows, and so buffers little.
 * 2. The connection's window is replenished as soon as data arrives, so a stalled stream never holds up the others. For the same reason
 *    that window does not limit memory. The streams' windows do: they narrow while too much is unread.
 */
export class ReceiveWindows {
  /** The widest window that a stream has had, and so the most that it may have outstanding. */
  wideBytes = MIN_STREAM_WINDOW_BYTES;
  readonly #writer: FrameWriter;
  readonly #announce: (streamWindowBytes: number) => void;
  #connectionBytes = DEFAULT_WINDOW_BYTES;
  /** The bytes that have arrived since the connection's window was last replenished. */
  #owedBytes = 0;
  #unreadBytes = 0;
  #isNarrowed = false;

  /** `announce` sends the setting, which also changes the windows of the streams that are open (section 6.9.2). */
  constructor(writer: FrameWriter, announce: (streamWindowBytes: number) => void) {
    this.#writer = writer;
    this.#announce = announce;
  }

  /** Widens the connection's window to twice that of a stream. */
  openConnection(): void {
    this.#writer.windowUpdate(0, 2 * this.wideBytes - this.#connectionBytes);
    this.#connectionBytes = 2 * this.wideBytes;
  }

  fitToRoundTrip(roundTripMs: number): void {
    const bytes = Math.min(Math.floor(roundTripMs * WINDOW_BYTES_PER_MS), MAX_STREAM_WINDOW_BYTES);
    if (bytes <= this.wideBytes) return;
    this.wideBytes = bytes;
    this.openConnection();
    if (!this.#isNarrowed) this.#announce(bytes);
  }

  onArrived(bytes: number): void {
    this.#owedBytes += bytes;
    if (this.#owedBytes < UPDATE_BYTES) return;
    this.#writer.windowUpdate(0, this.#owedBytes);
    this.#owedBytes = 0;
  }

  /** Counts bytes that a stream holds for its reader or, with a negative number, holds no longer. */
  addUnread(bytes: number): void {
    this.#unreadBytes += bytes;
    const isNarrowed = this.#unreadBytes > (this.#isNarrowed ? MAX_UNREAD_BYTES / 2 : MAX_UNREAD_BYTES);
    if (isNarrowed === this.#isNarrowed) return;
    this.#isNarrowed = isNarrowed;
    if (this.wideBytes > MIN_STREAM_WINDOW_BYTES) this.#announce(isNarrowed ? MIN_STREAM_WINDOW_BYTES : this.wideBytes);
  }

  /** Whether the peer ignores the narrower windows. One that obeys them stays below this bound, even with all that was in flight. */
  isOverrun(streams: number): boolean {
    return this.#unreadBytes > MAX_UNREAD_BYTES + MIB + this.#connectionBytes + streams * MIN_STREAM_WINDOW_BYTES;
  }
}
