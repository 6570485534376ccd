import type { Socket } from 'node:net';
import type { Clock } from '@lictor/protocol';

/** The record type with which every TLS connection begins (RFC 8446 section 5.1). */
const TLS_HANDSHAKE = 0x16;

/**
 * Tells TLS from plaintext by the first byte, which stays in the paused socket. A caller that is silent for `silenceMs` counts as plaintext,
 * because in protocols such as MySQL's the server speaks first. There is no call for a caller that leaves without a byte.
 */
export function detectTls(socket: Socket, clock: Clock, silenceMs: number | undefined, done: (isTls: boolean) => void): void {
  const decide = (chunk?: Buffer): void => {
    timer?.cancel();
    socket.off('data', decide).pause();
    if (chunk !== undefined) socket.unshift(chunk);
    done(chunk?.[0] === TLS_HANDSHAKE);
  };
  const timer = silenceMs === undefined ? undefined : clock.setTimer(silenceMs, () => decide());
  socket.on('data', decide).once('close', () => timer?.cancel());
}
