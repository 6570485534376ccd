import { hostname } from 'node:os';
import { TLSSocket } from 'node:tls';
import { joinHostPort, type Random } from '@lictor/base';
import { type FormatVariable, PROXY_SECRET } from '@lictor/mesh/internal';
import type { HttpRequest } from './exchange.ts';
import { compileTimeFormat } from './format-time.ts';
import { RequestIds } from './forwarded.ts';
import { getHeader, type HeaderList } from './headers.ts';
import { ORIGINAL_PATH, pathOf, queryValue, requestHeaderValues } from './read-request.ts';
import { peerCertificate, TLS_VARIABLES } from './tls-variables.ts';

// The values of Envoy's variables, for header modifiers and access logs:
// https://www.envoyproxy.io/docs/envoy/latest/configuration/observability/access_log/usage#command-operators

/** What is known about a request or a TCP stream at the moment at which a format is applied. */
export interface VariableSource {
  /** The wall-clock time at which the request or stream began. */
  readonly startedMs: number;
  readonly durationMs: number;
  /** The `host:port` of the caller, and that of the instance or application. `to` is empty until a destination is chosen. */
  readonly from: string;
  readonly to: string;
  /** Undefined for a TCP stream. */
  readonly request: HttpRequest | undefined;
  /** The response's status, or 0 while there is no response. */
  readonly status: number;
  readonly responseHeaders: HeaderList;
  readonly trailers: HeaderList;
  readonly flags: string;
}

/** Reads the value of a variable. The result is empty or undefined when the variable has no value. */
export type Variable<Source = VariableSource> = (source: Source) => string | number | undefined;

export interface VariableContext {
  readonly random: Random;
  /** The environment variables that `%ENVIRONMENT(name)%` may read. Default: none. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
}

const hostOf = (address: string | undefined): string | undefined => address?.replace(/^\[|\]?:\d+$/g, '');
const portOf = (address: string | undefined): string | undefined => address?.slice(address.lastIndexOf(':') + 1);

/** These variables take no argument. */
export const VARIABLES: Readonly<Record<string, Variable>> = {
  ...addressVariables('DOWNSTREAM_REMOTE', clientAddress),
  ...addressVariables('DOWNSTREAM_DIRECT_REMOTE', ({ from }) => from),
  ...addressVariables('DOWNSTREAM_LOCAL', localAddress),
  ...addressVariables('DOWNSTREAM_DIRECT_LOCAL', localAddress),
  ...addressVariables('UPSTREAM_REMOTE', ({ to }) => to),
  ...Object.fromEntries(Object.entries(TLS_VARIABLES).map(([name, read]) => [name, ofTlsSession(read)])),
  UPSTREAM_HOST: ({ to }) => to,
  UPSTREAM_HOST_NAME: ({ to }) => to,
  UPSTREAM_HOST_NAME_WITHOUT_PORT: ({ to }) => hostOf(to),
  UPSTREAM_CLUSTER: ({ request }) => request?.notes.cluster,
  UPSTREAM_CLUSTER_RAW: ({ request }) => request?.notes.cluster,
  UPSTREAM_REQUEST_ATTEMPT_COUNT: ({ request }) => request && request.notes.retries + 1,
  PROTOCOL: ({ request }) => request?.version,
  STREAM_ID: ({ request }) => request && getHeader(request.headers, 'x-request-id'),
  DURATION: ({ durationMs }) => Math.floor(durationMs),
  RESPONSE_CODE: ({ status }) => status,
  RESPONSE_CODE_DETAILS: ({ request, status }) => (status === 0 ? undefined : request?.notes.reason || 'via_upstream'),
  RESPONSE_FLAGS: ({ flags }) => flags || '-',
  GRPC_STATUS_NUMBER: grpcStatusOf,
};

/** These variables take an argument, or are prepared once. */
const COMPILERS: Readonly<Record<string, (argument: string, context: VariableContext) => Variable>> = {
  REQ: requestHeader,
  REQUEST_HEADER: requestHeader,
  RESP: responseHeader,
  RESPONSE_HEADER: responseHeader,
  TRAILER: trailer,
  RESPONSE_TRAILER: trailer,
  PATH: path,
  QUERY_PARAM: queryParameter,
  START_TIME: (format) => time(format, 'utc', ({ startedMs }) => startedMs),
  START_TIME_LOCAL: (format) => time(format, 'local', ({ startedMs }) => startedMs),
  EMIT_TIME: (format) => time(format, 'utc', ({ startedMs, durationMs }) => startedMs + durationMs),
  EMIT_TIME_LOCAL: (format) => time(format, 'local', ({ startedMs, durationMs }) => startedMs + durationMs),
  DOWNSTREAM_PEER_CERT_V_START: (format) =>
    time(format, 'utc', ({ request }) => peerCertificate(request?.caller.socket)?.validFromDate.getTime()),
  DOWNSTREAM_PEER_CERT_V_END: (format) =>
    time(format, 'utc', ({ request }) => peerCertificate(request?.caller.socket)?.validToDate.getTime()),
  HOSTNAME: () => constant(hostname()),
  ENVIRONMENT: (name, { environment = {} }) =>
    constant((Object.hasOwn(environment, name) && !PROXY_SECRET.test(name) ? environment[name] : undefined) ?? '-'),
  UNIQUE_ID: (_, { random }) => {
    const ids = new RequestIds(random);
    return () => ids.next();
  },
};

/** Returns the reader of a variable, or undefined for a variable that only Envoy supports. */
export function compileVariable({ name, argument }: FormatVariable, context: VariableContext): Variable | undefined {
  return (argument === undefined ? VARIABLES[name] : undefined) ?? COMPILERS[name]?.(argument ?? '', context);
}

/** Applies the `:maxLength` of a variable to its text. */
export function truncated<Source>(read: Variable<Source>, { maxLength }: FormatVariable): Variable<Source> {
  if (maxLength === undefined) return read;
  return (source) => {
    const value = read(source);
    return typeof value === 'string' ? value.slice(0, maxLength) : value;
  };
}

function addressVariables(prefix: string, addressOf: (source: VariableSource) => string | undefined): Record<string, Variable> {
  return {
    [`${prefix}_ADDRESS`]: addressOf,
    [`${prefix}_ADDRESS_WITHOUT_PORT`]: (source) => hostOf(addressOf(source)),
    [`${prefix}_PORT`]: (source) => portOf(addressOf(source)),
  };
}

function clientAddress({ request, from }: VariableSource): string {
  const forwardedFor = request?.notes.forwardedFor;
  return forwardedFor === undefined ? from : joinHostPort(forwardedFor, 0);
}

function localAddress({ request }: VariableSource): string | undefined {
  const { localAddress: host, localPort = 0 } = request?.caller.socket ?? {};
  return host === undefined ? undefined : joinHostPort(host, localPort);
}

function ofTlsSession(read: (socket: TLSSocket) => string | undefined): Variable {
  return ({ request }) => (request?.caller.socket instanceof TLSSocket ? read(request.caller.socket) : undefined);
}

export function grpcStatusOf({ trailers, responseHeaders }: Pick<VariableSource, 'trailers' | 'responseHeaders'>): number | undefined {
  const text = getHeader(trailers, 'grpc-status') ?? getHeader(responseHeaders, 'grpc-status');
  return text !== undefined && /^\d{1,2}$/.test(text) ? Number(text) : undefined;
}

/** The argument is the name of a header, or `first?second`. */
function eitherHeader(argument: string, read: (source: VariableSource, name: string) => string | undefined): Variable {
  const [first = '', second] = argument.toLowerCase().split('?');
  return (source) => read(source, first) ?? (second === undefined ? undefined : read(source, second));
}

function requestHeader(argument: string): Variable {
  return eitherHeader(argument, ({ request }, name) => request && requestHeaderValues(request, name)[0]);
}

function responseHeader(argument: string): Variable {
  return eitherHeader(argument, ({ status, responseHeaders }, name) =>
    name === ':status' && status !== 0 ? String(status) : getHeader(responseHeaders, name),
  );
}

function trailer(argument: string): Variable {
  return eitherHeader(argument, ({ trailers }, name) => getHeader(trailers, name));
}

/** The argument says whether the query is included (`WQ` or `NQ`), and then whether the path before or after a rewrite is meant. */
function path(argument: string): Variable {
  const [query, which = 'ORIG_OR_PATH'] = argument.split(':');
  return ({ request }) => {
    const original = which === 'PATH' ? undefined : request && getHeader(request.headers, ORIGINAL_PATH);
    const target = which === 'ORIG' ? original : (original ?? request?.target);
    return query === 'NQ' && target !== undefined ? pathOf(target) : target;
  };
}

function queryParameter(name: string): Variable {
  const decode = (escape: string): string => String.fromCharCode(Number.parseInt(escape.slice(1), 16));
  return ({ request }) => request && queryValue(request.target, name)?.replace(/%[0-9a-f]{2}/gi, decode);
}

function time(format: string, zone: 'utc' | 'local', timeOf: (source: VariableSource) => number | undefined): Variable {
  const render = compileTimeFormat(format, zone);
  return (source) => {
    const epochMs = timeOf(source);
    return epochMs === undefined ? undefined : render(epochMs);
  };
}

function constant(text: string): Variable {
  const bytes = Buffer.from(text).toString('latin1');
  return () => bytes;
}
