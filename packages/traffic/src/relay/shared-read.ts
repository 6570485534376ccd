import type { Socket } from 'node:net';
import { MAX_BUFFER_BYTES } from './buffer-pool.ts';
import { type PacedHandle, ReadPacer } from './read-pacer.ts';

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

type ReadCallback = (bytes: number, buffer: Buffer) => boolean;

/** The socket's properties that the documented option `onread` sets. Accepted sockets cannot be given that option. */
interface ReadSlots {
  readonly buffer: symbol;
  readonly callback: symbol;
}

/** The symbols are the same for all sockets of a process. */
let slots: ReadSlots | undefined;

/**
 * Calls `onData` with every chunk that `socket` reads. The chunk is valid only until `onData` returns.
 *
 * Node allocates 64 KiB for each read, whatever its size. V8 counts them as external memory and collects the whole heap a dozen times a
 * second for them, which took 40 % of a sidecar's CPU time with 64-byte echoes as well as with bulk data. The option `onread` of
 * `net.connect` and `tls.connect` reads into the caller's buffer instead. This function sets the same properties as that option, which
 * works for accepted sockets too. On a Node version without these properties, sockets read as usual and more slowly.
 */
export function readShared(socket: Socket, onData: (chunk: Buffer) => void): void {
  // Delivers what was read before this call, and every chunk when the shared buffer cannot be used.
  socket.on('data', onData);
  slots ??= readSlotsOf(socket);
  const handle = handleOf(socket);
  if (slots === undefined || handle === undefined) return;
  const pacer = ReadPacer.current();
  const callback: ReadCallback = (bytes, buffer) => {
    onData(buffer.subarray(0, bytes));
    pacer?.charge(handle, bytes);
    return true;
  };
  Reflect.set(socket, slots.buffer, shared);
  Reflect.set(socket, slots.callback, callback);
  handle.useUserBuffer(shared);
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

function readSlotsOf(socket: Socket): ReadSlots | undefined {
  const own = Object.getOwnPropertySymbols(socket);
  const buffer = own.find((symbol) => symbol.description === 'kBuffer');
  const callback = own.find((symbol) => symbol.description === 'kBufferCb');
  return buffer === undefined || callback === undefined ? undefined : { buffer, callback };
}

interface Handle extends PacedHandle {
  useUserBuffer(buffer: Buffer): void;
}

function handleOf(socket: Socket): Handle | undefined {
  const handle: unknown = Reflect.get(socket, '_handle');
  return isHandle(handle) ? handle : undefined;
}

function isHandle(value: unknown): value is Handle {
  return typeof value === 'object' && value !== null && 'useUserBuffer' in value && typeof value.useUserBuffer === 'function';
}
