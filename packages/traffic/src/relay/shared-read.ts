import type { Socket } from 'node:net';
import { readInto } from '@lictor/base/system';
import { MAX_BUFFER_BYTES } from './buffer-pool.ts';
import { ReadPacer } from './read-pacer.ts';

/**
 * The largest socket read. With the 4 bytes of a tunnel's frame header it fills one write of whole TLS records. TLS passes on at most one
 * record of 16 KiB at a time.
 */
const READ_BYTES = MAX_BUFFER_BYTES - 4;
/** The room before the shared buffer, for a frame's header or the size of a chunk of HTTP/1.1. */
const HEAD_ROOM_BYTES = 64;
const memory = Buffer.allocUnsafeSlow(HEAD_ROOM_BYTES + READ_BYTES);
/** All sockets of the process share this buffer: reads are synchronous, and no handler keeps the bytes. */
const shared = memory.subarray(HEAD_ROOM_BYTES);

/**
 * Calls `onData` with every chunk that `socket` reads. The chunk is valid only until `onData` returns.
 *
 * Node allocates 64 KiB for each read, whatever its size. V8 counts them as external memory and collects the whole heap a dozen times a
 * second for them, which took 40 % of a sidecar's CPU time with 64-byte echoes as well as with bulk data.
 */
export function readShared(socket: Socket, onData: (chunk: Buffer) => void): void {
  // Delivers what was read before this call, and every chunk when the shared buffer cannot be used.
  socket.on('data', onData);
  const pacer = ReadPacer.current();
  const handle = readInto(socket, shared, (bytes) => {
    // Node may read on while the stream is paused, and these bytes must not overtake those that still wait in the stream.
    while (socket.readableLength > 0 && socket.read() !== null);
    onData(shared.subarray(0, bytes));
    if (handle !== undefined) pacer?.charge(handle, bytes);
    return true;
  });
}

/**
 * Returns the head and the chunk as one buffer without copying the chunk, if the chunk begins the shared buffer. The result is valid for as
 * long as the chunk.
 */
export function joinInPlace(head: Uint8Array, chunk: Uint8Array): Buffer | undefined {
  const start = HEAD_ROOM_BYTES - head.length;
  if (start < 0 || chunk.buffer !== shared.buffer || chunk.byteOffset !== shared.byteOffset) return undefined;
  memory.set(head, start);
  return memory.subarray(start, HEAD_ROOM_BYTES + chunk.length);
}
