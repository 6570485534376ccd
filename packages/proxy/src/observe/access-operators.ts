import type { FormatVariable } from '@lictor/mesh/internal';
import { compileVariable, ORIGINAL_PATH, type Variable, type VariableContext, type VariableSource } from '@lictor/traffic/internal';
import type { AccessRecord } from './access-log.ts';
import type { ObservedExchange } from './observed-exchange.ts';

/** What one line of the access log is made from. */
export interface LogSource extends VariableSource {
  readonly record: AccessRecord;
}

export type Operator = Variable<LogSource>;

/** The operators that need the end of a stream or request, or mean more then. All others are the variables of header modifiers. */
export const OPERATORS: Readonly<Record<string, Operator>> = {
  BYTES_RECEIVED: ({ record }) => record.rxBytes,
  BYTES_SENT: ({ record }) => record.txBytes,
  RESPONSE_CODE_DETAILS: ({ record: { http, reason, audit } }) => http && (reason || audit || 'via_upstream'),
  CONNECTION_TERMINATION_DETAILS: ({ record: { http, reason, audit } }) => (http === undefined ? reason || audit : undefined),
  TRACE_ID: ({ record }) => record.http?.traceId,
  ROUTE_NAME: ({ record }) => record.http?.route?.toString(),
  UPSTREAM_CLUSTER: ({ record }) => record.http?.cluster,
  UPSTREAM_REQUEST_ATTEMPT_COUNT: ({ record: { http } }) => http && (http.cluster === '' ? 0 : http.retries + 1),
  UPSTREAM_TRANSPORT_FAILURE_REASON: ({ record, flags }) => (flags.includes('UF') ? record.reason : undefined),
  DOWNSTREAM_PEER_URI_SAN: ({ record }) => (record.direction === 'inbound' ? record.peer : undefined),
  // Consul's default format has it, and the proxy does not record it.
  UPSTREAM_LOCAL_ADDRESS: () => undefined,
};

const READS_TARGET = /^%(?:PATH|QUERY_PARAM|REQ\w*\(.*(?::path|x-envoy-original-path))/i;
/** A JWT provider may take tokens from the query. Their encoded header begins with `eyJ`. */
const TOKEN = /(^|=)eyJ[^&]*/g;

/** Undefined for an operator that the proxy does not have. */
export function findOperator(variable: FormatVariable, context: VariableContext): Operator | undefined {
  const read = (variable.argument === undefined ? OPERATORS[variable.name] : undefined) ?? compileVariable(variable, context);
  if (read === undefined || !READS_TARGET.test(variable.text)) return read;
  return (source) => read(source)?.toString().replace(TOKEN, '$1redacted');
}

/** A TCP stream has no exchange. */
export function logSourceOf(record: AccessRecord, exchange: ObservedExchange | undefined): LogSource {
  const { startedMs, durationMs, from, to, http, outcome } = record;
  // The target that this proxy has received comes before the header of a caller, which could hide its path with it.
  const request = exchange && { ...exchange.request, headers: [ORIGINAL_PATH, exchange.target, ...exchange.request.headers] };
  const { responseHeaders = [], trailers = [] } = exchange ?? {};
  const flags = http?.flags ?? (outcome === 'failed' ? 'UF' : '');
  return { record, startedMs, durationMs, from, to, request, status: http?.status ?? 0, responseHeaders, trailers, flags };
}
