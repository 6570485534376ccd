import { type Clock, doneWithin } from '@lictor/base';

/** Consul's size of a piece, and the time for which a smaller one waits for more. */
export const PIECE_BYTES = 4096;
const FLUSH_MS = 500;
const NOTHING = Buffer.alloc(0);

/** Passes on the first `maxBytes` and then the note. The rest is read and dropped, so that the program is not held up. */
export async function* truncateOutput(output: AsyncIterable<Buffer>, maxBytes: number, note: string): AsyncGenerator<Buffer> {
  let room = maxBytes;
  for await (const data of output) {
    if (room >= 0) yield data.length <= room ? data : Buffer.concat([data.subarray(0, room), Buffer.from(note)]);
    room -= data.length;
  }
}

/** Cuts a program's output into pieces for the KV store. After `heartbeatMs` without output it yields an empty one. */
export async function* inPieces(output: AsyncIterable<Buffer>, heartbeatMs: number, clock: Clock): AsyncGenerator<Buffer> {
  const reader = output[Symbol.asyncIterator]();
  let next = reader.next();
  let pending: Buffer = NOTHING;
  let dueMs = clock.monotonic() + heartbeatMs;
  for (;;) {
    if (pending.length < PIECE_BYTES && (await doneWithin(clock, Math.max(0, dueMs - clock.monotonic()), next))) {
      const read = await next;
      if (read.done === true) break;
      pending = Buffer.concat([pending, read.value]);
      dueMs = Math.min(dueMs, clock.monotonic() + FLUSH_MS);
      next = reader.next();
      continue;
    }
    yield pending.subarray(0, PIECE_BYTES);
    pending = pending.subarray(PIECE_BYTES);
    dueMs = clock.monotonic() + (pending.length === 0 ? heartbeatMs : Math.min(heartbeatMs, FLUSH_MS));
  }
  if (pending.length > 0) yield pending;
}
