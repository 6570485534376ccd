import { type Clock, TokenBucket } from '@lictor/base';
import { ConnectionError, ENHANCE_YOUR_CALM } from './frame.ts';

/** The rate is above that of nghttp2, since a sidecar passes on the cancellations of many clients. */
const RESETS = { burst: 2048, perSecond: 512 };
const OVERHEAD_FRAMES = { burst: 4096, perSecond: 1024 };
/** A receiver may answer each frame of a message with window updates and a PING, and may return the window in small steps. */
const CREDIT_PER_FRAME = 8;
const BYTES_PER_CREDIT = 64;
const MAX_CREDIT = 65_536;

/** Limits the frames that cost us work and bring no message forward (RFC 9113, section 10.5). */
export class FloodGuard {
  readonly #clock: Clock;
  readonly #resets = new TokenBucket(RESETS);
  readonly #overhead = new TokenBucket(OVERHEAD_FRAMES);
  /** How many frames the peer may send in answer to ours, without regard to their rate. */
  #credit = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Notes that a frame of a message was sent. */
  earn(bodyBytes: number): void {
    this.#credit = Math.min(this.#credit + CREDIT_PER_FRAME + Math.floor(bodyBytes / BYTES_PER_CREDIT), MAX_CREDIT);
  }

  /** Allows for the frames that the peer has sent before it could see our GOAWAY. */
  expectFramesInFlight(): void {
    this.#credit = MAX_CREDIT;
  }

  /** Counts a frame that our own frames may have caused. @throws ConnectionError */
  countAnswer(): void {
    if (this.#credit > 0) this.#credit--;
    else this.countOverhead();
  }

  /** Counts a frame that nothing of ours has caused. @throws ConnectionError */
  countOverhead(): void {
    if (!this.#overhead.take(this.#clock.monotonic())) throw new ConnectionError(ENHANCE_YOUR_CALM, 'too many frames without a message');
  }

  /**
   * Counts a stream that the client has reset (CVE-2023-44487), or has made us reset (CVE-2025-8671). Both free its place among the
   * concurrent streams while its work may go on. Returns whether the client stays within the limit.
   */
  allowsReset(): boolean {
    return this.#resets.take(this.#clock.monotonic());
  }
}
