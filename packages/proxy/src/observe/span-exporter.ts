import type { Clock, Timer } from '@lictor/base';
import { encodeAttributes, encodeTime } from '@lictor/base/telemetry';
import { qualifiedNameOf } from '@lictor/traffic/internal';
import type { ObservedExchange } from './observed-exchange.ts';

export const MAX_BATCH_SPANS = 512;
export const MAX_QUEUED_SPANS = 4096;
export const BATCH_DELAY_MS = 1000;

const SPAN_KINDS = { inbound: 2, upstream: 3 } as const;
const STATUS_ERROR = 2;
const KNOWN_METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT', 'TRACE', 'QUERY']);

/**
 * Sends spans in batches, one batch at a time. When the collector is slow or unreachable, spans are dropped and requests are never delayed.
 */
export class SpanExporter {
  dropped = 0;
  readonly #clock: Clock;
  readonly #send: (spans: readonly string[]) => Promise<boolean>;
  readonly #queue: string[] = [];
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;

  /** @param send Resolves with whether the spans were accepted */
  constructor(clock: Clock, send: (spans: readonly string[]) => Promise<boolean>) {
    this.#clock = clock;
    this.#send = send;
  }

  add(exchange: ObservedExchange): void {
    if (this.#queue.length < MAX_QUEUED_SPANS) this.#queue.push(encodeSpan(exchange, this.#clock.now()));
    else this.dropped++;
    this.#schedule();
  }

  async flush(): Promise<void> {
    while (this.#sending !== undefined || this.#queue.length > 0) await this.#sendBatch();
  }

  #schedule(): void {
    if (this.#sending !== undefined || this.#queue.length === 0) return;
    if (this.#queue.length >= MAX_BATCH_SPANS) void this.#sendBatch();
    else this.#timer ??= this.#clock.setTimer(BATCH_DELAY_MS, () => void this.#sendBatch());
  }

  #sendBatch(): Promise<void> {
    if (this.#sending !== undefined) return this.#sending;
    this.#timer?.cancel();
    this.#timer = undefined;
    const batch = this.#queue.splice(0, MAX_BATCH_SPANS);
    this.#sending = this.#send(batch).then((isAccepted) => {
      if (!isAccepted) this.dropped += batch.length;
      this.#sending = undefined;
      this.#schedule();
    });
    return this.#sending;
  }
}

/** Encodes the span of an exchange, with the attributes of OpenTelemetry's conventions for HTTP. */
function encodeSpan(exchange: ObservedExchange, endedMs: number): string {
  const { direction, status, grpcStatus, reason } = exchange;
  const { method, authority, version, caller, notes } = exchange.request;
  const hasFailed = exchange.isAborted || status >= (direction === 'inbound' ? 500 : 400) || (grpcStatus ?? 0) !== 0;
  return JSON.stringify({
    ...exchange.span,
    name: `${KNOWN_METHODS.has(method) ? method : 'HTTP'} ${notes.service}`.trimEnd(),
    kind: SPAN_KINDS[direction],
    startTimeUnixNano: encodeTime(endedMs - exchange.durationMs),
    endTimeUnixNano: encodeTime(endedMs),
    status: hasFailed ? { code: STATUS_ERROR } : {},
    attributes: encodeAttributes({
      'http.request.method': method,
      'http.request.resend_count': notes.retries || undefined,
      'http.response.status_code': status || undefined,
      'rpc.grpc.status_code': grpcStatus,
      'url.path': exchange.path,
      'server.address': authority.replace(/:\d+$/, ''),
      'client.address': caller.host,
      'network.protocol.version': version.slice('HTTP/'.length),
      'peer.service': caller.peer ? qualifiedNameOf(caller.peer) : notes.service,
      'lictor.reason': reason,
      upstream_cluster: exchange.cluster,
      upstream_address: notes.upstreamAddress,
      response_flags: exchange.flags,
    }),
  });
}
