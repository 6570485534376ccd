import type { BodySink } from '../http/exchange.ts';
import type { HeaderList } from '../http/headers.ts';

/** A copy of a body, for a sink that gets it later or again. The buffer has no limit of its own: its owner must watch `size`. */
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

  /** Writes the buffered body to the sink. Returns whether the original writer should be resumed. */
  replay(sink: BodySink): boolean {
    let takesMore = true;
    for (const chunk of this.#chunks) takesMore = sink.write(chunk);
    if (this.#hasEnded) sink.end(this.#trailers);
    return takesMore && this.#chunks.length > 0;
  }
}
