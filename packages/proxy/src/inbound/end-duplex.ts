import { Duplex } from 'node:stream';
import { type ByteEnd, REFUSAL } from '@lictor/traffic/internal';

/** Wraps a tunnel's stream in a paused `Duplex`, so that HTTP can be served on it as on a socket. */
export class EndDuplex extends Duplex {
  bytesRead = 0;
  bytesWritten = 0;
  readonly #end: ByteEnd;
  #onDrain: (() => void) | undefined;

  constructor(end: ByteEnd) {
    super({ allowHalfOpen: true });
    this.#end = end;
    this.pause();
    end.attach({
      onData: (chunk) => {
        this.bytesRead += chunk.length;
        if (!this.push(Buffer.from(chunk))) end.pause();
      },
      onFinish: () => this.push(null),
      onDrain: () => {
        const waiting = this.#onDrain;
        this.#onDrain = undefined;
        waiting?.();
      },
      onClosed: () => this.destroy(),
    });
  }

  override _read(): void {
    this.#end.resume();
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.bytesWritten += chunk.length;
    if (this.#end.write(chunk)) done();
    else this.#onDrain = done;
  }

  override _final(done: () => void): void {
    this.#end.finish();
    done();
  }

  override _destroy(error: Error | null, done: () => void): void {
    this.#end.abort({ code: REFUSAL.reset, reason: error?.message ?? 'connection closed' });
    done();
  }
}
