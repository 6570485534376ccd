import { ConnectionError, DEFAULT_WINDOW_BYTES, FLOW_CONTROL_ERROR, MAX_WINDOW_BYTES, PROTOCOL_ERROR } from './frame.ts';
import type { Output } from './frame-writer.ts';

export interface Sender {
  sendQueued(): void;
}

/** What the peer allows us to send (RFC 9113, section 6.9), and the streams that wait for the connection to take more. */
export class SendWindows {
  /** The peer's setting. Each stream keeps its window as a difference from it, and so follows a change. */
  initialStreamBytes = DEFAULT_WINDOW_BYTES;
  readonly #output: Output;
  readonly #waiting = new Set<Sender>();
  #connectionBytes = DEFAULT_WINDOW_BYTES;

  constructor(output: Output) {
    this.#output = output;
  }

  /** How many bytes of bodies the connection takes now. */
  get room(): number {
    return this.#output.isFull ? 0 : this.#connectionBytes;
  }

  spend(bytes: number): void {
    this.#connectionBytes -= bytes;
  }

  /** @throws ConnectionError */
  replenish(bytes: number): void {
    if (bytes === 0) throw new ConnectionError(PROTOCOL_ERROR, 'a window update is empty');
    this.#connectionBytes += bytes;
    if (this.#connectionBytes > MAX_WINDOW_BYTES) throw new ConnectionError(FLOW_CONTROL_ERROR, 'a window is too large');
    this.wake();
  }

  wait(sender: Sender): void {
    this.#waiting.add(sender);
  }

  forget(sender: Sender): void {
    this.#waiting.delete(sender);
  }

  /** The streams take turns: one that fills the connection again waits behind the others. */
  wake(): void {
    for (const sender of this.#waiting) {
      if (this.room === 0) return;
      this.#waiting.delete(sender);
      sender.sendQueued();
    }
  }
}
