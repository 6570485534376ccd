/** The agent answered with an error status. The message has Consul's wording, which scripts match. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** The HTTP status of the response. */
  readonly status: number;
  /** The response's text, trimmed. */
  readonly body: string;
  /** Where the refused token came from: a `TokenSource`, `header`, `query`, `agent-default` or `anonymous`. Empty for other errors, and with Consul. */
  readonly tokenSource: string;
  /** `acl-denied` when the token is refused, `acl-outage` when `acl.down_policy` refuses every token. Absent for other errors, and with Consul. */
  readonly code?: string;

  constructor(status: number, body: string, tokenSource = '', code = '') {
    // Lictor adds advice below the first line of a refusal. It follows the parenthesis, so that the first line equals Consul's.
    const [reason, ...advice] = tokenSource === '' ? [body] : body.split('\n');
    super([`Unexpected response code: ${status} (${reason})`, ...advice].join('\n'));
    this.tokenSource = tokenSource;
    this.status = status;
    this.body = body;
    if (code !== '') this.code = code;
  }
}

/** There was no complete response: the connection failed or the caller cancelled the request. The message has the wording of Go's client. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
  /**
   * - `connect`: no connection could be opened, so nothing was sent
   * - `broken`: the handshake or the connection has failed, or the response was malformed
   * - `deadline`: a blocking query has overrun its wait time
   * - `cancelled`: the caller's signal was aborted
   * - `too-large`: the response is longer than `maxResponseBytes`
   */
  readonly kind: 'connect' | 'broken' | 'deadline' | 'cancelled' | 'too-large';

  constructor(kind: TransportError['kind'], message: string, cause?: unknown) {
    super(message, { cause });
    this.kind = kind;
  }
}

/** The client's configuration or a request's options are invalid. Nothing was sent. */
export class ConfigurationError extends Error {
  override readonly name = 'ConfigurationError';
}

/** Whether a failed read may succeed when it is repeated: after a status of 500 or more, a failed connection or an overrun deadline. */
export function isRetryable(error: unknown): boolean {
  if (error instanceof ApiError) return error.status >= 500;
  return error instanceof TransportError && (error.kind === 'connect' || error.kind === 'broken' || error.kind === 'deadline');
}

/** Matches the answers that refuse the token itself. Consul and earlier Lictor agents send no error code, so only their text shows this. */
const REFUSAL_TEXT = /ACL not found|lacks permission|Permission denied$/;

/** Returns the reason when the agent refuses the token itself. A 403 that `acl.down_policy` causes is an outage, and gives undefined. */
export function tokenRefusalOf(error: unknown): string | undefined {
  if (!(error instanceof ApiError) || error.status !== 403) return undefined;
  const [reason = ''] = error.body.split('\n', 1);
  return (error.code === undefined ? REFUSAL_TEXT.test(reason) : error.code === 'acl-denied') ? reason : undefined;
}
