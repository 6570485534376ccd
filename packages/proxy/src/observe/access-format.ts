import { escapeControls } from '@lictor/base/telemetry';
import { type FormatVariable, parseFormat } from '@lictor/mesh/internal';
import {
  compileVariable,
  ORIGINAL_PATH,
  truncated,
  type Variable,
  type VariableContext,
  type VariableSource,
} from '@lictor/traffic/internal';
import type { AccessRecord } from './access-log.ts';
import type { ObservedExchange } from './observed-exchange.ts';

/** The data from which one line of the access log is formatted. */
interface LogSource extends VariableSource {
  readonly record: AccessRecord;
}

type Operator = Variable<LogSource>;

/**
 * The operators whose values are known, or complete, only when a stream or request has ended. All other operators are shared with header
 * modifiers and come from `compileVariable`.
 */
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
  // The proxy does not record this address. The operator exists so that Consul's default format causes no warning.
  UPSTREAM_LOCAL_ADDRESS: () => undefined,
};

/** Matches the operators that can print a request's query string. */
const READS_TARGET = /^%(?:PATH|QUERY_PARAM|REQ\w*\(.*(?::path|x-envoy-original-path))/i;
/** Matches a JWT in a query string, so that it can be redacted. The base64 form of a JWT's header begins with `eyJ`. */
const TOKEN = /(^|=)eyJ[^&]*/g;

/** Formats the log line of a TCP stream or an HTTP request, without a trailing line break. */
export type AccessFormat = (record: AccessRecord, exchange: ObservedExchange | undefined) => string;

export interface FormatContext extends VariableContext {
  readonly warn: (problem: string) => void;
}

type Render<T> = (source: LogSource) => T;
type Part = string | Operator;

/** Compiles a `TextFormat` template. Values are escaped, so that a client can neither begin a line nor end a quoted field. */
export function compileTextFormat(template: string, context: FormatContext): AccessFormat {
  const render = joinParts(compileParts(template.replace(/\n$/, ''), context), (value) => escapeControls(value.replace(/["\\]/g, '\\$&')));
  return (record, exchange) => render(logSourceOf(record, exchange));
}

export function compileJsonFormat(template: unknown, context: FormatContext): AccessFormat {
  const render = compileValue(template, context);
  return (record, exchange) => escapeControls(JSON.stringify(render(logSourceOf(record, exchange))));
}

/** As in Envoy, a string that consists of one operator keeps the type of the operator's value, and becomes null when there is no value. */
function compileValue(template: unknown, context: FormatContext): Render<unknown> {
  if (typeof template === 'string') {
    const parts = compileParts(template, context);
    const [only] = parts;
    if (parts.length > 1 || typeof only !== 'function') return joinParts(parts, String);
    return (source) => only(source) ?? null;
  }
  if (typeof template !== 'object' || template === null) return () => template;
  const fields = Object.entries(template).map(([name, value]) => ({ name, render: compileValue(value, context) }));
  if (Array.isArray(template)) return (source) => fields.map(({ render }) => render(source));
  return (source) => Object.fromEntries(fields.map(({ name, render }) => [name, render(source)]));
}

function joinParts(parts: readonly Part[], escape: (value: string) => string): Render<string> {
  return (source) => parts.map((part) => (typeof part === 'string' ? part : escape(String(part(source) ?? '-')))).join('');
}

/** Treats every `%NAME%` as an operator, even an unknown one, so that a misspelled name causes a warning instead of being printed. */
function compileParts(template: string, context: FormatContext): Part[] {
  return parseFormat(template, () => true).map((part) => (typeof part === 'string' ? part : compileOperator(part, context)));
}

function compileOperator(variable: FormatVariable, context: FormatContext): Operator {
  const operator = findOperator(variable, context);
  if (operator === undefined) context.warn(`the access log has no value for ${variable.text}: the operator is not supported`);
  const read = operator && truncated(operator, variable);
  return (source) => {
    const value = read?.(source);
    return value === '' ? undefined : value;
  };
}

/** Returns the function that evaluates an operator, or undefined when the proxy does not support it. */
function findOperator(variable: FormatVariable, context: VariableContext): Operator | undefined {
  const read = (variable.argument === undefined ? OPERATORS[variable.name] : undefined) ?? compileVariable(variable, context);
  if (read === undefined || !READS_TARGET.test(variable.text)) return read;
  return (source) => read(source)?.toString().replace(TOKEN, '$1redacted');
}

/** Collects the data for one log line. `exchange` is undefined for a TCP stream. */
function logSourceOf(record: AccessRecord, exchange: ObservedExchange | undefined): LogSource {
  const { startedMs, durationMs, from, to, http, outcome } = record;
  // The path that this proxy received is put first, so that a caller cannot hide it by sending its own `x-envoy-original-path`.
  const request = exchange && { ...exchange.request, headers: [ORIGINAL_PATH, exchange.target, ...exchange.request.headers] };
  const { responseHeaders = [], trailers = [] } = exchange ?? {};
  const flags = http?.flags ?? (outcome === 'failed' ? 'UF' : '');
  return { record, startedMs, durationMs, from, to, request, status: http?.status ?? 0, responseHeaders, trailers, flags };
}
