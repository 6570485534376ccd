// Envoy's format strings, which the values of header modifiers and the formats of access logs share:
// https://www.envoyproxy.io/docs/envoy/latest/configuration/observability/access_log/usage#format-rules

/** A `%NAME(argument):maxLength%` in a format, where the argument and the length are optional. */
export interface FormatVariable {
  /** The variable as it is written, with its percent signs. */
  readonly text: string;
  readonly name: string;
  readonly argument: string | undefined;
  readonly maxLength: number | undefined;
}

/** A string is literal text, in which `%%` has become one percent sign. */
export type FormatPart = string | FormatVariable;

/**
 * The proxy's own credentials, which `%ENVIRONMENT(name)%` never reads. Otherwise a user who may write a service's router could make the
 * callers' proxies send their credentials to that service in a header.
 */
export const PROXY_SECRET = /^(?:(?:CONSUL|LICTOR)_.*(?:TOKEN|AUTH|KEY|LICENSE)|OTEL_.*HEADERS)/i;

const VARIABLE = /%([A-Z_\d]+)(?:\(([^()]*)\))?(?::(\d{1,9}))?%/y;

const combine = (prefixes: string, suffixes: string): string[] =>
  prefixes.split(' ').flatMap((prefix) => suffixes.split(' ').map((suffix) => `${prefix}_${suffix}`));

/** These variables take neither an argument nor a length. */
const PLAIN = new Set([
  ...'PROTOCOL DURATION HOSTNAME REQUESTED_SERVER_NAME GRPC_STATUS_NUMBER TLS_JA3_FINGERPRINT'.split(' '),
  ...combine('ROUTE VIRTUAL_CLUSTER FILTER_CHAIN', 'NAME'),
  ...combine('STREAM UNIQUE TRACE', 'ID'),
  ...combine('BYTES', 'RECEIVED SENT'),
  ...combine('CONNECTION', 'ID TERMINATION_DETAILS'),
  ...combine('REQUEST RESPONSE', 'DURATION TX_DURATION HEADERS_BYTES'),
  ...combine('RESPONSE', 'CODE CODE_DETAILS FLAGS FLAGS_LONG TRAILERS_BYTES'),
  ...combine('DOWNSTREAM DOWNSTREAM_DIRECT UPSTREAM', 'LOCAL_ADDRESS LOCAL_ADDRESS_WITHOUT_PORT LOCAL_PORT'),
  ...combine('DOWNSTREAM DOWNSTREAM_DIRECT UPSTREAM', 'REMOTE_ADDRESS REMOTE_ADDRESS_WITHOUT_PORT REMOTE_PORT'),
  ...combine('DOWNSTREAM UPSTREAM', 'TLS_VERSION TLS_CIPHER TLS_SESSION_ID TRANSPORT_FAILURE_REASON PEER_SUBJECT PEER_ISSUER PEER_CERT'),
  ...combine('DOWNSTREAM UPSTREAM', 'WIRE_BYTES_RECEIVED WIRE_BYTES_SENT HEADER_BYTES_RECEIVED HEADER_BYTES_SENT'),
  ...combine('DOWNSTREAM_PEER DOWNSTREAM_LOCAL UPSTREAM_PEER UPSTREAM_LOCAL', 'URI_SAN DNS_SAN IP_SAN'),
  ...combine('DOWNSTREAM_PEER DOWNSTREAM_LOCAL', 'EMAIL_SAN OTHERNAME_SAN'),
  ...combine('DOWNSTREAM_PEER', 'SERIAL FINGERPRINT_1 FINGERPRINT_256 CHAIN_SERIALS CHAIN_FINGERPRINTS_1 CHAIN_FINGERPRINTS_256'),
  ...combine('DOWNSTREAM', 'LOCAL_SUBJECT HANDSHAKE_DURATION'),
  ...combine('UPSTREAM', 'HOST HOST_NAME HOST_NAME_WITHOUT_PORT CLUSTER CLUSTER_RAW PROTOCOL CONNECTION_ID REQUEST_ATTEMPT_COUNT'),
]);

/** The other variables, with the arguments that Envoy accepts. A missing argument counts as an empty one. */
const WITH_ARGUMENT: readonly { readonly name: RegExp; readonly argument: RegExp; readonly takesLength: boolean }[] = [
  {
    name: /^(?:REQ|RESP|TRAILER|REQUEST_HEADER|RESPONSE_HEADER|RESPONSE_TRAILER)$/,
    argument: /^[^?\s]+(?:\?[^?\s]+)?$/,
    takesLength: true,
  },
  { name: /^(?:ENVIRONMENT|QUERY_PARAM|DYNAMIC_METADATA)$/, argument: /^.+$/, takesLength: true },
  { name: /^(?:CLUSTER|UPSTREAM)_METADATA$/, argument: /^.+$/, takesLength: false },
  { name: /^(?:UPSTREAM_)?FILTER_STATE$/, argument: /^[^:]+(?::(?:PLAIN|TYPED|FIELD:.+))?$/, takesLength: true },
  { name: /^PATH$/, argument: /^(?:[WN]Q(?::(?:ORIG|PATH|ORIG_OR_PATH))?)?$/, takesLength: true },
  { name: /^GRPC_STATUS$/, argument: /^(?:CAMEL_STRING|SNAKE_STRING|NUMBER)?$/, takesLength: false },
  // In the format of a time, `%n` would be a line break.
  {
    name: /^(?:(?:START|EMIT)_TIME(?:_LOCAL)?|(?:DOWN|UP)STREAM_PEER_CERT_V_(?:START|END))$/,
    argument: /^(?!.*%[-_0^#]*[1-9]*[EO]?n)/,
    takesLength: false,
  },
];

/** Splits a format into text and variables. A percent sign is text unless it begins a variable that `accepts` approves. */
export function parseFormat(format: string, accepts: (variable: FormatVariable) => boolean = isEnvoyVariable): FormatPart[] {
  const parts: FormatPart[] = [];
  let literal = '';
  for (let at = 0; at < format.length; ) {
    const variable = variableAt(format, at);
    if (variable !== undefined && accepts(variable)) {
      parts.push(literal, variable);
      literal = '';
      at += variable.text.length;
    } else {
      literal += format.charAt(at);
      at += format.startsWith('%%', at) ? 2 : 1;
    }
  }
  return [...parts, literal].filter((part) => part !== '');
}

/**
 * Makes a header's value safe for Envoy. It doubles the percent signs that are text, because a single stray one makes Envoy refuse all routes
 * of a listener. A variable that would read the proxy's credentials becomes `-`, as if they were not set.
 */
export function escapeFormat(format: string): string {
  return parseFormat(format)
    .map((part) => {
      if (typeof part === 'string') return part.replaceAll('%', '%%');
      return part.name === 'ENVIRONMENT' && PROXY_SECRET.test(part.argument ?? '') ? '-' : part.text;
    })
    .join('');
}

function variableAt(format: string, at: number): FormatVariable | undefined {
  VARIABLE.lastIndex = at;
  const [text, name = '', argument, length] = VARIABLE.exec(format) ?? [];
  return text === undefined ? undefined : { text, name, argument, maxLength: length === undefined ? undefined : Number(length) };
}

function isEnvoyVariable({ name, argument, maxLength }: FormatVariable): boolean {
  if (PLAIN.has(name)) return argument === undefined && maxLength === undefined;
  const syntax = WITH_ARGUMENT.find((each) => each.name.test(name));
  return syntax !== undefined && syntax.argument.test(argument ?? '') && (syntax.takesLength || maxLength === undefined);
}
