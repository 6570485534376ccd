import type { Parts } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { RequestMessage } from '../exchange.ts';

/** A long upload ends when nothing has arrived for this time. */
const IDLE_TIMEOUT_MS = 600_000;

const uploading = new WeakSet<object>();

/** Streams a body of any size, to which the time limit of a whole request does not apply. The caller must be authorised already. */
export async function* readLongUpload(message: RequestMessage): AsyncGenerator<Uint8Array> {
  if ('body' in message) return yield message.body;
  const { socket } = message;
  uploading.add(socket);
  socket.setTimeout(IDLE_TIMEOUT_MS);
  try {
    yield* message.iterator({ destroyOnReturn: false }) as Parts;
  } catch (cause) {
    throw new LictorError('cancelled', 'request body was cut off', { cause });
  } finally {
    uploading.delete(socket);
    // Node reports the limit of a request only once, so the rest of an abandoned body keeps this one.
    if (message.complete) socket.setTimeout(0);
  }
}

/** Whether the error of a connection only says that its long upload has passed the time limit of a request. */
export function isLongUploadTimeout(error: NodeJS.ErrnoException, socket: object): boolean {
  return error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && uploading.has(socket);
}
