import { lazyValue } from '@lictor/base';
import { CLIENT_CERT_HEADER } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol/internal';
import { FieldReader, type FieldTable, type ReadValue, selectFields, type Selection } from '../proto/field-reader.ts';

export const ACCESS_LOG_SERVICE = 'envoy.service.accesslog.v3.AccessLogService';
/** The tag that shows a verified chain: Envoy knows the serial number of a certificate's issuer only after it has verified the chain. */
export const ISSUER_TAG = 'issuer';
/** The tag of the periodic entries of an open call that follow its first one. */
export const REMINDER_TAG = 'reminder';

/** Envoy sends a message as soon as it has 64 KiB. The first one also describes the node. */
const MAX_MESSAGE_BYTES = 512 * 1024;
const MAX_ENTRIES = 4096;

/** The few fields of an access log entry that say who has called, and with which result. */
export class LoggedCall {
  readonly protocol: 'tcp' | 'http';
  isOpen = false;
  isReminder = false;
  durationMs = 0;
  callerUri = '';
  hasValidChain = false;
  hasReceived = false;
  serverName = '';
  /** The header by which a mesh gateway names a peer's service. */
  relayedCert = '';
  handshakeFailure = '';
  terminationDetails = '';
  /** RBAC's results: `allowed`, `denied`, or empty. */
  enforced = '';
  shadow = '';
  /** These two are read only for a tap. */
  method?: string;
  target?: string;
  status = 0;
  grpcStatus = '';
  hasUpstreamFailed = false;

  constructor(protocol: 'tcp' | 'http') {
    this.protocol = protocol;
  }

  /** Whether the handshake is known to have succeeded. Envoy also logs the name in a certificate that it has refused. */
  get isVerified(): boolean {
    return this.protocol === 'http' || this.hasReceived || (this.hasValidChain && this.handshakeFailure === '');
  }
}

class LogReader extends FieldReader {
  readonly calls: LoggedCall[] = [];
  logName = '';
  /** The entry that is being read. */
  call = new LoggedCall('tcp');
}

type Read = ReadValue<LogReader>;
type TextField = { [Name in keyof LoggedCall]-?: string extends LoggedCall[Name] ? Name : never }[keyof LoggedCall];

const TCP_PERIODIC = 2;
const DOWNSTREAM_PERIODIC = 5;
/** Envoy's `RequestMethod` by its numbers. It logs no other method. */
const METHODS = ['', 'GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE', 'PATCH'];

const RBAC_METADATA: Selection<LogReader> = {
  fields: { enforced_engine_result: { string_value: text('enforced') }, shadow_engine_result: { string_value: text('shadow') } },
};
const FAILURE: Read = (reader) => (reader.call.hasUpstreamFailed = reader.bool());
const COMMON: Selection<LogReader> = {
  tls_properties: { tls_sni_hostname: text('serverName'), peer_certificate_properties: { subject_alt_name: { uri: text('callerUri') } } },
  response_flags: {
    no_healthy_upstream: FAILURE,
    upstream_request_timeout: FAILURE,
    upstream_remote_reset: FAILURE,
    upstream_connection_failure: FAILURE,
    upstream_connection_termination: FAILURE,
    upstream_overflow: FAILURE,
  },
  metadata: { filter_metadata: { 'envoy.filters.http.rbac': RBAC_METADATA, 'envoy.filters.network.rbac': RBAC_METADATA } },
  custom_tags: {
    [ISSUER_TAG]: (reader) => (reader.call.hasValidChain = /^\w/.test(reader.latin1())),
    [REMINDER_TAG]: (reader) => (reader.call.isReminder = reader.latin1() === 'true'),
  },
  duration: {
    seconds: (reader) => (reader.call.durationMs += reader.uint32() * 1000),
    nanos: (reader) => (reader.call.durationMs += reader.uint32() / 1e6),
  },
  connection_termination_details: text('terminationDetails'),
  downstream_transport_failure_reason: text('handshakeFailure'),
  access_log_type: (reader) => (reader.call.isOpen = [TCP_PERIODIC, DOWNSTREAM_PERIODIC].includes(reader.uint32())),
};
const GRPC_STATUS: Selection<LogReader> = { 'grpc-status': text('grpcStatus') };
const REQUEST: Selection<LogReader> = { request_headers: { [CLIENT_CERT_HEADER]: text('relayedCert') } };
const TAPPED_REQUEST: Selection<LogReader> = {
  ...REQUEST,
  request_method: (reader) => (reader.call.method = METHODS[reader.uint32()] ?? ''),
  path: text('target'),
};
const HTTP_ENTRY: Selection<LogReader> = {
  common_properties: COMMON,
  response: {
    response_code: { value: (reader) => (reader.call.status = reader.uint32()) },
    response_headers: GRPC_STATUS,
    response_trailers: GRPC_STATUS,
  },
};
const TCP_ENTRY: Selection<LogReader> = {
  common_properties: COMMON,
  connection_properties: { received_bytes: (reader) => (reader.call.hasReceived = reader.bool()) },
};

const countedFields = lazyValue(() => selectStream(REQUEST));
const tappedFields = lazyValue(() => selectStream(TAPPED_REQUEST));

/**
 * Reads a `StreamAccessLogsMessage`. Only the first of a stream has the log's name. There is an entry for every request, so all other fields are
 * skipped: claims always, and paths unless the proxy is tapped.
 * @throws LictorError `invalid-argument`, `too-large`
 */
export function decodeAccessLogs(bytes: Uint8Array, isTapped = false): { readonly logName: string; readonly calls: readonly LoggedCall[] } {
  if (bytes.length > MAX_MESSAGE_BYTES) throw new LictorError('too-large', `a message of access logs may have ${MAX_MESSAGE_BYTES} bytes`);
  const streamFields = isTapped ? tappedFields() : countedFields();
  const reader = new LogReader(bytes);
  try {
    reader.readFields(streamFields, bytes.length);
  } catch (cause) {
    throw cause instanceof LictorError ? cause : new LictorError('invalid-argument', 'malformed access logs', { cause });
  }
  return { logName: reader.logName, calls: reader.calls };
}

function selectStream(request: Selection<LogReader>): FieldTable<LogReader> {
  return selectFields<LogReader>('envoy.service.accesslog.v3.StreamAccessLogsMessage', {
    identifier: { log_name: (reader) => (reader.logName = reader.latin1()) },
    http_logs: { log_entry: entry('http', selectFields('envoy.data.accesslog.v3.HTTPAccessLogEntry', { ...HTTP_ENTRY, request })) },
    tcp_logs: { log_entry: entry('tcp', selectFields('envoy.data.accesslog.v3.TCPAccessLogEntry', TCP_ENTRY)) },
  });
}

function text(name: TextField): Read {
  return (reader) => (reader.call[name] = reader.latin1());
}

function entry(protocol: LoggedCall['protocol'], fields: FieldTable<LogReader>): Read {
  return (reader) => {
    reader.call = new LoggedCall(protocol);
    if (reader.calls.push(reader.call) > MAX_ENTRIES)
      throw new LictorError('too-large', `a message of access logs may have ${MAX_ENTRIES} entries`);
    reader.readFields(fields);
  };
}
