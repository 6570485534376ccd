import type { Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { CallCredentials, ChannelCredentials, type ChannelOptions, Client } from '@grpc/grpc-js';
import { joinHostPort, parseHostPortOr } from '@lictor/base';
import { proxyAuthorization, webProxyFor } from '@lictor/base/system';
import { DEFAULT_GRPC_PORT, type ProbeContext, probeTlsOptions } from './context.ts';
import { grpcTargetOf } from './grpc-resolver.ts';

/** The limit of a reply. A regular health reply has two bytes. */
const MAX_REPLY_BYTES = 4096;

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;

/**
 * Creates a gRPC client for a check's target. `dialled` is the `host:port` to connect to when it differs from `address`. Like Go's gRPC
 * clients it uses the machine's HTTPS_PROXY.
 * @throws Error when that proxy's address is invalid
 */
export async function createProbeClient(context: ProbeContext, address: string, dialled: string): Promise<Client> {
  const { host } = parseHostPortOr(address, DEFAULT_GRPC_PORT);
  const credentials = context.definition.GRPCUseTLS
    ? new ProbeCredentials(await probeTlsOptions(context, host))
    : ChannelCredentials.createInsecure();
  const { target, options } = channelTarget(address, dialled);
  return new Client(target, credentials, {
    ...options,
    // `channelTarget` has selected the web proxy by Go's rules, so grpc-js must not apply its own.
    'grpc.enable_http_proxy': 0,
    'grpc.default_authority': address,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.service_config_disable_resolution': 1,
    'grpc.max_receive_message_length': MAX_REPLY_BYTES,
  });
}

/**
 * The channel's target and options. The target has an explicit scheme, so that grpc-js reads no part of an address as one. NO_PROXY is
 * compared with `address`.
 */
function channelTarget(address: string, dialled: string): { readonly target: string; readonly options: ChannelOptions } {
  const url = `https://${address}`;
  const proxy = URL.canParse(url) ? webProxyFor(new URL(url)) : undefined;
  // A target without a host is this machine, as in Go.
  if (proxy === undefined) return { target: grpcTargetOf(dialled.startsWith(':') ? `127.0.0.1${dialled}` : dialled), options: {} };
  if (proxy.protocol !== 'http:') throw new Error('gRPC checks take an HTTPS_PROXY that speaks plain HTTP only');
  const credentials = proxyAuthorization(proxy) === undefined ? {} : { 'grpc.http_connect_creds': userAndPassword(proxy) };
  return {
    target: grpcTargetOf(joinHostPort(proxy.hostname.replace(/^\[|\]$/g, ''), Number(proxy.port || 80))),
    options: { 'grpc.http_connect_target': `dns:${dialled}`, ...credentials },
  };
}

function userAndPassword({ username, password }: URL): string {
  return `${decodeURIComponent(username)}:${decodeURIComponent(password)}`;
}

/**
 * Credentials with a check's own TLS options. Those of grpc-js always send the target's host as the server name, which TLS does not allow
 * for IP addresses.
 */
class ProbeCredentials extends ChannelCredentials {
  readonly #options: ConnectionOptions;

  constructor(options: ConnectionOptions) {
    super();
    this.#options = options;
  }

  override compose(): ChannelCredentials {
    throw new Error('checks send no call credentials');
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(): Connector {
    return {
      connect: (socket) => this.#secure(socket),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => CallCredentials.createEmpty(),
      destroy: () => undefined,
    };
  }

  #secure(socket: Socket): ReturnType<Connector['connect']> {
    return new Promise((resolve, reject) => {
      const secured = connectTls({ ...this.#options, socket, ALPNProtocols: ['h2'] });
      // The listener stays for the socket's life: an error without a listener would end the process.
      secured.on('error', reject);
      secured.once('secureConnect', () => resolve({ socket: secured, secure: true }));
    });
  }
}
