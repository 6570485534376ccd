import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { errorCodeOf, messageOf } from '@lictor/base';
import { MAX_SOCKET_NAME_BYTES, UnixDatagramSocket } from '@lictor/base/system';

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
 * The senders in the order of preference. Sending from this process is best, because by default systemd accepts notifications only
 * from a unit's main process. That needs `node:ffi`, which Node has from 26.1 on.
 */
export const DATAGRAM_SENDERS: readonly DatagramSender[] = [
  { send: sendByFfi },
  { send: sendBySystemdNotify, note: 'systemd-notify sends for the agent, which needs NotifyAccess=all in the unit, or Node.js 26.1' },
];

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
    if (!/^[/@]./.test(name) || Buffer.byteLength(name) > MAX_SOCKET_NAME_BYTES) {
      throw new Error(
        `NOTIFY_SOCKET=${name} is neither an absolute path nor an abstract socket (@name) of at most ${MAX_SOCKET_NAME_BYTES} bytes`,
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

/** @throws Error when this Node has no `node:ffi`, or when nothing listens */
export function sendByFfi(socketName: string, message: string): void {
  let socket: UnixDatagramSocket | undefined;
  try {
    socket = new UnixDatagramSocket(socketName);
    if (!socket.trySend(Buffer.from(message))) throw new Error('its queue is full');
  } catch (error) {
    throw new Error(`sendto ${socketName} failed: ${messageOf(error)}`, { cause: error });
  } finally {
    socket?.close();
  }
}

const SYSTEMD_NOTIFY_TIMEOUT_MS = 10_000;

/** @throws Error when there is no such program, or when nothing listens */
export async function sendBySystemdNotify(socketName: string, message: string): Promise<void> {
  const env = { ...process.env, NOTIFY_SOCKET: socketName };
  try {
    await promisify(execFile)('systemd-notify', message.split('\n'), { env, timeout: SYSTEMD_NOTIFY_TIMEOUT_MS });
  } catch (error) {
    const isMissing = errorCodeOf(error) === 'ENOENT';
    throw isMissing ? new Error('there is no systemd-notify on the path') : error;
  }
}
