import type { Http2Stream } from 'node:http2';
import type { Clock } from '@lictor/protocol';
import type { HeaderList } from '../http/headers.ts';
import { encodeTrailers } from './fields.ts';

/** The error codes of RFC 9113, section 7. They are repeated here so that node:http2 is loaded only when it is used. */
export const NO_ERROR = 0;
export const INTERNAL_ERROR = 2;
export const PROTOCOL_ERROR = 1;
export const REFUSED_STREAM = 7;
export const CANCEL = 8;
export const END_STREAM_FLAG = 1;

const LINGER_MS = 1000;

/** A listener for the `error` events of a stream or session whose failure is handled at its `close` event. */
export const ignoreError = (): void => undefined;

export function isOpen(stream: Http2Stream): boolean {
  return !stream.closed && !stream.destroyed;
}

/** Writes a copy, since the stream keeps the chunk for longer than the call. */
export function writeBody(stream: Http2Stream, chunk: Buffer): boolean {
  return chunk.length === 0 || !stream.writable || stream.write(Buffer.from(chunk));
}

/**
 * Ends a body that was begun with `waitForTrailers`. END_STREAM is sent only from here. A body that is reset therefore never looks complete
 * to the peer, although Node ends the writable side before it resets a stream.
 */
export function endBody(stream: Http2Stream, trailers: HeaderList | undefined): void {
  const fields = trailers === undefined ? {} : encodeTrailers(trailers);
  if (fields === undefined) return reset(stream, INTERNAL_ERROR);
  stream.once('wantTrailers', () => {
    try {
      stream.sendTrailers(fields);
    } catch {
      reset(stream, INTERNAL_ERROR);
    }
  });
  stream.end();
}

/**
 * Resets and destroys a stream in one step, outside of any read. Node 26 can lose the RST_STREAM of a closed stream that it destroys later
 * or during a read. It then aborts the process (in `Http2Stream::OnTrailers`), or sends empty frames until the memory is used up.
 */
export function reset(stream: Http2Stream, code: number): void {
  setImmediate(() => {
    if (isOpen(stream) && code !== NO_ERROR) stream.close(code);
    stream.destroy();
  });
}

/** Gives a stream whose exchange is over a moment to end by itself. A reset at once could overtake its last frames. */
export function linger(stream: Http2Stream, clock: Clock, code: number): void {
  if (stream.destroyed) return;
  const expire = (): void => {
    // A reset with NO_ERROR tells the peer that everything was sent, so it has to wait until a slow reader has taken the body.
    if (code === NO_ERROR && isOpen(stream) && stream.state.localClose !== 1) timer = clock.setTimer(LINGER_MS, expire);
    else reset(stream, code);
  };
  let timer = clock.setTimer(LINGER_MS, expire);
  stream.once('close', () => timer.cancel());
  stream.resume();
}

/**
 * Calls back when the peer's END_STREAM arrives, even while the stream is paused. The `end` event cannot tell: Node also emits it for a body
 * that a reset or a lost connection has cut short. In those cases it marks the stream as closed before it pushes the end.
 */
export function onEndStream(stream: Http2Stream, callback: () => void): void {
  const push = stream.push.bind(stream);
  stream.push = (chunk: Buffer | null) => {
    if (chunk === null && isOpen(stream)) callback();
    return push(chunk);
  };
}
