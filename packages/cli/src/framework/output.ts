import type { Writable } from 'node:stream';
import { MAX_UNREAD_BYTES, standardOutput } from '@lictor/base/system';
import type { Command } from './command.ts';
import type { Output } from './io.ts';

/** The process's standard output or standard error. */
export class ProcessOutput implements Output {
  readonly #descriptor: 1 | 2;
  readonly #onError: (error: Error) => void;
  #stream: Writable;
  #maxUnreadBytes = Infinity;

  constructor(descriptor: 1 | 2, onError: (error: Error) => void) {
    this.#descriptor = descriptor;
    this.#onError = onError;
    this.#stream = (descriptor === 1 ? process.stdout : process.stderr).on('error', onError);
  }

  /**
   * Keeps a stalled reader from blocking a long-running command. A command that prints results waits for the reader by `drained`, and one
   * that prints a log loses lines instead.
   */
  stopBlocking({ outlives, printsLog = outlives !== undefined }: Command): void {
    const stream = standardOutput(this.#descriptor);
    if (stream !== this.#stream) this.#stream = stream.on('error', this.#onError);
    // The warnings of Node, libraries and worker threads must not block either.
    if (this.#descriptor === 2) Object.defineProperty(process, 'stderr', { value: stream });
    if (printsLog) this.#maxUnreadBytes = MAX_UNREAD_BYTES;
  }

  write(chunk: string | Uint8Array): void {
    if (this.#stream.writableLength < this.#maxUnreadBytes) this.#stream.write(chunk);
  }

  drained(): Promise<void> | undefined {
    return this.#stream.writableNeedDrain ? this.flushed() : undefined;
  }

  /** Resolves when all output so far is written, or has failed. */
  flushed(): Promise<void> {
    if (this.#stream.writableLength === 0 && this.#stream.errored === null) return Promise.resolve();
    return new Promise((resolve) => this.#stream.write('', () => resolve()));
  }
}
