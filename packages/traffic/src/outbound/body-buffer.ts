import type { BodySink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';

/** A copy of a request's body, for a handler that is called later or again. Its owner limits its size. */
export class BodyBuffer {
  size = 0;
  readonly #chunks: Buffer[] = [];
  #hasEnded = false;
  #trailers: HeaderList | undefined;

  write(chunk: Buffer): void {
    this.#chunks.push(Buffer.from(chunk));
    this.size += chunk.length;
  }

  end(trailers: HeaderList | undefined): void {
    this.#hasEnded = true;
    this.#trailers = trailers;
  }

  /** Returns whether the writer is to be resumed. */
  replay(sink: BodySink): boolean {
    let takesMore = true;
    for (const chunk of this.#chunks) takesMore = sink.write(chunk);
    if (this.#hasEnded) sink.end(this.#trailers);
    return takesMore && this.#chunks.length > 0;
  }
}
