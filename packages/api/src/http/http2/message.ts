import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import type { Clock } from '@lictor/base';
import { type Http2Upload, REQUEST_TIMEOUT_MS, type WholeMessage } from '../exchange.ts';

const NO_BODY = Buffer.alloc(0);

/** Presents a stream as a request, and resets it when its body takes too long. */
export function createMessage(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  socket: Socket,
  clock: Clock,
): WholeMessage | Http2Upload {
  const head = { method: headers[':method'] ?? '', url: headers[':path'] ?? '', headers, socket };
  if (stream.endAfterHeaders) return { ...head, body: NO_BODY };

  const startDeadline = () => clock.setTimer(REQUEST_TIMEOUT_MS, () => stream.destroy(new Error('the request took too long')));
  let deadline = startDeadline();
  const extendDeadline = (): void => {
    deadline.cancel();
    deadline = startDeadline();
  };
  const body = stream.pipe(new PassThrough());
  const discardBody = (): void => {
    stream.unpipe(body).off('data', extendDeadline).resume();
    body.destroy();
  };
  // Node ends a stream that was reset just like a complete one, so half of a value would otherwise be stored.
  for (const event of ['aborted', 'finish', 'close']) stream.once(event, discardBody);
  for (const event of ['end', 'close']) stream.once(event, () => deadline.cancel());
  const allowLongUpload = (): (() => void) => {
    stream.on('data', extendDeadline);
    return () => void stream.off('data', extendDeadline);
  };
  return Object.assign(body, head, { allowLongUpload });
}
