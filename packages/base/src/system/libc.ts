import { getSystemErrorMap } from 'node:util';
import { withoutWarnings } from './without-warnings.ts';

/** The calls of Linux that Node has no API for. Each throws an error with the `code` of its errno, as Node's own calls do. */
export interface Libc {
  /** @returns the file descriptor */
  socket(domain: number, type: number): number;
  bind(socket: number, address: Buffer): void;
  connect(socket: number, address: Buffer): void;
  /** @returns the number of bytes that were sent */
  send(socket: number, bytes: Uint8Array, flags: number): number;
  /** Fills `value` with an option of the socket. */
  getsockopt(socket: number, level: number, option: number, value: Buffer): void;
  setsockopt(socket: number, level: number, option: number, value: number): void;
  /** These two return -1 instead of throwing, because every batch of datagrams ends with EAGAIN. */
  recvmsg(socket: number, header: ArrayBufferView): number;
  sendmsg(socket: number, header: ArrayBufferView): number;
  close(socket: number): void;
  /** Returns the address of memory for a C structure. The caller keeps the memory alive. */
  pointerTo(memory: ArrayBufferView): bigint;
}

export const SOCK_CLOEXEC = 0x80000;
const POSIX_FADV_DONTNEED = 4;

type ForeignFunction = (...args: readonly unknown[]) => number | bigint;
type Signature = { readonly arguments: readonly string[]; readonly return: string };

/** The part of https://nodejs.org/api/ffi.html that is used here. The oldest supported Node has no types for it. */
interface Ffi {
  dlopen<Name extends string>(path: null, signatures: Record<Name, Signature>): { readonly functions: Record<Name, ForeignFunction> };
  getRawPointer(memory: ArrayBufferView): bigint;
  getInt32(pointer: number | bigint): number;
}

/**
 * Binds the C library that Node itself is linked with, which takes about 10 ms.
 * @param subject what needs the calls, in the plural, for the error
 * @throws Error on another system than Linux, and with a Node that has no `node:ffi`
 */
export function loadLibc(subject: string): Libc {
  if (process.platform !== 'linux') throw new Error(`${subject} are supported only on Linux, not on ${process.platform}`);
  const ffi = loadFfi(subject);
  const { functions } = ffi.dlopen(null, {
    socket: { arguments: ['i32', 'i32', 'i32'], return: 'i32' },
    bind: { arguments: ['i32', 'buffer', 'u32'], return: 'i32' },
    connect: { arguments: ['i32', 'buffer', 'u32'], return: 'i32' },
    send: { arguments: ['i32', 'buffer', 'u64', 'i32'], return: 'i64' },
    getsockopt: { arguments: ['i32', 'i32', 'i32', 'buffer', 'buffer'], return: 'i32' },
    setsockopt: { arguments: ['i32', 'i32', 'i32', 'buffer', 'u32'], return: 'i32' },
    recvmsg: { arguments: ['i32', 'buffer', 'i32'], return: 'i64' },
    sendmsg: { arguments: ['i32', 'buffer', 'i32'], return: 'i64' },
    close: { arguments: ['i32'], return: 'i32' },
    __errno_location: { arguments: [], return: 'pointer' },
  });
  const errnoAddress = functions['__errno_location']();
  const systemErrors = getSystemErrorMap();
  const length = new Uint32Array(new ArrayBuffer(4));
  const checked = (syscall: string, result: number | bigint): number => {
    if (result >= 0) return Number(result);
    // Node numbers the errors of Linux as their negative errno.
    const errno = -ffi.getInt32(errnoAddress);
    const [code, message] = systemErrors.get(errno) ?? ['UNKNOWN', `error ${-errno}`];
    throw Object.assign(new Error(`${syscall}: ${message}`), { code, syscall });
  };
  return {
    socket: (domain, type) => checked('socket', functions.socket(domain, type, 0)),
    bind: (socket, address) => void checked('bind', functions.bind(socket, address, address.length)),
    connect: (socket, address) => void checked('connect', functions.connect(socket, address, address.length)),
    send: (socket, bytes, flags) => checked('send', functions.send(socket, bytes, BigInt(bytes.length), flags)),
    getsockopt: (socket, level, option, value) => {
      length[0] = value.length;
      checked('getsockopt', functions.getsockopt(socket, level, option, value, length));
    },
    setsockopt: (socket, level, option, value) =>
      void checked('setsockopt', functions.setsockopt(socket, level, option, Int32Array.of(value), 4)),
    recvmsg: (socket, header) => Number(functions.recvmsg(socket, header, 0)),
    sendmsg: (socket, header) => Number(functions.sendmsg(socket, header, 0)),
    close: (socket) => void functions.close(socket),
    pointerTo: (memory) => ffi.getRawPointer(memory),
  };
}

/** Returns the call by which glibc's allocator gives free memory back to the system. With another C library it does nothing. */
export function loadMallocTrim(): () => void {
  const trim = findFunction('malloc_trim', ['u64']);
  return () => void trim?.(0n);
}

/** Returns the call that removes the synced pages of a file from the page cache. On another system than Linux it does nothing. */
export function loadDropPageCache(): (file: number) => void {
  const advise = process.platform === 'linux' ? findFunction('posix_fadvise', ['i32', 'i64', 'i64', 'i32']) : undefined;
  return (file) => void advise?.(file, 0n, 0n, POSIX_FADV_DONTNEED);
}

/**
 * Returns the call that takes a waiting connection from a listening socket, and gives its descriptor. It gives undefined when none waits, for
 * any error, and on another system than Linux.
 */
export function loadAccept(): (listener: number) => number | undefined {
  const accept = process.platform === 'linux' ? findFunction('accept4', ['i32', 'u64', 'u64', 'i32']) : undefined;
  return (listener) => {
    const descriptor = Number(accept?.(listener, 0n, 0n, SOCK_CLOEXEC) ?? -1);
    return descriptor < 0 ? undefined : descriptor;
  };
}

/** Binds a function of the C library that returns an int. The result is undefined when the library lacks it, or Node lacks `node:ffi`. */
function findFunction(name: string, parameters: readonly string[]): ForeignFunction | undefined {
  try {
    return loadFfi(`Calls of ${name}`).dlopen(null, { [name]: { arguments: parameters, return: 'i32' } }).functions[name];
  } catch {
    return undefined;
  }
}

function loadFfi(subject: string): Ffi {
  const ffi = withoutWarnings(() => process.getBuiltinModule('node:ffi') as Ffi | undefined);
  if (ffi === undefined) throw new Error(`${subject} need node:ffi of Node 26.1 or newer, and this is ${process.version}`);
  return ffi;
}
