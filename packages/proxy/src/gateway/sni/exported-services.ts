import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { RateLimitedLog } from '@lictor/base';
import type { GatewayExport } from '@lictor/protocol/internal';
import {
  type AuthenticatedPeer,
  forwardClientCert,
  type HttpHandler,
  MeshAcceptor,
  replyLocally,
  serveHttp,
  stripInternalHeaders,
} from '@lictor/traffic/internal';
import { maxRequestHeaderBytes } from '../../config/header-limit.ts';
import { callerOf } from '../../inbound/serve.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import { type Drainable, handshakeDepsOf } from '../gateway.ts';

const NOT_EXPORTED = 'the service is not exported to this peer';

/**
 * Serves the HTTP services that a mesh gateway exports to cluster peers. It terminates the caller's TLS, routes each request by the
 * service's discovery chain, and passes the caller's identity on in the `x-forwarded-client-cert` header.
 */
export class ExportedServices {
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  readonly #acceptor: MeshAcceptor;
  /** One check for each open connection, which closes it when the service is no longer exported to the caller's cluster. */
  readonly #exportChecks = new Set<() => void>();
  #exports: ReadonlyMap<string, GatewayExport> = new Map();

  constructor(context: ServiceContext, log: RateLimitedLog) {
    this.#context = context;
    this.#log = log;
    this.#acceptor = new MeshAcceptor({
      ...handshakeDepsOf(context, log, 'exports'),
      credentials: () => context.mesh.usableCredentials(),
      chooseProtocol: (offer) => ['h2', 'http/1.1'].find((protocol) => offer.includes(protocol)),
    });
  }

  update(exports: readonly GatewayExport[]): void {
    this.#exports = new Map(exports.map((each) => [each.Upstream, each]));
    for (const closeIfUnexported of this.#exportChecks) closeIfUnexported();
  }

  accept(socket: Socket, upstreamId: string): Drainable {
    const served = Promise.withResolvers<Drainable>();
    this.#acceptor.accept(socket, ({ socket: secure, peer }) => {
      secure.pause().allowHalfOpen = true;
      const ownUri = this.#context.credentials.current?.uri ?? '';
      if (peer.ok && this.#isConsumer(peer, upstreamId)) return served.resolve(this.#serve(secure, peer, upstreamId, ownUri));
      this.#context.inboundStats.refused();
      this.#log.error('connection refused', { error: peer.ok ? NOT_EXPORTED : peer.reason, from: socket.remoteAddress });
      secure.destroy();
    });
    return { drain: () => void served.promise.then((connection) => connection.drain()) };
  }

  #isConsumer({ id }: AuthenticatedPeer, upstreamId: string): boolean {
    return this.#exports.get(upstreamId)?.Peers.some(({ TrustDomain }) => TrustDomain === id.trustDomain) === true;
  }

  #serve(socket: TLSSocket, peer: AuthenticatedPeer, upstreamId: string, ownUri: string): Drainable {
    const { deps, upstreams, telemetry, registry } = this.#context;
    const { clock } = deps;
    const filters = [stripInternalHeaders([]), forwardClientCert(ownUri)];
    const forward: HttpHandler = (request, response) => {
      const upstream = upstreams.get(upstreamId);
      if (upstream === undefined) return replyLocally(request, response, { status: 503, reason: NOT_EXPORTED });
      for (const filter of filters) filter(request);
      return upstream.handle(request, response);
    };
    const served = serveHttp(socket, { ...callerOf(socket, peer), isExternal: true }, telemetry.layer('upstream', upstreamId)(forward), {
      maxHeaderBytes: () => maxRequestHeaderBytes(this.#context.snapshot?.Inbound.Config),
      clock,
    });
    const expiry = clock.setTimer(Math.max(0, peer.validUntilMs - clock.now()), () => served.drain());
    const stream = {
      direction: 'inbound',
      peer,
      isHttp: true,
      authenticatedMs: clock.now(),
      close: (reason: string) => served.close(reason),
    } as const;
    const closeIfUnexported = (): void => (this.#isConsumer(peer, upstreamId) ? undefined : served.close(NOT_EXPORTED));
    registry.add(stream);
    this.#exportChecks.add(closeIfUnexported);
    socket.once('close', () => {
      expiry.cancel();
      registry.remove(stream);
      this.#exportChecks.delete(closeIfUnexported);
    });
    return served;
  }
}
