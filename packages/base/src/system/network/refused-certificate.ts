import type { TLSSocket } from 'node:tls';
import type { HostPort } from '../../host-port.ts';
import { plainSocketOf } from '../node-internals/handles.ts';

/**
 * Tells why a server has refused a client's certificate, or returns undefined. Node verifies the certificate after the handshake, sends no
 * alert, and reports that the client has hung up, so only the server's log can give the reason. The client's address is known after the
 * close only if it was read from the TCP socket before.
 */
export function refusedCertificateOf(socket: TLSSocket): { readonly reason: string; readonly from: HostPort } | undefined {
  if (!socket.authorizationError) return undefined;
  const { remoteAddress: host = '', remotePort: port = 0 } = plainSocketOf(socket) ?? socket;
  return { reason: `failed to verify the client certificate: ${String(socket.authorizationError)}`, from: { host, port } };
}
