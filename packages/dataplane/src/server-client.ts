import { statSync } from 'node:fs';
import * as grpc from '@grpc/grpc-js';
import { type Clock, joinHostPort, messageOf } from '@lictor/base';
import { Trust } from '@lictor/pki/internal';
import { encodeCertificates, loadCas, loadTlsFiles, readCertificates } from '@lictor/pki/tls';
import {
  NO_TOKEN,
  PROXY_SERVICE,
  type ProxyServiceMethod,
  type ProxyServiceRequest,
  type ProxyServiceResponses,
} from '@lictor/protocol/internal';
import { decodeMessage, encodeMessage, type MessagePair, type ProtoMessage } from '@lictor/xds/internal';
import type { DataplaneSettings } from './settings.ts';

/** The path of each method that a dataplane calls. A key is the name of the method's messages without `Request` or `Response`. */
const PATHS = {
  'grpc.health.v1.HealthCheck': '/grpc.health.v1.Health/Check',
  'hashicorp.consul.acl.Login': '/hashicorp.consul.acl.ACLService/Login',
  'hashicorp.consul.acl.Logout': '/hashicorp.consul.acl.ACLService/Logout',
  'hashicorp.consul.dataplane.GetSupportedDataplaneFeatures': '/hashicorp.consul.dataplane.DataplaneService/GetSupportedDataplaneFeatures',
  'hashicorp.consul.dataplane.GetEnvoyBootstrapParams': '/hashicorp.consul.dataplane.DataplaneService/GetEnvoyBootstrapParams',
  'hashicorp.consul.dns.Query': '/hashicorp.consul.dns.DNSService/Query',
  'hashicorp.consul.serverdiscovery.WatchServers': '/hashicorp.consul.serverdiscovery.ServerDiscoveryService/WatchServers',
} as const satisfies Partial<Record<MessagePair, string>>;
type Method = keyof typeof PATHS;

export type ByteStream = grpc.ClientDuplexStream<Uint8Array, Uint8Array>;

/** The deadline of a call. It exceeds the time for which a server holds a call during an election. */
const CALL_TIMEOUT_MS = 10_000;
const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  // A server that has lost power closes no connection, so only an unanswered ping reveals it. A server answers the pings of thousands of
  // pods, whose proxies keep their configuration meanwhile.
  'grpc.keepalive_time_ms': 10_000,
  'grpc.enable_channelz': 0,
  'grpc.max_receive_message_length': 64 * 1024 * 1024,
  'grpc.enable_retries': 0,
  'grpc.enable_http_proxy': 0,
  // A subchannel from the global pool would keep its own backoff, which would add to the dataplane's.
  'grpc.use_local_subchannel_pool': 1,
};
/** The gRPC statuses after which the dataplane tries another server or another token. */
const REASONS_TO_LEAVE: readonly unknown[] = [grpc.status.UNAVAILABLE, grpc.status.RESOURCE_EXHAUSTED, grpc.status.UNAUTHENTICATED];

/** The connection to one server. It is abandoned when a call fails for a reason that concerns all calls. */
export class ServerClient {
  readonly host: string;
  token = NO_TOKEN;
  readonly #clock: Clock;
  readonly #client: grpc.Client;
  readonly #streams = new Set<ByteStream>();
  readonly #abandoned = Promise.withResolvers<unknown>();
  #isAbandoned = false;

  /** Reads the TLS files again, so that each new connection uses renewed certificates. @throws TlsFileError */
  constructor(host: string, settings: DataplaneSettings, clock: Clock, pingTimeoutMs: number) {
    const { credentials, options } = channelSecurity(host, settings, clock);
    this.host = host;
    this.#clock = clock;
    this.#client = new grpc.Client(joinHostPort(host, settings.grpcPort), credentials, {
      ...CHANNEL_OPTIONS,
      ...options,
      'grpc.keepalive_timeout_ms': pingTimeoutMs,
    });
  }

  /** Resolves with the reason when the connection is abandoned. */
  get abandoned(): Promise<unknown> {
    return this.#abandoned.promise;
  }

  get isAbandoned(): boolean {
    return this.#isAbandoned;
  }

  async call<M extends Method>(method: M, request: ProtoMessage<`${M}Request`>): Promise<ProtoMessage<`${M}Response`>> {
    let response: ProtoMessage<`${M}Response`> | undefined;
    for await (const only of this.watch(method, request, { deadline: this.#clock.now() + CALL_TIMEOUT_MS })) response = only;
    if (response === undefined) throw new Error(`${method} has no response`);
    return response;
  }

  async *watch<M extends Method>(
    method: M,
    request: ProtoMessage<`${M}Request`>,
    options: grpc.CallOptions = {},
  ): AsyncGenerator<ProtoMessage<`${M}Response`>> {
    const stream = this.open(PATHS[method], options);
    stream.end(encodeMessage(`${method}Request`, request));
    for await (const bytes of stream) yield decodeMessage(`${method}Response`, bytes as Uint8Array);
  }

  /** Calls a method of Lictor's own service. Its failure concerns only this call, such as one for a datacenter that is down. */
  async ask<M extends ProxyServiceMethod>(
    method: M,
    request: ProxyServiceRequest<M>,
    signal: AbortSignal,
  ): Promise<ProxyServiceResponses[M]> {
    const stream = this.#start(`/${PROXY_SERVICE}/${method}`, { deadline: this.#clock.now() + CALL_TIMEOUT_MS });
    let response: ProxyServiceResponses[M] | undefined;
    for await (const only of exchangeJson<ProxyServiceResponses[M]>(stream, request, signal)) response = only;
    if (response === undefined) throw new Error(`${method} has no response`);
    return response;
  }

  /** Follows a watch of Lictor's own service. */
  follow<M extends ProxyServiceMethod>(
    method: M,
    request: ProxyServiceRequest<M>,
    signal: AbortSignal,
  ): AsyncIterable<ProxyServiceResponses[M]> {
    return exchangeJson(this.open(`/${PROXY_SERVICE}/${method}`), request, signal);
  }

  /** Opens a call that carries the ACL token. Its messages are neither decoded nor encoded. */
  open(path: string, options: grpc.CallOptions = {}): ByteStream {
    return this.#start(path, options).on('error', (error) => {
      if (REASONS_TO_LEAVE.includes(statusOf(error))) this.abandon(error);
    });
  }

  /** Ends the open calls. New ones can be made until `close`. */
  abandon(reason?: unknown): void {
    this.#abandoned.resolve(reason);
    this.#isAbandoned = true;
    for (const stream of this.#streams) stream.cancel();
  }

  close(): void {
    this.abandon();
    this.#client.close();
  }

  #start(path: string, options: grpc.CallOptions): ByteStream {
    const metadata = new grpc.Metadata();
    metadata.set('x-consul-token', this.token.reveal());
    const stream = this.#client.makeBidiStreamRequest<Uint8Array, Uint8Array>(path, toBuffer, toBuffer, metadata, options);
    this.#streams.add(stream);
    stream.on('status', () => this.#streams.delete(stream));
    // A call that its reader has left still ends with an error.
    return stream.on('error', () => undefined);
  }
}

async function* exchangeJson<T>(stream: ByteStream, request: object, signal: AbortSignal): AsyncGenerator<T> {
  const cancel = (): void => stream.cancel();
  signal.addEventListener('abort', cancel);
  try {
    signal.throwIfAborted();
    stream.end(Buffer.from(JSON.stringify(request)));
    for await (const bytes of stream as AsyncIterable<Buffer>) yield parseResponse(bytes) as T;
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}

/** The error of `JSON.parse` is dropped, because it quotes the text, which can contain a private key. */
function parseResponse(bytes: Buffer): unknown {
  try {
    return JSON.parse(bytes.toString());
  } catch {
    throw new Error('the server has sent a message that is not JSON');
  }
}

/** Whether a connection has ended without a word of the server, as it does after an unanswered ping. */
export function isDropped(error: unknown): boolean {
  return statusOf(error) === grpc.status.UNAVAILABLE && messageOf(error).includes('Connection dropped');
}

export function statusOf(error: unknown): grpc.status {
  return error instanceof Error && 'code' in error && typeof error.code === 'number' ? error.code : grpc.status.UNKNOWN;
}

export function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes);
}

/** Returns the CA certificates in a file or a directory as PEM texts. */
export function readCas(path: string, clock: Clock): readonly string[] {
  return loadCas(statSync(path).isDirectory() ? { caFile: '', caPath: path } : { caFile: path, caPath: '' }, clock.now()).pems;
}

/** Returns the credentials for a channel to the server at the address `dialled`. @throws TlsFileError */
export function channelSecurity(
  dialled: string,
  settings: DataplaneSettings,
  clock: Clock,
): { readonly credentials: grpc.ChannelCredentials; readonly options?: grpc.ChannelOptions } {
  if (settings.tlsDisabled) return { credentials: grpc.credentials.createInsecure() };
  const { addresses, caCerts: cas, caCertsPem, tlsCert: certFile, tlsKey: keyFile } = settings;
  const given = [
    ...(cas === '' ? [] : readCas(cas, clock)),
    ...(caCertsPem === '' ? [] : [encodeCertificates(readCertificates(Buffer.from(caCertsPem), 'ca-certs-pem'))]),
  ];
  const caPems = given.length === 0 ? undefined : given;
  const { material } = loadTlsFiles({ caFile: '', caPath: '', certFile, keyFile }, clock.now());
  const trust = new Trust({ ...material, caPems, isVerified: !settings.tlsInsecureSkipVerify, allowsCommonName: false });
  const host = settings.tlsServerName || (addresses.startsWith('exec=') ? dialled : addresses);
  const { secureContext, servername, ...verification } = trust.optionsFor(host);
  return {
    credentials: grpc.credentials.createFromSecureContext(secureContext, verification),
    // grpc-js always sends a server name, and Node refuses an IP address there.
    options: { 'grpc.ssl_target_name_override': servername || 'consul' },
  };
}
