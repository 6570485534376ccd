import { encodeAttributes, encodeTime } from '@lictor/base/telemetry';
import { qualifiedNameOf } from '@lictor/traffic/internal';
import type { ObservedExchange } from './observed-exchange.ts';

const SPAN_KINDS = { inbound: 2, upstream: 3 } as const;
const STATUS_ERROR = 2;
const KNOWN_METHODS = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'CONNECT', 'TRACE', 'QUERY']);

/** Encodes the span of an exchange, with the attributes of OpenTelemetry's conventions for HTTP. */
export function encodeSpan(exchange: ObservedExchange, endedMs: number): string {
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
