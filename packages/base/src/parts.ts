/** Bytes in pieces of any size. */
export type Parts = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface Part {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly isLast: boolean;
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
