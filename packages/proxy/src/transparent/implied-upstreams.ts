import type { Socket } from 'node:net';
import { DEFAULT_CONNECT_TIMEOUT_MS, type InterceptedDestination, isHttpLike } from '@lictor/mesh/internal';
import type { ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol/internal';
import { type ChainUpstream, DirectTarget, type HttpHandler, OWN_COUNTERS, type Upstreams } from '@lictor/traffic/internal';
import { upstreamConnectTimeoutMs } from '../config/from-registration.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { upstreamContextOf } from '../runtime/upstream-contexts.ts';
import { HttpConnections } from '../upstream/http-connections.ts';
import { connectTimeoutOf, type DialTarget, relayUpstream, type UpstreamContext } from '../upstream/relay-upstream.ts';

/** An upstream that the application has called. */
interface ActiveUpstream {
  readonly upstreamId: string;
  readonly upstreams: Upstreams;
  readonly upstream: ChainUpstream;
  readonly context: UpstreamContext;
  readonly handler: HttpHandler;
}

/** Serves the connections that a transparent proxy sends into the mesh. An upstream costs nothing here before its first call. */
export class ImpliedUpstreams {
  readonly #context: ServiceContext;
  /** Each address of a destination is an upstream of its own, under its server name. */
  readonly #destinations: Upstreams;
  /** The keys are `upstreamId`s and the server names of destinations. */
  readonly #called = new Map<string, ActiveUpstream>();
  readonly #http = new Map<ActiveUpstream, HttpConnections>();

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#destinations = context.mesh.createUpstreams();
  }

  /** The application's connections that are served as HTTP. */
  get http(): Iterable<HttpConnections> {
    return this.#http.values();
  }

  /** Follows a snapshot that the context already has. HTTP connections are drained when their upstream has gone or has become TCP. */
  update(snapshot: ProxySnapshot, destinations: readonly InterceptedDestination[]): void {
    const parts = Object.fromEntries(destinations.map(({ serverName, upstream }) => [serverName, upstream]));
    // The other upstreams are there for destinations that mirror their requests.
    this.#destinations.update({ ...snapshot, Upstreams: destinations.length === 0 ? {} : { ...snapshot.Upstreams, ...parts } });
    for (const [key, called] of this.#called) {
      const isGone = called.upstreams.get(key) !== called.upstream;
      if (!isGone && isHttpLike(called.upstream.protocol) === this.#http.has(called)) continue;
      this.#called.delete(key);
      const http = this.#http.get(called);
      http?.drain();
      void http?.whenClosed().then(() => this.#http.delete(called));
    }
  }

  /** @param destination Chooses one address of an upstream that has a `Destination` */
  serve(socket: Socket, upstreamId: string, destination?: InterceptedDestination): void {
    const called = this.#call(upstreamId, destination);
    if (called === undefined) return void socket.destroy();
    const http = this.#http.get(called);
    if (http === undefined) return this.#relay(socket, called, called.upstream);
    const served = http.serve(socket, called.handler);
    if (this.#context.hasStoppedUpstreams) served.drain();
  }

  /** Relays a connection by mutual TLS to the very instance that was dialled, without routes or balancing. */
  serveDirectly(socket: Socket, upstreamId: string, Host: string, Port: number): void {
    const called = this.#call(upstreamId);
    const chain = this.#partOf(upstreamId)?.Chain;
    if (called === undefined || chain === undefined) return void socket.destroy();
    const { ServiceName: Service, Datacenter } = chain;
    const { clock, logger, transport } = called.context;
    // The application chooses the ports, so no target outlives its connection. Idle tunnels do, because the pool keeps them by address.
    const target = new DirectTarget({ clock, logger, transport, random: this.#context.deps.random, counters: OWN_COUNTERS });
    target.update({
      name: `passthrough~${Service}.default.${Datacenter}.internal.${this.#context.snapshot?.Roots.TrustDomain}`,
      protocol: 'tcp',
      endpoints: [{ ID: Host, Host, Port, Service, Datacenter, Weight: 1 }],
      connectTimeoutMs: DEFAULT_CONNECT_TIMEOUT_MS,
    });
    this.#relay(socket, called, target);
  }

  /** Returns the handler for the requests to a destination, or undefined when the snapshot no longer has it. */
  handlerOf(destination: InterceptedDestination): HttpHandler | undefined {
    return this.#call(destination.upstreamId, destination)?.handler;
  }

  drain(): void {
    this.#destinations.drain();
    for (const http of this.#http.values()) http.drain();
  }

  #call(upstreamId: string, destination?: InterceptedDestination): ActiveUpstream | undefined {
    const key = destination?.serverName ?? upstreamId;
    const known = this.#called.get(key);
    if (known !== undefined) return known;
    const upstreams = destination === undefined ? this.#context.upstreams : this.#destinations;
    const upstream = upstreams.get(key);
    const service = this.#partOf(upstreamId)?.Chain.ServiceName;
    if (upstream === undefined || service === undefined) return undefined;
    const peer = /^peer\/([^/]+)/.exec(upstreamId)?.[1];
    const context = upstreamContextOf(this.#context, { destinationType: 'service', service, datacenter: '', ...(peer && { peer }) });
    const handler = this.#context.telemetry.layer('upstream', upstreamId)(upstream.handle);
    const called = { upstreamId, upstreams, upstream, context, handler };
    this.#called.set(key, called);
    if (isHttpLike(upstream.protocol)) this.#http.set(called, new HttpConnections(context.clock, context.stats, context.maxHeaderBytes));
    return called;
  }

  #relay(socket: Socket, { upstreamId, context }: ActiveUpstream, target: DialTarget): void {
    const part = this.#partOf(upstreamId);
    const connectTimeoutMs = connectTimeoutOf(part, upstreamConnectTimeoutMs(part?.Config));
    relayUpstream(socket, target, { destination: part?.Chain.ServiceName ?? '', connectTimeoutMs }, context);
  }

  #partOf(upstreamId: string): UpstreamSnapshot | undefined {
    return this.#context.snapshot?.Upstreams[upstreamId];
  }
}
