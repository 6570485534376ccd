/** A buffer holds two socket reads of 64 KiB. */
const BUFFER_BYTES = 128 * 1024;
/** Limits what an idle proxy keeps to 4 MiB. With only 8 buffers, 8 bulk streams made V8 collect the heap for the rest. */
const MAX_KEPT = 32;

const kept: Buffer[] = [];

/** Returns a buffer of 128 KiB with arbitrary content. */
export function acquireBuffer(): Buffer {
  return kept.pop() ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
}

/** Returns a buffer to the pool. The caller must hold the last reference to it. */
export function releaseBuffer(buffer: Buffer): void {
  if (kept.length < MAX_KEPT) kept.push(buffer);
}
