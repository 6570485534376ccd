import { getHeader } from '@lictor/traffic';
import type { AccessRecord } from './access-log.ts';
import type { ObservedExchange } from './observed-exchange.ts';

/** Gives a value for the access log; empty or undefined when there is none. A TCP stream has no exchange. */
export type Operator = (record: AccessRecord, exchange: ObservedExchange | undefined) => string | number | undefined;

const unknown: Operator = () => undefined;
const withoutPort = (address: string): string => address.replace(/^\[|\]?:\d+$/g, '');
const flagsOf = ({ http, outcome }: AccessRecord): string => http?.flags ?? (outcome === 'failed' ? 'UF' : '');

/** https://www.envoyproxy.io/docs/envoy/latest/configuration/observability/access_log/usage#command-operators */
export const OPERATORS: Readonly<Record<string, Operator>> = {
  START_TIME: ({ startedMs }) => new Date(startedMs).toISOString(),
  DURATION: ({ durationMs }) => Math.floor(durationMs),
  BYTES_RECEIVED: ({ rxBytes }) => rxBytes,
  BYTES_SENT: ({ txBytes }) => txBytes,
  PROTOCOL: ({ http }) => http?.protocol,
  RESPONSE_CODE: ({ http }) => http?.status ?? 0,
  RESPONSE_FLAGS: (record) => flagsOf(record) || '-',
  RESPONSE_CODE_DETAILS: ({ http, reason, audit }) => http && (reason || audit || 'via_upstream'),
  CONNECTION_TERMINATION_DETAILS: ({ http, reason, audit }) => (http === undefined ? reason || audit : undefined),
  GRPC_STATUS_NUMBER: ({ http }) => http?.grpcStatus,
  TRACE_ID: ({ http }) => http?.traceId,
  ROUTE_NAME: ({ http }) => http?.route?.toString(),
  UPSTREAM_HOST: ({ to }) => to,
  UPSTREAM_REMOTE_ADDRESS: ({ to }) => to,
  UPSTREAM_CLUSTER: ({ http }) => http?.cluster,
  UPSTREAM_REQUEST_ATTEMPT_COUNT: ({ http }) => http && (http.cluster === '' ? 0 : http.retries + 1),
  UPSTREAM_TRANSPORT_FAILURE_REASON: (record) => (flagsOf(record).includes('UF') ? record.reason : undefined),
  DOWNSTREAM_REMOTE_ADDRESS: ({ from }) => from,
  DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT: ({ from }) => withoutPort(from),
  DOWNSTREAM_PEER_URI_SAN: ({ direction, peer }) => (direction === 'inbound' ? peer : undefined),
  // Consul's default format has these, and the proxy does not record them.
  UPSTREAM_LOCAL_ADDRESS: unknown,
  DOWNSTREAM_LOCAL_ADDRESS: unknown,
  REQUESTED_SERVER_NAME: unknown,
};

const HEADER_READERS: Readonly<Record<string, (exchange: ObservedExchange, name: string) => string | undefined>> = {
  REQ: requestHeader,
  RESP: ({ responseHeaders }, name) => getHeader(responseHeaders, name),
  TRAILER: ({ trailers }, name) => getHeader(trailers, name),
};

/** Finds `%NAME%` or `%NAME(argument)%`. The argument of a header's operator is its name, or `first?second`. */
export function findOperator(name: string, argument: string | undefined): Operator | undefined {
  if (argument === undefined) return OPERATORS[name];
  const read = HEADER_READERS[name];
  if (read === undefined) return undefined;
  const [first = '', second = ''] = argument.toLowerCase().split('?');
  return (_, exchange) => exchange && (read(exchange, first) ?? read(exchange, second));
}

function requestHeader({ request, target }: ObservedExchange, name: string): string | undefined {
  if (name === ':method') return request.method;
  if (name === ':authority' || name === 'host') return request.authority;
  if (name === ':path') return withoutTokens(request.target);
  // The header of this name is not read: a client could hide its path with it.
  if (name === 'x-envoy-original-path') return withoutTokens(target);
  return getHeader(request.headers, name);
}

/** A JWT provider may take tokens from the query. Their encoded header begins with `eyJ`. */
function withoutTokens(target: string): string {
  return target.replace(/=eyJ[^&]*/g, '=redacted');
}
