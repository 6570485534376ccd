import { messageOf } from '@lictor/base';
import { malformedAnswerText } from '@lictor/base/system';
import { describeHandshakeError } from '@lictor/pki/tls';
import type { Address } from './address.ts';
import type { TransportError } from './errors.ts';

/** The parts of a request that its error message names. */
interface NamedRequest {
  readonly method: string;
  readonly path: string;
}

/** The address that was dialled. With a web proxy, `display` is the proxy's address. */
interface Dialled extends Address {
  readonly isProxy: boolean;
}

/**
 * Describes a network failure as Go's net/http does, because scripts around Consul's CLI match on it:
 * `Get "http://127.0.0.1:8500/v1/kv/x": dial tcp 127.0.0.1:8500: connect: connection refused`.
 */
export function goTransportMessage(error: unknown, kind: TransportError['kind'], request: NamedRequest, dialled: Dialled): string {
  const method = request.method.charAt(0) + request.method.slice(1).toLowerCase();
  return `${method} "${dialled.origin}${request.path}": ${reason(error, kind, dialled)}`;
}

function reason(error: unknown, kind: TransportError['kind'], dialled: Dialled): string {
  if (kind === 'cancelled') return 'context canceled';
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const tcp = dialled.isProxy ? 'proxyconnect tcp: dial tcp' : 'dial tcp';
  const dial = dialled.socketPath === undefined ? `${tcp} ${dialled.display}` : `dial unix ${dialled.socketPath}`;
  switch (code) {
    case 'ECONNREFUSED':
      return `${dial}: connect: connection refused`;
    case 'ENOENT':
      return `${dial}: connect: no such file or directory`;
    case 'EACCES':
      return `${dial}: connect: permission denied`;
    case 'EHOSTUNREACH':
      return `${dial}: connect: no route to host`;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return `${tcp}: lookup ${dialled.display.replace(/:\d+$/, '')}: no such host`;
    case 'ETIMEDOUT':
      return `${dial}: i/o timeout`;
    case 'ECONNRESET':
      // Node reports a response that ended before its first byte as "socket hang up".
      return error instanceof Error && error.message === 'socket hang up' ? 'EOF' : 'read: connection reset by peer';
    default:
      return malformedAnswerText(error) ?? describeHandshakeError(error) ?? messageOf(error);
  }
}
