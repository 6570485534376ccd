import { joinHostPort, messageOf, parseHostPort } from '@lictor/base';
import { describeHandshakeError } from '@lictor/pki/tls';

/** Go's texts for connection errors, which operators and scripts know from Consul's check output. */
const SYSCALL_TEXT: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset by peer',
  EPIPE: 'broken pipe',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network is unreachable',
  EACCES: 'permission denied',
  EADDRNOTAVAIL: 'cannot assign requested address',
};

interface SystemError extends Error {
  readonly code: string;
  readonly address?: string;
  readonly port?: number;
  readonly hostname?: string;
  readonly syscall?: string;
}

/**
 * The text of a connection error, such as `dial tcp 127.0.0.1:21000: connect: connection refused`, `read tcp 127.0.0.1:21000: read:
 * connection reset by peer` or `EOF`. `target` is used when the error has no address.
 */
export function dialErrorText(network: 'tcp' | 'udp', target: string, error: unknown): string {
  const cause = innermost(error);
  const handshake = describeHandshakeError(cause);
  if (handshake !== undefined) return handshake;
  if (!isSystemError(cause)) return messageOf(cause);
  if (cause.code === 'ENOTFOUND' || cause.code === 'EAI_AGAIN') return `dial ${network}: lookup ${cause.hostname ?? target}: no such host`;
  const address = cause.address === undefined ? target : joinHostPort(cause.address, cause.port ?? portOf(target));
  // Node's text for a connection that ended before the answer began.
  if (cause.message === 'socket hang up') return 'EOF';
  if (cause.code === 'ETIMEDOUT') return `dial ${network} ${address}: i/o timeout`;
  const text = SYSCALL_TEXT[cause.code];
  if (text === undefined) return `dial ${network} ${address}: ${cause.message}`;
  const isOpen = cause.syscall === 'read' || cause.syscall === 'write';
  return isOpen ? `${cause.syscall} ${network} ${address}: ${cause.syscall}: ${text}` : `dial ${network} ${address}: connect: ${text}`;
}

export function timeoutText(network: 'tcp' | 'udp', target: string): string {
  return `dial ${network} ${target}: i/o timeout`;
}

function portOf(target: string): number {
  return parseHostPort(target)?.port ?? 0;
}

/** Node reports one error for each address that it tried; Go shows the last one. */
function innermost(error: unknown): unknown {
  return error instanceof AggregateError && error.errors.length > 0 ? error.errors.at(-1) : error;
}

export function isSystemError(error: unknown): error is SystemError {
  return error instanceof Error && 'code' in error && typeof error.code === 'string';
}
