import type { IncomingMessage } from 'node:http';
import type { Parts } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { Http2Upload, RequestMessage } from '../exchange.ts';

/** A long upload ends when nothing has arrived for this time. */
const IDLE_TIMEOUT_MS = 600_000;

const uploading = new WeakSet<object>();

/** Streams a body of any size, to which the time limit of a whole request does not apply. The caller must be authorised already. */
export async function* readLongUpload(message: RequestMessage): AsyncGenerator<Uint8Array> {
  if ('body' in message) return yield message.body;
  const restoreLimit = liftTimeLimit(message);
  try {
    yield* message.iterator({ destroyOnReturn: false }) as Parts;
  } catch (cause) {
    throw new LictorError('cancelled', 'request body was cut off', { cause });
  } finally {
    restoreLimit();
  }
}

/** Returns the function to call when the upload has ended. */
function liftTimeLimit(message: IncomingMessage | Http2Upload): () => void {
  if ('allowLongUpload' in message) return message.allowLongUpload();
  const { socket } = message;
  uploading.add(socket);
  socket.setTimeout(IDLE_TIMEOUT_MS);
  return () => {
    uploading.delete(socket);
    // Node reports the limit of a request only once, so the rest of an abandoned body keeps this one.
    if (message.complete) socket.setTimeout(0);
  };
}

/** Whether the error of a connection only says that its long upload has passed the time limit of a request. */
export function isLongUploadTimeout(error: NodeJS.ErrnoException, socket: object): boolean {
  return error.code === 'ERR_HTTP_REQUEST_TIMEOUT' && uploading.has(socket);
}
