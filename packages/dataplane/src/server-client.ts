import { statSync } from 'node:fs';
import * as grpc from '@grpc/grpc-js';
import { joinHostPort } from '@lictor/base';
import { Trust } from '@lictor/pki/internal';
import { loadCas, loadTlsFiles } from '@lictor/pki/tls';
import { type Clock, NO_TOKEN } from '@lictor/protocol';
import { decodeMessage, encodeMessage, type ProtoMessage } from '@lictor/xds';
import type { MessagePair } from '@lictor/xds/internal';
import type { DataplaneSettings } from './settings.ts';

/** The gRPC service of each method that a dataplane calls. A key is the name of the method's messages without `Request` or `Response`. */
const SERVICES = {
  'hashicorp.consul.acl.Login': 'ACLService',
  'hashicorp.consul.acl.Logout': 'ACLService',
  'hashicorp.consul.dataplane.GetSupportedDataplaneFeatures': 'DataplaneService',
  'hashicorp.consul.dataplane.GetEnvoyBootstrapParams': 'DataplaneService',
  'hashicorp.consul.dns.Query': 'DNSService',
  'hashicorp.consul.serverdiscovery.WatchServers': 'ServerDiscoveryService',
} as const satisfies Partial<Record<MessagePair, string>>;
type Method = keyof typeof SERVICES;

export type ByteStream = grpc.ClientDuplexStream<Uint8Array, Uint8Array>;

/** The deadline of a call. It exceeds the time for which a server holds a call during an election. */
const CALL_TIMEOUT_MS = 10_000;
const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  'grpc.keepalive_time_ms': 30_000,
  'grpc.keepalive_timeout_ms': 10_000,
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

  /** Reads the TLS files again, so that each new connection uses renewed certificates. @throws TlsFileError */
  constructor(host: string, settings: DataplaneSettings, clock: Clock) {
    const { credentials, options } = channelSecurity(host, settings, clock);
    this.host = host;
    this.#clock = clock;
    this.#client = new grpc.Client(joinHostPort(host, settings.grpcPort), credentials, { ...CHANNEL_OPTIONS, ...options });
  }

  /** Resolves with the reason when the connection is abandoned. */
  get abandoned(): Promise<unknown> {
    return this.#abandoned.promise;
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
    const stream = this.open(`/${method.replace(/\w+$/, `${SERVICES[method]}/$&`)}`, options);
    stream.end(encodeMessage(`${method}Request`, request));
    for await (const bytes of stream) yield decodeMessage(`${method}Response`, bytes as Uint8Array);
  }

  /** Opens a call that carries the ACL token. Its messages are neither decoded nor encoded. */
  open(path: string, options: grpc.CallOptions = {}): ByteStream {
    const metadata = new grpc.Metadata();
    metadata.set('x-consul-token', this.token.reveal());
    const stream = this.#client.makeBidiStreamRequest<Uint8Array, Uint8Array>(path, toBuffer, toBuffer, metadata, options);
    this.#streams.add(stream);
    stream.on('status', () => this.#streams.delete(stream));
    stream.on('error', (error) => {
      if (REASONS_TO_LEAVE.includes(statusOf(error))) this.abandon(error);
    });
    return stream;
  }

  /** Ends the open calls. New ones can be made until `close`. */
  abandon(reason?: unknown): void {
    this.#abandoned.resolve(reason);
    for (const stream of this.#streams) stream.cancel();
  }

  close(): void {
    this.abandon();
    this.#client.close();
  }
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
  const { addresses, caCerts: cas, tlsCert: certFile, tlsKey: keyFile } = settings;
  const caPems = cas === '' ? undefined : readCas(cas, clock);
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
