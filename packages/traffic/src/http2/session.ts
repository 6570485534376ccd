import type { Http2Session } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Clock } from '@lictor/protocol';

/** The size of a header block as RFC 9113, section 6.5.2 counts it: decoded, with 32 bytes added for each field. */
export const MAX_HEADER_BYTES = 96 * 1024;
export const MAX_STREAMS = 1024;
/**
 * Node 24 does not read while a write is unfinished, so two sidecars that both fill the buffers of TCP wait for each other for ever. A small
 * window keeps the data in flight within those buffers. Paused streams do not use it up.
 */
const CONNECTION_WINDOW_BYTES = 512 * 1024;
const PROBE_INTERVAL_MS = 30_000;

/** What clients and servers have in common. */
export const SESSION_OPTIONS = {
  settings: { enablePush: false, maxConcurrentStreams: MAX_STREAMS, initialWindowSize: 256 * 1024, maxHeaderListSize: MAX_HEADER_BYTES },
  maxHeaderListPairs: 1024,
  // Node closes the whole session when a block is too long to send, so this must lie above what `encodeFields` lets through.
  maxSendHeaderBlockLength: 2 * MAX_HEADER_BYTES,
  // In megabytes. Node's default of 10 refuses new streams as soon as a hundred others wait for slow readers.
  maxSessionMemory: 256,
  // A proxy passes on repeated fields as they came.
  strictSingleValueFields: false,
} as const;

/** Starts a new session's reading from its socket, which may be paused, and ties the life of the socket to it. */
export function startSession(session: Http2Session, socket: Duplex, clock: Clock): void {
  session.once('connect', () => {
    if (!session.destroyed) session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
  });
  session.once('goaway', () => watchClosingSession(session, socket, clock));
  // HTTP/2 has no half-close: without the peer's window updates no stream can go on.
  socket.once('end', () => socket.destroy());
  socket.read(0);
}

/**
 * Destroys the socket of a session that stops answering after a GOAWAY. When a protocol error follows the GOAWAY, Node stops reading without
 * an event, so the streams would stay for ever. The probe is an empty SETTINGS frame, since Node sends no PING on a closing session.
 */
export function watchClosingSession(session: Http2Session, socket: Duplex, clock: Clock): void {
  // A session that is closed already has its watch.
  if (session.closed || socket.destroyed) return;
  const probe = (): void => {
    if (session.destroyed || session.pendingSettingsAck) return void socket.destroy();
    session.settings({});
    timer = clock.setTimer(PROBE_INTERVAL_MS, probe);
  };
  let timer = clock.setTimer(PROBE_INTERVAL_MS, probe);
  socket.once('close', () => timer.cancel());
}
