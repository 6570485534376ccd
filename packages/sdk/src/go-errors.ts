import { errorCodeOf, messageOf } from '@lictor/base';
import { malformedAnswerText } from '@lictor/base/system';
import { describeHandshakeError } from '@lictor/pki/tls';
import type { Address } from './address.ts';
import type { TransportError } from './errors.ts';

/** Go's texts for the system's errors of a dial. */
const DIAL_ERRORS = new Map([
  ['ECONNREFUSED', 'connect: connection refused'],
  ['ENOENT', 'connect: no such file or directory'],
  ['EACCES', 'connect: permission denied'],
  ['EHOSTUNREACH', 'connect: no route to host'],
  ['ETIMEDOUT', 'i/o timeout'],
]);
const LOOKUP_ERRORS = new Set(['ENOTFOUND', 'EAI_AGAIN']);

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
  const code = codeOf(error);
  const tcp = dialled.isProxy ? 'proxyconnect tcp: dial tcp' : 'dial tcp';
  const dial = dialled.socketPath === undefined ? `${tcp} ${dialled.display}` : `dial unix ${dialled.socketPath}`;
  if (DIAL_ERRORS.has(code)) return `${dial}: ${DIAL_ERRORS.get(code)}`;
  if (LOOKUP_ERRORS.has(code)) return `${tcp}: lookup ${dialled.display.replace(/:\d+$/, '')}: no such host`;
  // Node reports a response that ended before its first byte as "socket hang up".
  if (code === 'ECONNRESET') return messageOf(error) === 'socket hang up' ? 'EOF' : 'read: connection reset by peer';
  return malformedAnswerText(error) ?? describeHandshakeError(error) ?? messageOf(error);
}

export function isConnectFailure(error: unknown): boolean {
  return DIAL_ERRORS.has(codeOf(error)) || LOOKUP_ERRORS.has(codeOf(error));
}

export function codeOf(error: unknown): string {
  return errorCodeOf(error) ?? '';
}
