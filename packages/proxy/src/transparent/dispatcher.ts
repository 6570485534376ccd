import type { Socket } from 'node:net';
import { joinHostPort, type RateLimitedLog } from '@lictor/base';
import type { OriginalDestination } from '@lictor/base/system';
import { canonicalHost, findDestinations, findInterceptedAddresses, meshSchema } from '@lictor/mesh/internal';
import { decode, type ProxySnapshot, type StrictService } from '@lictor/protocol/internal';
import { type HttpHandler, NOT_TLS, peekClientHello, setIoTimer } from '@lictor/traffic/internal';
import { maxRequestHeaderBytes } from '../config/header-limit.ts';
import { notFound } from '../expose/exposed-port.ts';
import type { ServiceContext } from '../runtime/service-context.ts';
import { HttpConnections } from '../upstream/http-connections.ts';
import { DeniedCalls } from './denied-calls.ts';
import { ImpliedUpstreams } from './implied-upstreams.ts';
import { InstanceLookup } from './instance-lookup.ts';
import { Passthrough } from './passthrough.ts';
import { createRouter, type Route } from './routes.ts';

type ByName = Extract<Route, { kind: 'by-name' }>;

/** A client that stays silent this long at the port of a host name is taken for one of a protocol in which the server speaks first. */
const FIRST_BYTES_MS = 2000;

/** Sends each redirected connection where its original destination leads. */
export class Dispatcher {
  readonly #context: ServiceContext;
  readonly #log: RateLimitedLog;
  readonly #upstreams: ImpliedUpstreams;
  readonly #passthrough: Passthrough;
  readonly #denied: DeniedCalls;
  readonly #instances: InstanceLookup;
  /** The connections whose requests go each to the destination of its host. */
  readonly #byHost: HttpConnections;
  #snapshot: ProxySnapshot | undefined;
  #addresses = findInterceptedAddresses(undefined);
  #route = createRouter(this.#addresses, []);
  #isMeshOnly = false;
  #problems: ReadonlySet<string> = new Set();

  constructor(context: ServiceContext, log: RateLimitedLog) {
    this.#context = context;
    this.#log = log;
    this.#upstreams = new ImpliedUpstreams(context);
    this.#passthrough = new Passthrough(context, log);
    this.#denied = new DeniedCalls(context, log);
    this.#instances = new InstanceLookup(context);
    this.#byHost = new HttpConnections(context.deps.clock, this.#passthrough.stats, () =>
      maxRequestHeaderBytes(context.snapshot?.Inbound.Config),
    );
  }

  /** The connections that are served as HTTP for one upstream. */
  get http(): Iterable<HttpConnections> {
    return this.#upstreams.http;
  }

  /** The open connections that have no single peer in the mesh: those served as HTTP, and those to hosts outside. */
  get unregistered(): number {
    return [...this.http].reduce((sum, { size }) => sum + size, this.#passthrough.stats.totals().active);
  }

  update(snapshot: ProxySnapshot): void {
    const { Sidecar, Mesh } = snapshot;
    const problems = new Set<string>();
    if (Sidecar?.InterceptedPorts === undefined && snapshot.Registration?.Proxy.Mode === 'transparent')
      problems.add('the agent is too old for transparent mode in the built-in proxy, so no address leads into the mesh');
    const destinations = findDestinations(snapshot, (problem) => problems.add(problem));
    if (Sidecar !== this.#snapshot?.Sidecar) this.#addresses = findInterceptedAddresses(Sidecar);
    if (Mesh !== this.#snapshot?.Mesh) this.#isMeshOnly = decode(meshSchema, Mesh ?? {}).TransparentProxy.MeshDestinationsOnly;
    this.#route = createRouter(this.#addresses, destinations);
    this.#upstreams.update(snapshot, destinations);
    this.#denied.update(snapshot.Denied);
    for (const problem of problems.difference(this.#problems)) this.#context.deps.logger.warn(problem);
    this.#problems = problems;
    this.#snapshot = snapshot;
  }

  serve(socket: Socket, dialled: OriginalDestination): void {
    const route = this.#route(dialled);
    const services = this.#lookUp(route, dialled);
    if (services === undefined) return this.#dispatch(socket, dialled, route, []);
    void services.then((found) => socket.destroyed || this.#dispatch(socket, dialled, this.#route(dialled), found));
  }

  waitsForLookup(dialled: OriginalDestination | undefined): boolean {
    return dialled !== undefined && this.#lookUp(this.#route(dialled), dialled) !== undefined;
  }

  #lookUp(route: Route, dialled: OriginalDestination): Promise<readonly StrictService[]> | undefined {
    return leavesMesh(route) && !this.#denied.services.byAddress.has(dialled.host) ? this.#instances.servicesAt(dialled) : undefined;
  }

  /** @param found the services of the instance that was dialled */
  #dispatch(socket: Socket, dialled: OriginalDestination, route: Route, found: readonly StrictService[]): void {
    const denied = this.#deniedAt(route, dialled, found);
    if (denied !== undefined) return this.#denied.serve(socket, denied);
    switch (route.kind) {
      case 'upstream':
        return this.#upstreams.serve(socket, route.upstreamId);
      case 'instance':
        return this.#upstreams.serveDirectly(socket, route.upstreamId, dialled.host, route.port);
      case 'destination':
        return this.#upstreams.serve(socket, route.destination.upstreamId, route.destination);
      case 'by-name':
        return this.#inspect(socket, dialled, route);
      case 'outside':
        return this.#relayOutside(socket, dialled);
    }
  }

  drain(): void {
    this.#upstreams.drain();
    this.#byHost.drain();
  }

  /** A listed upstream is called also when the intentions deny it, and its own sidecar then refuses. */
  #deniedAt(route: Route, { host }: OriginalDestination, found: readonly StrictService[]): StrictService | undefined {
    const { byAddress, byId } = this.#denied.services;
    if (leavesMesh(route)) return byAddress.get(host) ?? found[0];
    return route.kind === 'upstream' && this.#snapshot?.Upstreams[route.upstreamId] === undefined ? byId.get(route.upstreamId) : undefined;
  }

  #inspect(socket: Socket, dialled: OriginalDestination, { tls, http }: ByName): void {
    const servePlain = (): void => (http.size > 0 ? this.#serveByHost(socket, dialled) : this.#relayOutside(socket, dialled));
    const timer = setIoTimer(this.#context.deps.clock, FIRST_BYTES_MS, () => {
      stopPeeking();
      servePlain();
    });
    socket.once('close', () => timer.cancel());
    const stopPeeking = peekClientHello(socket, (hello) => {
      timer.cancel();
      if ('error' in hello && hello.error === NOT_TLS) return servePlain();
      const destination = 'serverName' in hello ? tls.get(hello.serverName) : undefined;
      if (destination === undefined) this.#relayOutside(socket, dialled);
      else this.#upstreams.serve(socket, destination.upstreamId, destination);
    });
  }

  /** Each request follows the newest snapshot, so an open connection keeps no way that has been closed since. */
  #serveByHost(socket: Socket, dialled: OriginalDestination): void {
    let outside: HttpHandler | undefined;
    const handlerOf = (authority: string): HttpHandler => {
      const route = this.#route(dialled);
      const destination = route.kind === 'by-name' ? route.http.get(canonicalHost(authority.replace(/:\d+$/, ''))) : undefined;
      if (destination !== undefined) return this.#upstreams.handlerOf(destination) ?? notFound;
      return this.#isMeshOnly ? notFound : (outside ??= this.#passthrough.handlerFor(socket, dialled));
    };
    const served = this.#byHost.serve(socket, (request, response) => handlerOf(request.authority)(request, response));
    if (this.#context.hasStoppedUpstreams) served.drain();
  }

  #relayOutside(socket: Socket, dialled: OriginalDestination): void {
    if (!this.#isMeshOnly) return this.#passthrough.relay(socket, dialled);
    socket.destroy();
    this.#passthrough.stats.refused();
    const to = joinHostPort(dialled.host, dialled.port);
    this.#log.error('connection refused', { to, error: 'MeshDestinationsOnly is set, and no upstream has this address' });
  }
}

function leavesMesh({ kind }: Route): boolean {
  return kind === 'outside' || kind === 'by-name';
}
