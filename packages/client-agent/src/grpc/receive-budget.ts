import type { Readable } from 'node:stream';

/**
 * Limits the bytes that all calls together have sent and no method has read yet. Without it, every stream could hold
 * a request of the largest size that it never completes.
 */
export class ReceiveBudget {
  readonly #maxBytes: number;
  readonly #held = new Map<Readable, number>();
  #totalBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Counts what a paused stream delivers. Returns the function that takes back the bytes of a message when it has been read. */
  watch(stream: Readable, unreadBytes = 0): (bytes: number) => void {
    const charge = (bytes: number): void => {
      this.#add(stream, bytes);
      while (this.#totalBytes > this.#maxBytes) this.#endLargest();
    };
    stream.on('data', ({ length }: Buffer) => charge(length));
    stream.once('close', () => this.#add(stream, Number.NEGATIVE_INFINITY));
    charge(unreadBytes);
    return (bytes) => this.#add(stream, -bytes);
  }

  #add(stream: Readable, bytes: number): void {
    const before = this.#held.get(stream) ?? 0;
    const after = Math.max(0, before + bytes);
    this.#totalBytes += after - before;
    if (after === 0) this.#held.delete(stream);
    else this.#held.set(stream, after);
  }

  /** The requests of proxies are small and read at once, so they are the last to be affected. */
  #endLargest(): void {
    const [stream, bytes] = this.#held.entries().reduce((largest, each) => (each[1] > largest[1] ? each : largest));
    this.#add(stream, -bytes);
    stream.destroy();
  }
}
