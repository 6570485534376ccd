import type { Socket } from 'node:net';
import { RateLimitedLog } from '@lictor/base';
import { EDGE_LIMITS, edgeUpstreamId, OpaqueConfig, type Warn, withoutPort } from '@lictor/mesh/internal';
import type { EdgeListener, IssuedCert, ProxySnapshot } from '@lictor/protocol/internal';
import {
  type CancelDial,
  createEdgeHandler,
  type DialDone,
  type HttpHandler,
  MAX_HEADER_BYTES,
  MISDIRECTED,
  replyLocally,
  serveHttp,
  TlsAcceptor,
} from '@lictor/traffic/internal';
import { maxRequestHeaderBytes } from '../../config/header-limit.ts';
import type { CountedStream } from '../../observe/stream-metrics.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import { type Drainable, handshakeDepsOf } from '../gateway.ts';
import { relayConnection } from '../relay-connection.ts';
import { ListenerTls } from './listener-tls.ts';

const misdirected: HttpHandler = (request, response) => replyLocally(request, response, MISDIRECTED);

/**
 * Encodes the listener settings that cannot be applied to an open connection, so that a change of them drains it. In particular, a
 * plaintext connection must not reach the routes of a listener that now requires TLS.
 */
export function revisionOf({ Port, Service, TLS, Certificates, ClientCA, ByServerName }: EdgeListener): string {
  return JSON.stringify([Port, Service, Certificates.length > 0 && TLS, ClientCA, ByServerName !== undefined]);
}

/** Serves one listener of an ingress or API gateway. Updates also apply to new requests on connections that are already open. */
export class EdgePort {
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  readonly #acceptor: TlsAcceptor;
  #tls: ListenerTls | undefined;
  #service = '';
  #maxHeaderBytes: number | undefined;
  #handler = misdirected;

  constructor(context: ServiceContext, port: number) {
    this.#context = context;
    this.#log = new RateLimitedLog(context.deps.logger.named('gateway'), context.deps.clock);
    this.#acceptor = new TlsAcceptor(handshakeDepsOf(context, this.#log, `port ${port}`));
  }

  /** @throws Error when the listener has settings that the built-in proxy does not support */
  update(listener: EdgeListener, leaf: IssuedCert, { Mesh, Inbound }: ProxySnapshot, warn: Warn): void {
    const { upstreams, telemetry, service, deps } = this.#context;
    this.#tls = listener.Certificates.length === 0 ? undefined : new ListenerTls(listener, { leaf, warn }, this.#tls);
    this.#service = listener.Service;
    const configuredBytes = maxRequestHeaderBytes(Inbound.Config);
    const MaxRequestHeadersKB =
      listener.MaxRequestHeadersKB ?? (configuredBytes === undefined ? EDGE_LIMITS.headersKB : configuredBytes / 1024);
    // The handler enforces the listener's limit, so the codec must let through at least as much.
    this.#maxHeaderBytes = MaxRequestHeadersKB > EDGE_LIMITS.headersKB ? MAX_HEADER_BYTES : undefined;
    this.#handler = createEdgeHandler(
      { ...listener, MaxRequestHeadersKB },
      {
        mesh: Mesh,
        trustsForwardedHeaders: new OpaqueConfig(Inbound.Config, warn).flag('trust_forwarded_headers'),
        upstreams,
        random: deps.random,
        clock: deps.clock,
        warn,
        observe: (id) => (id === undefined ? telemetry.layer('inbound', service) : telemetry.layer('upstream', id)),
      },
    );
  }

  /** Reads the certificate files again, and returns whether any of them has changed. */
  reloadFiles(): boolean {
    return this.#tls?.reloadFiles() ?? false;
  }

  accept(socket: Socket): Drainable | undefined {
    if (this.#tls === undefined) return this.#serve(socket, '');
    let served: Drainable | undefined;
    let isDraining = false;
    this.#acceptor.accept(socket, {
      choose: ({ serverName }) => this.#tls?.choose(serverName)?.options ?? 'no certificate has the server name',
      onSecure: (secure, { serverName }) => {
        secure.pause().allowHalfOpen = true;
        served = this.#serve(secure, serverName);
        if (isDraining) served?.drain();
      },
    });
    return {
      drain() {
        isDraining = true;
        served?.drain();
      },
    };
  }

  #serve(socket: Socket, serverName: string): Drainable | undefined {
    const { deps, telemetry, service, snapshot } = this.#context;
    if (this.#service !== '') {
      const transport = this.#tls === undefined ? 'plaintext' : 'tls';
      const counted = telemetry.streams.accept('upstream', { service: this.#service, datacenter: snapshot?.Datacenter ?? '' });
      relayConnection(
        socket,
        { to: this.#service, transport, counted, dial: (done) => this.#dial(counted, done) },
        this.#context,
        this.#log,
      );
      return undefined;
    }
    const handle: HttpHandler = (request, response) =>
      this.#tls?.isMisdirected(serverName, withoutPort(request.authority))
        ? telemetry.layer('inbound', service)(misdirected)(request, response)
        : this.#handler(request, response);
    const caller = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0, peer: undefined, isExternal: true, socket };
    return serveHttp(socket, caller, handle, {
      clock: deps.clock,
      idleTimeoutMs: EDGE_LIMITS.idleMs,
      maxHeaderBytes: () => this.#maxHeaderBytes,
    });
  }

  #dial(counted: CountedStream, onDialed: DialDone): CancelDial {
    const cancelled = new AbortController();
    const { signal } = cancelled;
    const upstream = this.#context.upstreams.get(edgeUpstreamId(this.#service));
    (
      upstream?.connectBackend({ signal }, (name) => counted.attempt(name)) ?? Promise.reject(new Error('the service is no longer exposed'))
    ).then(
      (socket) => onDialed(undefined, socket.pause()),
      (error: Error) => signal.aborted || onDialed(error, undefined),
    );
    return () => cancelled.abort();
  }
}
