import type { Http2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock } from '@lictor/protocol';
import { MAX_HEADER_BYTES } from '../http/header-limits.ts';
import { MIN_STREAM_WINDOW_BYTES, ReceiveWindows } from './windows.ts';

export const MAX_STREAMS = 1024;
const MAX_FIELDS = 1024;
/** What RFC 9113, section 6.5.2 adds to the size of a header block for each field. */
export const FIELD_OVERHEAD_BYTES = 32;
/** The size of a header block as that section counts it. It leaves room for the headers that layers add to the largest request. */
export const MAX_BLOCK_BYTES = MAX_HEADER_BYTES + MAX_FIELDS * FIELD_OVERHEAD_BYTES;
const PROBE_INTERVAL_MS = 30_000;

/** The session options that clients and servers share. */
export const SESSION_OPTIONS = {
  settings: {
    enablePush: false,
    maxConcurrentStreams: MAX_STREAMS,
    initialWindowSize: MIN_STREAM_WINDOW_BYTES,
    maxHeaderListSize: MAX_BLOCK_BYTES,
  },
  maxHeaderListPairs: MAX_FIELDS,
  // Node closes the whole session when a block is too long to send, so this must lie above what `encodeFields` lets through.
  maxSendHeaderBlockLength: 2 * MAX_BLOCK_BYTES,
  // The unit is megabytes. With Node's default of 10, new streams are refused as soon as a hundred others wait for slow readers.
  maxSessionMemory: 256,
  // A proxy passes on repeated fields as they came.
  strictSingleValueFields: false,
} as const;

/** Makes a new session read from its socket, which may be paused, and destroys the socket when the peer ends it or stops answering. */
export function startSession(session: Http2Session, socket: Duplex, clock: Clock): ReceiveWindows {
  session.once('goaway', () => watchClosingSession(session, socket, clock));
  // HTTP/2 has no half-close: without the peer's window updates no stream can go on.
  socket.once('end', () => socket.destroy());
  socket.read(0);
  return new ReceiveWindows(session, socket, clock);
}

/**
 * Destroys the socket of a session that stops answering after a GOAWAY. When a protocol error follows the GOAWAY, Node stops reading without
 * an event, so the streams would stay for ever. The probe is an empty SETTINGS frame, since Node sends no PING on a closing session.
 */
export function watchClosingSession(session: Http2Session, socket: Duplex, clock: Clock): void {
  // A session that is already closed is already being watched.
  if (session.closed || socket.destroyed) return;
  let isAnswered = true;
  const probe = (): void => {
    if (session.destroyed || !isAnswered) return void socket.destroy();
    isAnswered = false;
    session.settings({}, (error) => (isAnswered = error === null));
    timer = clock.setTimer(PROBE_INTERVAL_MS, probe);
  };
  let timer = clock.setTimer(PROBE_INTERVAL_MS, probe);
  socket.once('close', () => timer.cancel());
}
