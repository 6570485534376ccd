import type { Readable } from 'node:stream';
import { ByteBudget } from './byte-budget.ts';

/**
 * Limits the bytes that all calls together have sent and no method has read yet. Without it, every stream could hold a request of the largest
 * size that it never completes. The requests of proxies are small and read at once, so they are the last to be affected.
 */
export class ReceiveBudget {
  readonly #budget: ByteBudget<Readable>;

  constructor(maxBytes: number) {
    this.#budget = new ByteBudget(maxBytes, (stream) => stream.destroy());
  }

  /** Counts what a paused stream delivers. Returns the function that takes back the bytes of a message when it has been read. */
  watch(stream: Readable, unreadBytes = 0): (bytes: number) => void {
    const add = (bytes: number): void => this.#budget.set(stream, Math.max(0, this.#budget.get(stream) + bytes));
    stream.on('data', ({ length }: Buffer) => add(length));
    stream.once('close', () => this.#budget.set(stream, 0));
    add(unreadBytes);
    return (bytes) => add(-bytes);
  }
}
