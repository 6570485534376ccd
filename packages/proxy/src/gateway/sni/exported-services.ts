import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { GatewayExport } from '@lictor/protocol';
import {
  type AuthenticatedPeer,
  authenticate,
  type Credentials,
  forwardClientCert,
  type HttpHandler,
  replyLocally,
  serveHttp,
  stripInternalHeaders,
} from '@lictor/traffic';
import { handshakeTimeoutMs } from '../../config/from-registration.ts';
import { maxRequestHeaderBytes } from '../../config/header-limit.ts';
import { callerOf } from '../../inbound/serve.ts';
import type { RateLimitedLog } from '../../observe/rate-limited-log.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import { TlsTerminator } from '../edge/tls-terminator.ts';
import type { Drainable } from '../gateway.ts';

const NOT_EXPORTED = 'the service is not exported to this peer';

/** Ends the TLS of peers for the exported services of HTTP, follows their routes, and says in a header who calls. */
export class ExportedServices {
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  /** Each closes its connection when the caller is no consumer any more. */
  readonly #reviews = new Set<() => void>();
  #exports: ReadonlyMap<string, GatewayExport> = new Map();
  #tls: { readonly credentials: Credentials; readonly terminator: TlsTerminator } | undefined;

  constructor(context: ServiceContext, log: RateLimitedLog) {
    this.#context = context;
    this.#log = log;
  }

  update(exports: readonly GatewayExport[]): void {
    this.#exports = new Map(exports.map((each) => [each.Upstream, each]));
    for (const review of this.#reviews) review();
  }

  accept(socket: Socket, upstreamId: string): Drainable | undefined {
    const { deps, snapshot } = this.#context;
    const credentials = this.#context.credentials.current;
    if (credentials === undefined) return void socket.destroy();
    const timer = deps.clock.setTimer(handshakeTimeoutMs(snapshot?.Inbound.Config), () => socket.destroy());
    const served = Promise.withResolvers<Drainable | undefined>();
    socket.once('close', () => timer.cancel());
    this.#terminatorOf(credentials).accept(socket, (secure) => {
      timer.cancel();
      const peer = authenticate(secure, this.#context.credentials.current ?? credentials, deps.clock.now());
      if (peer.ok && this.#isConsumer(peer, upstreamId)) return served.resolve(this.#serve(secure, peer, upstreamId, credentials.uri));
      this.#context.inboundStats.refused();
      this.#log.error('connection refused', { error: peer.ok ? NOT_EXPORTED : peer.reason, from: socket.remoteAddress });
      secure.destroy();
    });
    return { drain: () => void served.promise.then((connection) => connection?.drain()) };
  }

  #terminatorOf(credentials: Credentials): TlsTerminator {
    if (this.#tls?.credentials === credentials) return this.#tls.terminator;
    // `authenticate` verifies the caller after the handshake, with the roots of its own cluster.
    const options = { ...credentials.tls, requestCert: true, rejectUnauthorized: false, ALPNProtocols: ['h2', 'http/1.1'] };
    const terminator = new TlsTerminator({ Certificate: options.cert as string, PrivateKey: options.key as string }, options, this.#log);
    this.#tls = { credentials, terminator };
    return terminator;
  }

  #isConsumer({ id }: AuthenticatedPeer, upstreamId: string): boolean {
    return this.#exports.get(upstreamId)?.Peers.some(({ TrustDomain }) => TrustDomain === id.trustDomain) === true;
  }

  #serve(socket: TLSSocket, peer: AuthenticatedPeer, upstreamId: string, ownUri: string): Drainable {
    const { deps, upstreams, telemetry, registry } = this.#context;
    const { clock } = deps;
    const screens = [stripInternalHeaders([]), forwardClientCert(ownUri)];
    const forward: HttpHandler = (request, response) => {
      const upstream = upstreams.get(upstreamId);
      if (upstream === undefined) return replyLocally(request, response, { status: 503, reason: NOT_EXPORTED });
      for (const screen of screens) screen(request);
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
    const review = (): void => (this.#isConsumer(peer, upstreamId) ? undefined : served.close(NOT_EXPORTED));
    registry.add(stream);
    this.#reviews.add(review);
    socket.once('close', () => {
      expiry.cancel();
      registry.remove(stream);
      this.#reviews.delete(review);
    });
    return served;
  }
}
