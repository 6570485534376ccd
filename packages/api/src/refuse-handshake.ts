import type { TLSSocket } from 'node:tls';
import { errorCodeOf, type RateLimitedLog } from '@lictor/base';
import { refusedCertificateOf } from '@lictor/base/system';

/** Closes a connection whose TLS handshake has failed, and logs why. A client that only hangs up, as a TCP check does, is not logged. */
export function refuseHandshake(socket: TLSSocket, log: RateLimitedLog, error?: Error): void {
  const refused = refusedCertificateOf(socket);
  const code = errorCodeOf(error) ?? '';
  if (refused !== undefined) log.error('TLS handshake failed', { error: refused.reason, from: refused.from.host });
  else if (code.startsWith('ERR_SSL_')) log.error('TLS handshake failed', { error: code, from: socket.remoteAddress });
  socket.destroy();
}
