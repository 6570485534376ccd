import type { Writable } from 'node:stream';
import { SliceQueue, systemClock } from '@lictor/base/system';

/** The system takes megabytes in one call, and blocks the event loop while it finds the memory for them. */
export const PIECE_BYTES = 256 * 1024;

const slices = new SliceQueue(systemClock);

/** Writes a body in pieces, between which the event loop runs. Resolves when the connection has taken all of them, or has closed. */
export async function writeLong(output: Writable, body: string | Buffer): Promise<void> {
  const bytes = typeof body === 'string' ? Buffer.from(body) : body;
  for (let start = 0; start < bytes.length && !output.destroyed; start += PIECE_BYTES) {
    await writeAndWait(output, bytes.subarray(start, start + PIECE_BYTES));
    await slices.turn();
  }
}

/** Resolves when the output has taken the chunk, or has closed. */
export async function writeAndWait(output: Writable, chunk: string | Uint8Array): Promise<void> {
  const { promise: isOver, resolve } = Promise.withResolvers<unknown>();
  output.once('close', resolve).write(chunk, resolve);
  await isOver;
  output.off('close', resolve);
}
