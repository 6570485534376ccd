import { type Clock, joinHostPort } from '@lictor/base';
import { escapeControls } from '@lictor/base/telemetry';
import type { Decision } from '@lictor/mesh/internal';
import type { ObservedExchange } from './observed-exchange.ts';

/** The access log's record of one TCP stream or HTTP request, which is written when the stream or request has ended. */
export interface AccessRecord {
  /** The ID of the proxy's registration. Only a node proxy sets it. */
  readonly proxy?: string;
  /** When the stream or request began, in milliseconds since the Unix epoch. */
  readonly startedMs: number;
  /** How long the stream or request lasted, in milliseconds. */
  readonly durationMs: number;
  /** `inbound` for calls that arrive at the proxy, and `upstream` for calls that it makes to other services. */
  readonly direction: 'inbound' | 'upstream';
  /** The other side's SPIFFE ID; empty when it has not been verified. */
  readonly peer: string;
  /** Address of the client that connected. */
  readonly from: string;
  /** Address of the application (inbound) or of the instance (upstream). */
  readonly to: string;
  /** How the call crossed the network: on a TLS connection, in a pooled tunnel, or without TLS. An HTTP request in a tunnel shows `tls`. */
  readonly transport: 'tls' | 'tunnel' | 'plaintext';
  /** The bytes received from the client. For an HTTP request only the body counts. */
  readonly rxBytes: number;
  /** The bytes sent to the client. For an HTTP request only the response's body counts. */
  readonly txBytes: number;
  /** How the call ended: normally, refused at its start, cut off later by a changed rule, or with an error. */
  readonly outcome: 'closed' | 'denied' | 'revoked' | 'failed';
  /** Why the call was denied, revoked or failed. Empty when it ended normally. */
  readonly reason: string;
  /** Why the intentions would have denied the call. Present only when audit mode allowed it. */
  readonly audit?: string;
  /** The details of an HTTP request. Absent for a TCP stream. */
  readonly http?: HttpAccess;
}

/** What the access log shows of a request. Its query and its headers are left out, because they may contain secrets. */
export interface HttpAccess {
  readonly method: string;
  readonly authority: string;
  readonly path: string;
  readonly protocol: string;
  /** The response's status code, or 0 when there was no response. */
  readonly status: number;
  /** The response's `grpc-status`, if it has one. */
  readonly grpcStatus: number | undefined;
  /** Envoy's response flags, such as `UF` or `UT`, or empty. */
  readonly flags: string;
  /** The index of the matched route in the service router, or undefined when the service has no router. */
  readonly route: number | undefined;
  /** The cluster to which the request was sent, or empty when the proxy answered it without choosing one. */
  readonly cluster: string;
  /** The number of attempts after the first. */
  readonly retries: number;
  /** The trace ID in hexadecimal, or undefined when the request was not sampled. */
  readonly traceId: string | undefined;
}

/** Receives each record. It is called on the path of the traffic, so it must not block. */
export type AccessLog = (record: AccessRecord) => void;

/** Writes each record as one line of JSON. */
export function jsonAccessLog(writeLine: (line: string) => void): AccessLog {
  return (record) =>
    writeLine(escapeControls(JSON.stringify({ ...record, startedMs: undefined, start: new Date(record.startedMs).toISOString() })));
}

export function recordOfExchange(exchange: ObservedExchange, nowMs: number): AccessRecord {
  const { direction, durationMs, rxBytes, txBytes, reason, path, status, grpcStatus, flags, cluster, span } = exchange;
  const { method, authority, version: protocol, caller, notes } = exchange.request;
  const route = notes.route < 0 ? undefined : notes.route;
  return {
    startedMs: nowMs - durationMs,
    durationMs: Math.round(durationMs * 1000) / 1000,
    direction,
    peer: caller.peer?.uri ?? '',
    from: joinHostPort(caller.host, caller.port),
    to: notes.upstreamAddress,
    transport: direction === 'inbound' && caller.peer === undefined ? 'plaintext' : 'tls',
    rxBytes,
    txBytes,
    outcome: outcomeOf(exchange),
    reason,
    ...auditOf(notes.decision),
    http: { method, authority, path, protocol, status, grpcStatus, flags, route, cluster, retries: notes.retries, traceId: span?.traceId },
  };
}

export function auditOf(decision: Decision | undefined): Pick<AccessRecord, 'audit'> | undefined {
  return decision?.shadowVerdict === 'deny' ? { audit: decision.reason } : undefined;
}

function outcomeOf({ direction, cluster, reason, isAborted }: ObservedExchange): AccessRecord['outcome'] {
  if (direction === 'inbound' && cluster === '') return isAborted ? 'revoked' : 'denied';
  return reason === '' && !isAborted ? 'closed' : 'failed';
}

export interface Stopwatch {
  readonly startedMs: number;
  elapsedMs(): number;
}

export function startStopwatch(clock: Clock): Stopwatch {
  const from = clock.monotonic();
  return { startedMs: clock.now(), elapsedMs: () => Math.round((clock.monotonic() - from) * 1000) / 1000 };
}
