import { joinHostPort, type Logger, type LogLevel } from '@lictor/base';
import { type LictorError, TokenMissingError } from '@lictor/protocol/internal';
import type { AuditedCall } from '../contracts/index.ts';
import type { ApiRequest } from './request/api-request.ts';

export type LoggedRequest = Pick<ApiRequest, 'message' | 'method' | 'target'>;

/** A logger that can say whether a line would be written: formatting a line for each request costs more than answering it. */
interface MaybeLevelled {
  isEnabled?(level: LogLevel): boolean;
}

/**
 * Shortens accessor IDs in logs, because users send secrets in their place by mistake. The first 8 characters suffice to find the token.
 */
const ACCESSOR = /(^\/v1\/acl\/(?:token|learn)\/|[?&]accessor=)([^/?&]{8})[^/?&]+/g;

/** Logs one line for each request: reads, which are most of the traffic, at trace level, writes and failures as Consul does. */
export class RequestLog {
  readonly #logger: Logger & MaybeLevelled;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  finished(request: LoggedRequest, tookMs: number, isRead: boolean): void {
    const level = isRead ? 'trace' : 'debug';
    if (this.#logger.isEnabled?.(level) === false) return;
    this.#logger[level]('Request finished', { ...describe(request), latency: `${tookMs.toFixed(3)}ms` });
  }

  tokenInQuery(request: LoggedRequest): void {
    this.#logger.warn('This request used the token query parameter which is deprecated and will be removed in a future Consul version', {
      logUrl: loggableUrl(request),
    });
  }

  failed(request: LoggedRequest, error: LictorError): void {
    if (error.code === 'cancelled') {
      this.#logger.debug('Request cancelled', describe(request));
      return;
    }
    // Setup tools read a token to find out whether they have to create it.
    const level = error.message === TokenMissingError.MESSAGE ? 'warn' : 'error';
    this.#logger[level]('Request error', { ...describe(request), error: error.message });
  }
}

function describe(request: LoggedRequest): Record<string, unknown> {
  return { method: request.method, url: loggableUrl(request), from: remoteAddressOf(request) };
}

export function describeForAudit(request: ApiRequest): AuditedCall {
  return {
    protocol: 'http',
    operation: request.method,
    endpoint: loggableUrl(request),
    remoteAddress: remoteAddressOf(request),
    userAgent: request.header('user-agent'),
    host: request.header('host'),
    token: request.token,
  };
}

function remoteAddressOf({ message: { socket } }: LoggedRequest): string {
  return joinHostPort(socket.remoteAddress ?? '@', socket.remotePort ?? 0);
}

/** The URL without tokens, and with accessors shortened. */
function loggableUrl(request: LoggedRequest): string {
  const path = request.target.escapedPath.replace(ACCESSOR, '$1$2...');
  if (request.target.rawQuery === '') return path;
  const query = request.target.rawQuery
    .split('&')
    .map((pair) => (/^(token|%74oken)(=|$)/i.test(decodeName(pair)) ? 'token=<hidden>' : pair))
    .join('&');
  return path + `?${query}`.replace(ACCESSOR, '$1$2...');
}

function decodeName(pair: string): string {
  const equals = pair.indexOf('=');
  const name = equals < 0 ? pair : pair.slice(0, equals);
  try {
    return `${decodeURIComponent(name)}=`;
  } catch {
    return pair;
  }
}
