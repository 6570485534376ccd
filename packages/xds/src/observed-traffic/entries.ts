import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { CLIENT_CERT_HEADER } from '@lictor/mesh/internal';
import { LictorError } from '@lictor/protocol';
import { protoRegistry } from '../proto/registry.ts';

export const ACCESS_LOG_SERVICE = 'envoy.service.accesslog.v3.AccessLogService';
/** Envoy knows the serial number of a certificate's issuer only from a chain that it has verified. */
export const ISSUER_TAG = 'issuer';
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
  status = 0;
  grpcStatus = '';
  hasUpstreamFailed = false;

  constructor(protocol: 'tcp' | 'http') {
    this.protocol = protocol;
  }

  /** Envoy logs the name in any certificate that it is shown, so it counts only when the handshake is known to have succeeded. */
  get isVerified(): boolean {
    return this.protocol === 'http' || this.hasReceived || (this.hasValidChain && this.handshakeFailure === '');
  }
}

class Cursor extends BinaryReader {
  readonly calls: LoggedCall[] = [];
  logName = '';
  call = new LoggedCall('tcp');
  /** The key of the map entry that is being read. Envoy writes it before the value. */
  key = '';
  readonly #bytes: Buffer;

  constructor(bytes: Uint8Array) {
    super(bytes);
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Reads a length, and returns the position at which its value ends. */
  end(): number {
    const end = this.uint32() + this.pos;
    if (end > this.len) throw new RangeError('a field is longer than its message');
    return end;
  }

  text(): string {
    const end = this.end();
    return this.#bytes.toString('latin1', this.pos, (this.pos = end));
  }

  readFields(fields: Fields, end = this.end()): void {
    while (this.pos < end) {
      const tag = this.uint32();
      const wireType: WireType = tag & 7;
      const read = fields[tag >>> 3];
      if (read !== undefined) read(this);
      else if (wireType === WireType.LengthDelimited) this.pos = this.end();
      else if (wireType === WireType.Varint) this.uint32();
      else if (wireType === WireType.StartGroup) throw new Error('proto3 has no groups');
      else this.skip(wireType);
    }
  }
}

type Read = (cursor: Cursor) => unknown;
/** By the numbers of the fields. */
type Fields = Readonly<Record<number, Read>>;
/** The fields of a message to read, by their names. In a map the names are its keys. */
interface Selection {
  readonly [name: string]: Read | Selection;
}
type TextField = { [Name in keyof LoggedCall]: string extends LoggedCall[Name] ? Name : never }[keyof LoggedCall];

const TCP_PERIODIC = 2;
const DOWNSTREAM_PERIODIC = 5;

const RBAC_METADATA: Selection = {
  fields: { enforced_engine_result: { string_value: text('enforced') }, shadow_engine_result: { string_value: text('shadow') } },
};
const FAILURE: Read = (at) => (at.call.hasUpstreamFailed = at.bool());
const COMMON: Selection = {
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
    [ISSUER_TAG]: (at) => (at.call.hasValidChain = /^\w/.test(at.text())),
    [REMINDER_TAG]: (at) => (at.call.isReminder = at.text() === 'true'),
  },
  duration: { seconds: (at) => (at.call.durationMs += at.uint32() * 1000), nanos: (at) => (at.call.durationMs += at.uint32() / 1e6) },
  connection_termination_details: text('terminationDetails'),
  downstream_transport_failure_reason: text('handshakeFailure'),
  access_log_type: (at) => (at.call.isOpen = [TCP_PERIODIC, DOWNSTREAM_PERIODIC].includes(at.uint32())),
};
const GRPC_STATUS: Selection = { 'grpc-status': text('grpcStatus') };
const HTTP_ENTRY: Selection = {
  common_properties: COMMON,
  request: { request_headers: { [CLIENT_CERT_HEADER]: text('relayedCert') } },
  response: {
    response_code: { value: (at) => (at.call.status = at.uint32()) },
    response_headers: GRPC_STATUS,
    response_trailers: GRPC_STATUS,
  },
};
const TCP_ENTRY: Selection = {
  common_properties: COMMON,
  connection_properties: { received_bytes: (at) => (at.call.hasReceived = at.bool()) },
};

let streamFields: Fields | undefined;

/**
 * Reads a `StreamAccessLogsMessage`. Only the first of a stream has the log's name. There is an entry for every request, so all other fields are
 * skipped, paths and claims among them.
 * @throws LictorError `invalid-argument`, `too-large`
 */
export function decodeAccessLogs(bytes: Uint8Array): { readonly logName: string; readonly calls: readonly LoggedCall[] } {
  if (bytes.length > MAX_MESSAGE_BYTES) throw new LictorError('too-large', `a message of access logs may have ${MAX_MESSAGE_BYTES} bytes`);
  streamFields ??= fieldsOf('envoy.service.accesslog.v3.StreamAccessLogsMessage', {
    identifier: { log_name: (at) => (at.logName = at.text()) },
    http_logs: { log_entry: entry('http', fieldsOf('envoy.data.accesslog.v3.HTTPAccessLogEntry', HTTP_ENTRY)) },
    tcp_logs: { log_entry: entry('tcp', fieldsOf('envoy.data.accesslog.v3.TCPAccessLogEntry', TCP_ENTRY)) },
  });
  const cursor = new Cursor(bytes);
  try {
    cursor.readFields(streamFields, bytes.length);
  } catch (cause) {
    throw cause instanceof LictorError ? cause : new LictorError('invalid-argument', 'malformed access logs', { cause });
  }
  return { logName: cursor.logName, calls: cursor.calls };
}

/** Looks up the selected fields in the generated descriptors. */
function fieldsOf(typeName: string, selection: Selection): Fields {
  const reads = Object.entries(selection).map(([name, selected]): [number, Read] => {
    const field = protoRegistry.getMessage(typeName)?.fields.find((each) => each.name === name);
    if (field === undefined) throw new Error(`${typeName} has no field ${name}`);
    const readOf = (value: Read | Selection): Read =>
      typeof value === 'function' ? value : message(fieldsOf(field.message?.typeName ?? name, value));
    if (field.fieldKind !== 'map') return [field.number, readOf(selected)];
    return [field.number, mapEntry(new Map(Object.entries(selected as Selection).map(([key, value]) => [key, readOf(value)])))];
  });
  return Object.fromEntries(reads);
}

function message(fields: Fields): Read {
  return (at) => at.readFields(fields);
}

function text(name: TextField): Read {
  return (at) => (at.call[name] = at.text());
}

function mapEntry(byKey: ReadonlyMap<string, Read>): Read {
  return message({ 1: (at) => (at.key = at.text()), 2: (at) => (byKey.get(at.key) ?? skipValue)(at) });
}

function skipValue(at: Cursor): void {
  at.pos = at.end();
}

function entry(protocol: LoggedCall['protocol'], fields: Fields): Read {
  return (at) => {
    at.call = new LoggedCall(protocol);
    if (at.calls.push(at.call) > MAX_ENTRIES)
      throw new LictorError('too-large', `a message of access logs may have ${MAX_ENTRIES} entries`);
    at.readFields(fields);
  };
}
