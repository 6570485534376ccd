import { execFile } from 'node:child_process';
import { endianness } from 'node:os';
import { promisify } from 'node:util';
import { messageOf } from '@lictor/base';

/** The datagram socket that a service manager names in NOTIFY_SOCKET. */
export interface NotifySocket {
  /** Sends a message after all earlier ones. @throws Error when no sender works */
  send(message: string): Promise<void>;
}

/** One means of sending a datagram to a Unix socket, for which Node has no API. */
export interface DatagramSender {
  readonly send: (socketName: string, message: string) => Promise<void> | void;
  /** A hint for operators about the setting that this sender needs. It is logged when the sender is first used. */
  readonly note?: string;
}

/**
 * The senders in the order of preference. Calling `sendto` in this process is best, because by default systemd accepts notifications only
 * from a unit's main process. That needs `node:ffi`, which Node has from 26.1 on.
 */
export const DATAGRAM_SENDERS: readonly DatagramSender[] = [
  { send: sendByFfi },
  { send: sendBySystemdNotify, note: 'systemd-notify sends for the agent, which needs NotifyAccess=all in the unit, or Node.js 26.1' },
];

/** The length of `sun_path`, less the byte that ends a path. */
const MAX_NAME_BYTES = 107;

/** Returns undefined when `name` is empty. The first sender that works is used from then on, and its note is logged once. */
export function createNotifySocket(
  name: string,
  onNote: (note: string) => void,
  senders: readonly DatagramSender[] = DATAGRAM_SENDERS,
): NotifySocket | undefined {
  if (name === '') return undefined;
  let candidates = [...senders];
  let last: Promise<void> = Promise.resolve();
  const send = async (message: string): Promise<void> => {
    if (!/^[/@]./.test(name) || Buffer.byteLength(name) > MAX_NAME_BYTES) {
      throw new Error(
        `NOTIFY_SOCKET=${name} is neither an absolute path nor an abstract socket (@name) of at most ${MAX_NAME_BYTES} bytes`,
      );
    }
    const reasons: string[] = [];
    for (const sender of candidates) {
      try {
        await sender.send(name, message);
        if (candidates.length > 1 && sender.note !== undefined) onNote(sender.note);
        candidates = [sender];
        return;
      } catch (error) {
        reasons.push(messageOf(error));
      }
    }
    throw new Error(reasons.join('; '));
  };
  return {
    send: (message) => {
      last = last.catch(() => undefined).then(() => send(message));
      return last;
    },
  };
}

/** The socket constants of Linux, which are the same on all processors that Node is built for. */
const AF_UNIX = 1;
const SOCK_DGRAM_CLOEXEC = 0o2000002;
const DONTWAIT_NOSIGNAL = 0x4040;

let libc: ForeignFunctions | undefined;

/** @throws Error when this Node has no `node:ffi`, or when nothing listens */
export function sendByFfi(socketName: string, message: string): void {
  if (process.platform !== 'linux') throw new Error(`no way to call sendto on ${process.platform}`);
  // Loading takes about 10 ms, so the library is loaded once.
  libc ??= loadFfi().dlopen(null, {
    socket: { arguments: ['i32', 'i32', 'i32'], return: 'i32' },
    sendto: { arguments: ['i32', 'buffer', 'u64', 'i32', 'buffer', 'u32'], return: 'i64' },
    close: { arguments: ['i32'], return: 'i32' },
  }).functions;
  const socket = Number(libc['socket']?.(AF_UNIX, SOCK_DGRAM_CLOEXEC, 0));
  try {
    const bytes = Buffer.from(message);
    const address = socketAddress(socketName);
    const sent = libc['sendto']?.(socket, bytes, BigInt(bytes.length), DONTWAIT_NOSIGNAL, address, address.length);
    if (Number(sent) !== bytes.length) throw new Error(`sendto ${socketName} failed`);
  } finally {
    if (socket >= 0) libc['close']?.(socket);
  }
}

/** Encodes a `struct sockaddr_un`. An abstract name begins with a zero byte, and ends where the address does. */
function socketAddress(name: string): Buffer {
  const family = Buffer.alloc(2);
  if (endianness() === 'LE') family.writeUInt16LE(AF_UNIX);
  else family.writeUInt16BE(AF_UNIX);
  return Buffer.concat([family, Buffer.from(name.startsWith('@') ? `\0${name.slice(1)}` : `${name}\0`)]);
}

type ForeignFunctions = Readonly<Record<string, (...args: readonly unknown[]) => number | bigint>>;

/** The part of https://nodejs.org/api/ffi.html that is used here. The oldest supported Node has no types for it. */
interface Ffi {
  dlopen(
    path: null,
    definitions: Readonly<Record<string, { readonly arguments: readonly string[]; readonly return: string }>>,
  ): { readonly functions: ForeignFunctions };
}

function loadFfi(): Ffi {
  const warn = Object.getOwnPropertyDescriptor(process, 'emitWarning');
  // Node warns that the module is experimental. The warning is hidden because an operator can do nothing about it.
  process.emitWarning = () => undefined;
  try {
    const ffi = process.getBuiltinModule('node:ffi') as Ffi | undefined;
    if (ffi === undefined) throw new Error(`Node ${process.version} has no node:ffi`);
    return ffi;
  } finally {
    if (warn !== undefined) Object.defineProperty(process, 'emitWarning', warn);
  }
}

const SYSTEMD_NOTIFY_TIMEOUT_MS = 10_000;

/** @throws Error when there is no such program, or when nothing listens */
export async function sendBySystemdNotify(socketName: string, message: string): Promise<void> {
  const env = { ...process.env, NOTIFY_SOCKET: socketName };
  try {
    await promisify(execFile)('systemd-notify', message.split('\n'), { env, timeout: SYSTEMD_NOTIFY_TIMEOUT_MS });
  } catch (error) {
    const isMissing = error instanceof Error && 'code' in error && error.code === 'ENOENT';
    throw isMissing ? new Error('there is no systemd-notify on the path') : error;
  }
}
