/**
 * The error codes of all API and RPC calls, with one mapping to HTTP statuses. The message is shown to the client and equals Consul's where
 * Consul has one; `cause` is for logs only.
 */
export const ERROR_CODES = [
  /** The request is malformed. Repeating it unchanged cannot succeed. */
  'invalid-argument',
  /** The request concerns ACLs, which are disabled. */
  'acl-disabled',
  'permission-denied',
  'not-found',
  'method-not-allowed',
  /** A transaction was rolled back. */
  'conflict',
  'too-large',
  'rate-limited',
  /** The request is well-formed, but a rule or the current state does not allow it. Clients expect Consul's status 500 for these errors. */
  'rejected',
  'no-leader',
  'no-path-to-datacenter',
  /** A write was sent, but its result is unknown: it may have been applied. */
  'outcome-unknown',
  /** The server is overloaded or shutting down. The call can safely be retried on another server. */
  'unavailable',
  'deadline-exceeded',
  'cancelled',
  /** A bug or a failure of the environment. */
  'internal',
] as const;
export type ErrorCode = (typeof ERROR_CODES)[number];

const HTTP_STATUS: Readonly<Record<ErrorCode, number>> = {
  'invalid-argument': 400,
  'acl-disabled': 401,
  'permission-denied': 403,
  'not-found': 404,
  'method-not-allowed': 405,
  conflict: 409,
  'too-large': 413,
  'rate-limited': 429,
  rejected: 500,
  'no-leader': 500,
  'no-path-to-datacenter': 500,
  'outcome-unknown': 500,
  unavailable: 503,
  'deadline-exceeded': 500,
  cancelled: 499,
  internal: 500,
};

export class LictorError extends Error {
  override readonly name = 'LictorError';
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }

  get httpStatus(): number {
    return HTTP_STATUS[this.code];
  }

  /** Converts anything thrown for the caller: a LictorError is returned unchanged, any other error becomes `internal` with its message. */
  static from(thrown: unknown): LictorError {
    if (thrown instanceof LictorError) return thrown;
    if (thrown instanceof Error) {
      if (thrown.name === 'AbortError') return new LictorError('cancelled', 'request cancelled', { cause: thrown });
      return new LictorError('internal', thrown.message, { cause: thrown });
    }
    return new LictorError('internal', String(thrown));
  }
}

/** The callee does not have the method, usually because it runs an earlier release. Its code stays the one that those releases send. */
export class UnknownMethodError extends LictorError {
  static readonly PREFIX = 'unknown RPC method: ';

  constructor(method: string) {
    super('invalid-argument', UnknownMethodError.PREFIX + method);
  }
}

/** A rate limit has refused a call that another server may still take. */
export class RetryElsewhereError extends LictorError {
  static readonly MESSAGE = 'rate limit exceeded, try again later or against a different server';

  constructor() {
    super('rate-limited', RetryElsewhereError.MESSAGE);
  }
}

/** A rate limit of the leader has refused a write. */
export class RetryLaterError extends LictorError {
  static readonly MESSAGE = 'rate limit exceeded for operation that can only be performed by the leader, try again later';

  constructor() {
    super('unavailable', RetryLaterError.MESSAGE);
  }
}

/** The token that a request is about does not exist. */
export class TokenMissingError extends LictorError {
  static readonly MESSAGE = 'token does not exist: ACL not found';

  constructor() {
    super('permission-denied', TokenMissingError.MESSAGE);
  }
}

export function rejected(message: string, options?: ErrorOptions): LictorError {
  return new LictorError('rejected', message, options);
}

export function cancelled(): LictorError {
  return new LictorError('cancelled', 'request cancelled');
}

/** Checks an invariant, also in production. A failure is a bug in Lictor. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new LictorError('internal', `assertion failed: ${message}`);
}

/** The answer of the command line, the HTTP API and gRPC to a use of Consul's v2 resource API. */
export const NO_RESOURCE_API =
  "Consul's v2 resource API is not part of Lictor: use config entries and the catalog, with the HTTP API below /v1/";
