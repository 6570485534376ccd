import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { CLIENT_CERT_HEADER } from '@lictor/mesh';
import { LictorError } from '@lictor/protocol';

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
/** By the field numbers of envoy/data/accesslog/v3/accesslog.proto and envoy/service/accesslog/v3/als.proto. */
type Fields = Readonly<Record<number, Read>>;
type TextField = { [Name in keyof LoggedCall]: string extends LoggedCall[Name] ? Name : never }[keyof LoggedCall];

const TCP_PERIODIC = 2;
const DOWNSTREAM_PERIODIC = 5;

const RBAC_METADATA = message({
  1: mapEntry({ enforced_engine_result: message({ 3: text('enforced') }), shadow_engine_result: message({ 3: text('shadow') }) }),
});
const PEER_CERTIFICATE = message({ 1: message({ 1: text('callerUri') }) });
const TLS = message({ 3: text('serverName'), 5: PEER_CERTIFICATE });
const DURATION = message({ 1: (at) => (at.call.durationMs += at.uint32() * 1000), 2: (at) => (at.call.durationMs += at.uint32() / 1e6) });
const FAILURE: Read = (at) => (at.call.hasUpstreamFailed = at.bool());
/** UH, UT, UR, UF, UC and UO. */
const RESPONSE_FLAGS = message({ 2: FAILURE, 3: FAILURE, 5: FAILURE, 6: FAILURE, 7: FAILURE, 8: FAILURE });
const TAGS = mapEntry({
  [ISSUER_TAG]: (at) => (at.call.hasValidChain = /^\w/.test(at.text())),
  [REMINDER_TAG]: (at) => (at.call.isReminder = at.text() === 'true'),
});
const CONNECTION = message({ 1: (at) => (at.call.hasReceived = at.bool()) });
const COMMON = message({
  4: TLS,
  16: RESPONSE_FLAGS,
  17: message({ 1: mapEntry({ 'envoy.filters.http.rbac': RBAC_METADATA, 'envoy.filters.network.rbac': RBAC_METADATA }) }),
  22: TAGS,
  23: DURATION,
  25: text('terminationDetails'),
  28: text('handshakeFailure'),
  33: (at) => (at.call.isOpen = [TCP_PERIODIC, DOWNSTREAM_PERIODIC].includes(at.uint32())),
});
const GRPC_STATUS = mapEntry({ 'grpc-status': text('grpcStatus') });
const REQUEST = message({ 13: mapEntry({ [CLIENT_CERT_HEADER]: text('relayedCert') }) });
const RESPONSE = message({ 1: message({ 1: (at) => (at.call.status = at.uint32()) }), 4: GRPC_STATUS, 5: GRPC_STATUS });
const STREAM_MESSAGE: Fields = {
  1: message({ 2: (at) => (at.logName = at.text()) }),
  2: message({ 1: entry('http', { 1: COMMON, 3: REQUEST, 4: RESPONSE }) }),
  3: message({ 1: entry('tcp', { 1: COMMON, 2: CONNECTION }) }),
};

/**
 * Reads a `StreamAccessLogsMessage`. Only the first of a stream has the log's name. There is an entry for every request, so all other fields are
 * skipped, paths and claims among them.
 * @throws LictorError `invalid-argument`, `too-large`
 */
export function decodeAccessLogs(bytes: Uint8Array): { readonly logName: string; readonly calls: readonly LoggedCall[] } {
  if (bytes.length > MAX_MESSAGE_BYTES) throw new LictorError('too-large', `a message of access logs may have ${MAX_MESSAGE_BYTES} bytes`);
  const cursor = new Cursor(bytes);
  try {
    cursor.readFields(STREAM_MESSAGE, bytes.length);
  } catch (cause) {
    throw cause instanceof LictorError ? cause : new LictorError('invalid-argument', 'malformed access logs', { cause });
  }
  return { logName: cursor.logName, calls: cursor.calls };
}

function message(fields: Fields): Read {
  return (at) => at.readFields(fields);
}

function text(name: TextField): Read {
  return (at) => (at.call[name] = at.text());
}

function mapEntry(values: Readonly<Record<string, Read>>): Read {
  const byKey = new Map(Object.entries(values));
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
