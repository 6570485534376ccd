/** The largest buffer, and so the largest write. A system call and the peer's wake-up cost about as much as encrypting 32 KiB. */
export const MAX_BUFFER_BYTES = 256 * 1024;
const MIN_BUFFER_BYTES = 32 * 1024;
/** Limits what an idle proxy keeps. With 1 MiB, 8 bulk streams made V8 collect the heap for the rest. */
const MAX_KEPT_BYTES = 4 * 1024 * 1024;

/** The buffer that was released last comes last, and is the most likely to be in the processor's cache. */
const kept: Buffer[] = [];
let keptBytes = 0;

/** Returns a buffer with arbitrary content that holds at least `bytes`, or `MAX_BUFFER_BYTES` if that is less. */
export function acquireBuffer(bytes: number): Buffer {
  let size = MIN_BUFFER_BYTES;
  while (size < bytes && size < MAX_BUFFER_BYTES) size *= 2;
  const position = kept.findLastIndex(({ length }) => length >= size);
  const found = position < 0 ? undefined : kept.splice(position, 1)[0];
  keptBytes -= found?.length ?? 0;
  return found ?? Buffer.allocUnsafeSlow(size);
}

/** Returns a buffer to the pool. The caller must hold the last reference to it. */
export function releaseBuffer(buffer: Buffer): void {
  kept.push(buffer);
  keptBytes += buffer.length;
  while (keptBytes > MAX_KEPT_BYTES) keptBytes -= kept.shift()?.length ?? 0;
}
