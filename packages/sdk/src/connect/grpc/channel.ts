import type { Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import { memoised, messageOf } from '@lictor/base';
import type { UpstreamName } from '@lictor/protocol/internal';
import { HTTP2_ONLY_CALLER, type HttpFailure, type HttpHandler, serveHttp2, type Upstream } from '@lictor/traffic/internal';
import type { AgentLink } from '../agent-link.ts';
import { MeshError } from '../mesh-error.ts';
import { Mesh } from '../mesh.ts';
import { parseUpstreamName } from '../upstream-name.ts';
import { Loopback, type LoopbackAddress } from './loopback.ts';

const SCHEME = 'lictor';
/** The channel option by which the resolver finds its mesh. It is a function, because grpc-js prints the options as JSON. */
const DESTINATION = `${grpc.experimental.SUBCHANNEL_ARGS_EXCLUDE_KEY_PREFIX}.lictor`;
/** A channel has at most one address. Round robin drops that address when the resolver withdraws it, which the default policy does not. */
const ROUND_ROBIN = JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }], methodConfig: [] });

interface Destination {
  readonly link: AgentLink;
  readonly name: UpstreamName;
  readonly loopback: Loopback;
}

/** Returns the loopback port that all channels of a mesh share. The port closes with the mesh. */
const loopbackOf = memoised((link: AgentLink) => {
  const loopback = new Loopback(link.clock);
  link.watch(() => link.isClosed && loopback.close());
  return loopback;
});

/**
 * Returns the address, the credentials and the options for a client of a service: `new Greeter(...grpcChannel(mesh, 'greeter'))`.
 *
 * The channel's only connection leads back into this process, where each call passes the same layers as a request of `mesh.fetch`. Routes,
 * splits, weights, retries, timeouts, passive health checks and failover therefore apply to each call.
 * @throws MeshError
 */
export function grpcChannel(
  mesh: Mesh,
  upstream: string,
  options: grpc.ClientOptions = {},
): [address: string, credentials: grpc.ChannelCredentials, options: grpc.ClientOptions] {
  const { membership: link } = Mesh.partsOf(mesh);
  const destination = { link, name: parseUpstreamName(upstream), loopback: loopbackOf(link) };
  grpc.experimental.registerResolver(SCHEME, MeshResolver);
  return [
    `${SCHEME}:${upstream}`,
    new MeshCredentials(destination),
    { 'grpc.service_config': ROUND_ROBIN, ...options, 'grpc.enable_http_proxy': 0, [DESTINATION]: () => destination },
  ];
}

/**
 * Gives a channel the loopback's address while any route of its upstream has an instance. grpc-js derives the channel's state from that,
 * so `waitForReady` waits for an instance.
 */
class MeshResolver implements grpc.experimental.Resolver {
  readonly #destination: Destination;
  readonly #listener: grpc.experimental.ResolverListener;
  #resolved: { readonly upstream: Upstream; readonly address: LoopbackAddress } | undefined;
  #isResolving = false;
  #hasReportedAddress = false;
  #unwatch: (() => void) | undefined;

  constructor(_: grpc.experimental.GrpcUri, listener: grpc.experimental.ResolverListener, options: grpc.ChannelOptions) {
    const destination = options[DESTINATION] as (() => Destination) | undefined;
    if (destination === undefined) throw new MeshError('invalid', 'a client needs all three results of grpcChannel');
    this.#destination = destination();
    this.#listener = listener;
  }

  static getDefaultAuthority(target: grpc.experimental.GrpcUri): string {
    return target.path;
  }

  /** Starts following the upstream. Later calls do nothing, because the agent pushes every change. */
  updateResolution(): void {
    if (this.#unwatch !== undefined) return;
    this.#unwatch = this.#destination.link.watch(() => this.#update());
    this.#update();
  }

  /** grpc-js also calls this when a channel becomes idle, and `updateResolution` when it is used again. */
  destroy(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#resolved = undefined;
    this.#hasReportedAddress = false;
  }

  #update(): void {
    const { link, name } = this.#destination;
    if (this.#resolved === undefined || link.isClosed) void this.#resolve();
    else if (this.#resolved.upstream.status().targets.some(({ endpoints }) => endpoints > 0)) this.#reportAddress(this.#resolved.address);
    else this.#reportFailure(`${name.Name} has no healthy instance`);
  }

  async #resolve(): Promise<void> {
    if (this.#isResolving) return;
    const { link, name, loopback } = this.#destination;
    this.#isResolving = true;
    try {
      const resolved = { upstream: await link.resolve(name, undefined, true), address: await loopback.open() };
      this.#isResolving = false;
      if (this.#unwatch === undefined) return;
      this.#resolved = resolved;
      this.#update();
    } catch (error) {
      this.#isResolving = false;
      if (this.#unwatch !== undefined) this.#reportFailure(messageOf(error));
    }
  }

  #reportAddress(address: LoopbackAddress): void {
    if (this.#hasReportedAddress) return;
    this.#hasReportedAddress = true;
    this.#listener(grpc.experimental.statusOrFromValue([{ addresses: [address] }]), {}, null, '');
  }

  /** Withdraws the address before it reports the failure, which grpc-js would otherwise ignore. Calls in progress continue. */
  #reportFailure(details: string): void {
    if (this.#hasReportedAddress) this.#listener(grpc.experimental.statusOrFromValue([]), {}, null, '');
    this.#hasReportedAddress = false;
    this.#listener(grpc.experimental.statusOrFromError({ code: grpc.status.UNAVAILABLE, details }), {}, null, '');
  }
}

/** Serves the other end of each connection that a channel makes. The methods with an underscore are the abstract ones of the base class. */
class MeshCredentials extends grpc.ChannelCredentials {
  readonly #destination: Destination;

  constructor(destination: Destination) {
    super();
    this.#destination = destination;
  }

  /** Calls leave the process only by mutual TLS, so they may carry call credentials. */
  _isSecure(): boolean {
    return true;
  }

  _equals(other: grpc.ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector(
    _target: unknown,
    _options: unknown,
    callCredentials = grpc.CallCredentials.createEmpty(),
  ): grpc.experimental.SecureConnector {
    return {
      connect: (socket) => this.#connect(socket),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials,
      destroy: () => undefined,
    };
  }

  async #connect(socket: Socket): Promise<grpc.experimental.SecureConnectResult> {
    const { link, name, loopback } = this.#destination;
    const handler = withFailureStatus((await link.resolve(name, undefined, true)).handle);
    const options = { clock: link.clock, idleTimeoutMs: 0, maxStreams: Infinity };
    loopback.claim(socket, (accepted) => serveHttp2(accepted, HTTP2_ONLY_CALLER, handler, options));
    return { socket, secure: true };
  }
}

/**
 * Ends a response that breaks off with a status that gives the reason. grpc-js would report the reset of its stream as `INTERNAL`, whereas
 * programs expect `UNAVAILABLE` when an instance has gone.
 */
function withFailureStatus(handle: HttpHandler): HttpHandler {
  return (request, response) =>
    handle(request, {
      head: (status, headers, hasBody) => response.head(status, headers, hasBody),
      write: (chunk) => response.write(chunk),
      end: (trailers) => response.end(trailers),
      resume: () => response.resume(),
      abort: (failure) => response.end(trailersOf(failure)),
    });
}

function trailersOf({ kind, reason }: HttpFailure): string[] {
  const status = kind === 'timeout' ? grpc.status.DEADLINE_EXCEEDED : grpc.status.UNAVAILABLE;
  return ['grpc-status', String(status), 'grpc-message', encodeURI(reason.toWellFormed())];
}
