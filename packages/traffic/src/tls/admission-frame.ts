import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { Clock } from '@lictor/base';
import { REFUSAL, type Refusal } from '../relay/end.ts';
import { setIoTimer } from '../relay/io-timer.ts';

/**
 * When both sides agree on this ALPN protocol, the callee first sends an admission frame, which says whether it accepts the connection.
 * Without it, a TCP callee can only close the connection, and the caller neither learns which rule denied it nor knows whether to
 * try another instance.
 *
 * The frame has a code (1 byte: 0 for an accepted connection, or a `REFUSAL`), a length (2 bytes, big endian) and a text. The text is the
 * reason for a refusal, or else the application protocol that the callee has chosen from the rest of the offer. The application's bytes
 * follow.
 */
export const ADMISSION_PROTOCOL = 'lictor-verdict/1';

/**
 * A placeholder for an offer without application protocols. Sidecars that predate this frame choose the first protocol of an unknown offer,
 * so `ADMISSION_PROTOCOL` must not come first.
 */
export const PLAIN_PROTOCOL = 'lictor-plain/1';

const ACCEPTED = 0;
const HEAD_BYTES = 3;
const MAX_TEXT_BYTES = 4096;

/** Adds the admission protocol to the application protocols that a caller offers. */
export function offerAdmission(protocols: readonly string[]): readonly string[] {
  return [...(protocols.length > 0 ? protocols : [PLAIN_PROTOCOL]), ADMISSION_PROTOCOL];
}

/** Returns the protocols of an ALPN offer without Lictor's own. */
export function applicationProtocols(offer: readonly string[]): readonly string[] {
  return offer.filter((protocol) => !protocol.startsWith('lictor-'));
}

export function sendAcceptance(socket: Socket, applicationProtocol: string | undefined, onSent: (() => void) | undefined): void {
  socket.write(encodeFrame(ACCEPTED, applicationProtocol ?? ''), onSent);
}

/** Sends the refusal and closes the connection. */
export function sendRefusal(socket: Socket, { code, reason }: Refusal): void {
  if (!socket.destroyed) socket.end(encodeFrame(code, reason), () => socket.destroy());
}

/**
 * Waits for the callee's admission frame, if the handshake has agreed on one. After an acceptance, the socket looks as if there had been none: its
 * `alpnProtocol` is the application's, and its next bytes are the application's. After a refusal, it is closed.
 */
export function readAdmission(socket: TLSSocket, timeoutMs: number, clock: Clock, done: (refusal: Refusal | undefined) => void): void {
  if (socket.alpnProtocol === PLAIN_PROTOCOL) socket.alpnProtocol = false;
  if (socket.alpnProtocol !== ADMISSION_PROTOCOL) return done(undefined);
  let head: Buffer | null = null;
  const finish = (refusal: Refusal | undefined): void => {
    timer.cancel();
    socket.off('readable', onReadable).off('end', onClose).off('close', onClose);
    if (refusal !== undefined) socket.destroy();
    // Node notices only in the next tick that the listener for `readable` has gone. Until then a new reader could not pause the socket.
    process.nextTick(done, refusal);
  };
  const onClose = (): void => finish({ code: REFUSAL.unavailable, reason: socket.errored?.message ?? 'the connection closed at once' });
  const onReadable = (): void => {
    head ??= socket.read(HEAD_BYTES) as Buffer | null;
    if (head === null) return;
    const length = head.length === HEAD_BYTES ? head.readUInt16BE(1) : Infinity;
    if (length > MAX_TEXT_BYTES) return finish({ code: REFUSAL.protocol, reason: 'malformed verdict' });
    const text = length === 0 ? Buffer.alloc(0) : (socket.read(length) as Buffer | null);
    if (text === null) return;
    if (text.length < length) return finish({ code: REFUSAL.protocol, reason: 'malformed verdict' });
    if (head[0] !== ACCEPTED) return finish(decodeRefusal(head[0], text));
    socket.alpnProtocol = text.toString() || false;
    finish(undefined);
  };
  const timer = setIoTimer(clock, timeoutMs, () =>
    finish({ code: REFUSAL.unavailable, reason: `no answer within ${Math.round(timeoutMs)} ms` }),
  );
  socket.on('readable', onReadable).on('end', onClose).on('close', onClose);
}

function encodeFrame(code: number, text: string): Buffer {
  const bytes = Buffer.from(text).subarray(0, MAX_TEXT_BYTES);
  return Buffer.concat([Buffer.of(code, bytes.length >> 8, bytes.length & 0xff), bytes]);
}

/**
 * Codes other than `denied` and `unauthenticated` become `unavailable`, so that the caller tries another instance. Control characters are
 * replaced, because the reason goes into logs and replies.
 */
function decodeRefusal(code: number | undefined, text: Buffer): Refusal {
  const reason = text.toString().replace(/\p{Cc}/gu, ' ');
  return { code: code === REFUSAL.denied || code === REFUSAL.unauthenticated ? code : REFUSAL.unavailable, reason };
}
