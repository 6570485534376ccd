import { joinHostPort } from '@lictor/base';
import { escapeControls } from '@lictor/base/telemetry';
import type { Decision } from '@lictor/mesh';
import type { Clock } from '@lictor/protocol';
import type { ObservedExchange } from './observed-exchange.ts';

/** Describes one TCP stream or HTTP request. It is logged when it has ended. */
export interface AccessRecord {
  /** Wall-clock time at which the stream began. */
  readonly startedMs: number;
  readonly durationMs: number;
  readonly direction: 'inbound' | 'upstream';
  /** The other side's SPIFFE ID; empty when it has not been verified. */
  readonly peer: string;
  /** Address of the client that connected. */
  readonly from: string;
  /** Address of the application (inbound) or of the instance (upstream). */
  readonly to: string;
  readonly transport: 'tls' | 'tunnel' | 'plaintext';
  readonly rxBytes: number;
  readonly txBytes: number;
  readonly outcome: 'closed' | 'denied' | 'revoked' | 'failed';
  /** Empty when both sides closed the stream normally. */
  readonly reason: string;
  /** Why the intentions would deny a call that audit mode has let pass. */
  readonly audit?: string;
  readonly http?: HttpAccess;
}

/** What the access log shows of a request. Its query and its headers are left out, because they may contain secrets. */
export interface HttpAccess {
  readonly method: string;
  readonly authority: string;
  readonly path: string;
  readonly protocol: string;
  /** 0 without a response. */
  readonly status: number;
  readonly grpcStatus: number | undefined;
  /** Envoy's response flags. */
  readonly flags: string;
  /** The position of the route in its router. */
  readonly route: number | undefined;
  readonly cluster: string;
  readonly retries: number;
  readonly traceId: string | undefined;
}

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
