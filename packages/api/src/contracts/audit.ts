import type { Secret } from '@lictor/protocol/internal';

/** A call of the HTTP or gRPC API, as the audit log describes it. It never has a body or a message. */
export interface AuditedCall {
  readonly protocol: 'http' | 'grpc';
  /** The HTTP method, or `CALL` for gRPC. */
  readonly operation: string;
  /** The path and the query without secrets, or the full name of the gRPC method. */
  readonly endpoint: string;
  readonly remoteAddress: string;
  readonly userAgent: string;
  readonly host: string;
  /** The token that the call uses. The log has only its accessor ID. */
  readonly token: Secret;
}

export interface AuditedResult {
  /** The HTTP status, or the name of the gRPC status. */
  readonly status: string;
  /** The error with which the call has failed. The log has its code, and the message of a denial. */
  readonly error?: unknown;
  /** The index at which the call's write was applied, or 0. */
  readonly appliedIndex?: number;
}

/** The records of one call. */
export interface AuditEntry {
  /** Resolves when the caller is identified, and never rejects. A write waits for this, because it may delete its own token. */
  readonly identified: Promise<void>;
  complete(result: AuditedResult): void;
}

/** Records who has called the API, for what, and with which result. */
export interface ApiAudit {
  begin(call: AuditedCall): AuditEntry;
}
