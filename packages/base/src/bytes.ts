/** Bytes in pieces of any size. */
export type Parts = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface Part {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly isLast: boolean;
}

/** Whether `bytes` has `part` at `start`. For a short part this loop is faster than a call of `Buffer.compare`. */
export function hasAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  if (start + part.length > bytes.length) return false;
  for (let at = 0; at < part.length; at++) if (bytes[start + at] !== part[at]) return false;
  return true;
}

/**
 * Returns bytes that can be kept for long: the view itself if it fills most of its buffer, or else a copy, because a view keeps its whole
 * buffer in memory. The bytes must never change.
 */
export function compactBytes(view: Uint8Array): Uint8Array {
  // The prototype's own method copies also a Buffer, and never into Node's shared pool.
  return 8 * view.length >= 7 * view.buffer.byteLength ? view : Uint8Array.prototype.slice.call(view);
}

/** Smaller buffers cost the collector little. */
const MIN_FREED_BYTES = 32 * 1024;

/**
 * Frees a large buffer at once, and leaves its views empty. V8 frees buffers only when it collects, and the copies of large writes made it collect
 * the whole heap several times a second. Only the sole owner may call this. A view of a part of a buffer is left alone.
 */
export function freeBytes({ buffer, length }: Uint8Array): void {
  if (length >= MIN_FREED_BYTES && length === buffer.byteLength && buffer instanceof ArrayBuffer) buffer.transfer(0);
}

/** Cuts a stream into parts of `partBytes`, of which the last may be shorter. An empty stream has one empty part. */
export async function* partsOf(content: Parts, partBytes: number): AsyncGenerator<Part, void> {
  let part = new Uint8Array(partBytes);
  let filled = 0;
  for await (let rest of content) {
    while (rest.length > 0) {
      if (filled === partBytes) {
        yield { bytes: part, isLast: false };
        [part, filled] = [new Uint8Array(partBytes), 0];
      }
      const taken = rest.subarray(0, partBytes - filled);
      part.set(taken, filled);
      filled += taken.length;
      rest = rest.subarray(taken.length);
    }
  }
  yield { bytes: part.subarray(0, filled), isLast: true };
}
