import { Writable } from 'node:stream';
import { type Backoff, type Clock, longestBackoffMs, type Timer, toError } from '@lictor/base';
import { UnixDatagramSocket } from '@lictor/base/system';

/** The kernel queues as few as ten datagrams for a receiver, so a full queue is normal in a burst, and is soon empty again. */
const WHILE_FULL: Backoff = { firstMs: 1, maxMs: 250 };
/** A backlog for a quick receiver is sent in parts of this size, with a turn of the event loop between them. */
const DATAGRAMS_PER_TURN = 64;

/**
 * Opens a stream that sends each write as one datagram to a Unix socket. Writes wait in the stream while the receiver's queue is full, so
 * the caller has to limit them.
 * @throws Error as `UnixDatagramSocket` does
 */
export function openUnixDatagrams(path: string, clock: Clock): Writable {
  const socket = new UnixDatagramSocket(path);
  let sentCount = 0;
  let retry: Timer | undefined;
  const send = (message: Buffer, done: (error?: Error) => void, attempts: number): void => {
    try {
      if (!socket.trySend(message)) {
        retry = clock.setTimer(longestBackoffMs(WHILE_FULL, attempts), () => send(message, done, attempts + 1));
        return;
      }
    } catch (error) {
      done(toError(error));
      return;
    }
    if (++sentCount % DATAGRAMS_PER_TURN === 0) setImmediate(done);
    else done();
  };
  return new Writable({
    write: (message: Buffer, _encoding, done) => send(message, done, 1),
    destroy: (error, done) => {
      retry?.cancel();
      socket.close();
      done(error);
    },
  });
}
