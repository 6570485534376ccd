import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { Writable } from 'node:stream';
import { callbackify } from 'node:util';
import { lazyValue } from '../memoised.ts';
import { errorCodeOf, toError } from '../unknown.ts';
import { loadLibc } from './libc.ts';
import { setBlocking } from './node-internals/handles.ts';
import { writeFully } from './write-fully.ts';

/** Returns how many bytes the reader had room for. @throws Error with the code EAGAIN when it had none */
type TryWrite = (bytes: Uint8Array) => number;

/** The most log text that is queued for a slow reader. Further lines are dropped. */
export const MAX_UNREAD_BYTES = 1024 * 1024;
const MSG_DONTWAIT = 0x40;

const streams = { 1: lazyValue(() => createStream(1)), 2: lazyValue(() => createStream(2)) };

/**
 * Returns standard output (1) or standard error (2) as a stream that never blocks the process while its reader does not read.
 *
 * Node's own streams rely on O_NONBLOCK, which all processes that have inherited the descriptor share. The flag is cleared whenever a child
 * is started with the same output, and whenever another Node process that shares it exits. On a terminal, Node never sets it.
 */
export function standardOutput(descriptor: 1 | 2): Writable {
  return streams[descriptor]();
}

function createStream(descriptor: 1 | 2): Writable {
  const shared = descriptor === 1 ? process.stdout : process.stderr;
  if (process.platform === 'win32') return shared;
  const stats = fstatSync(descriptor);
  if (!shared.isTTY && !stats.isFIFO() && !stats.isSocket()) return shared;
  const tryWrite = openPrivateWriter(descriptor, stats.isSocket()) ?? sharedWriter(descriptor, shared);
  return new Writable({
    write(bytes: Buffer, _encoding, done) {
      let written = 0;
      try {
        if (bytes.length > 0) written = tryWrite(bytes);
      } catch (error) {
        if (errorCodeOf(error) !== 'EAGAIN') return done(toError(error));
      }
      if (written === bytes.length) done();
      else callbackify(writeFully)(bytes.subarray(written), tryWrite, done);
    },
  });
}

/** Linux can write without the shared flag: `send` takes a flag of its own, and so does a pipe or terminal that is opened again. */
function openPrivateWriter(descriptor: number, isSocket: boolean): TryWrite | undefined {
  try {
    if (isSocket) {
      const libc = loadLibc('Writes without waiting');
      return (bytes) => libc.send(descriptor, bytes, MSG_DONTWAIT);
    }
    const own = openSync(`/proc/self/fd/${descriptor}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
    return (bytes) => writeSync(own, bytes);
  } catch {
    // This is another system or an older Node, or the pipe belongs to another user.
    return undefined;
  }
}

/** Sets the shared flag only during each write, because a child that shares the output may not expect EAGAIN. */
function sharedWriter(descriptor: number, shared: NodeJS.WriteStream): TryWrite {
  return (bytes) => {
    setBlocking(shared, false);
    try {
      return writeSync(descriptor, bytes);
    } finally {
      setBlocking(shared, true);
    }
  };
}
