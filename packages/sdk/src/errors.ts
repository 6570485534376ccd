/** The agent answered with an error status. The message has Consul's wording, which scripts match. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** HTTP status. */
  readonly status: number;
  /** The response's text, trimmed. */
  readonly body: string;
  /** Where the refused token came from: a `TokenSource`, `header`, `query`, `agent-default` or `anonymous`. Empty for other errors, and with Consul. */
  readonly tokenSource: string;

  constructor(status: number, body: string, tokenSource = '') {
    // Lictor adds advice below the first line of a refusal. It follows the parenthesis, so that the first line equals Consul's.
    const [reason, ...advice] = tokenSource === '' ? [body] : body.split('\n');
    super([`Unexpected response code: ${status} (${reason})`, ...advice].join('\n'));
    this.tokenSource = tokenSource;
    this.status = status;
    this.body = body;
  }
}

/** There was no complete response: the connection failed or the caller cancelled the request. The message has the wording of Go's client. */
export class TransportError extends Error {
  override readonly name = 'TransportError';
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

/** Whether a failed read may succeed later: after a status of 500 and after every failed connection. */
export function isRetryable(error: unknown): boolean {
  if (error instanceof ApiError) return error.status >= 500;
  return error instanceof TransportError && (error.kind === 'connect' || error.kind === 'broken' || error.kind === 'deadline');
}
