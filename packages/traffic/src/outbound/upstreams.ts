import { isDeepStrictEqual } from 'node:util';
import { messageOf, type Random } from '@lictor/base';
import type { ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol/internal';
import { type Counters, OWN_COUNTERS } from '../counters/counter.ts';
import type { HttpHandler } from '../http/exchange.ts';
import { BackendTransport } from './backend-transport.ts';
import type { TargetStatus } from './clusters.ts';
import { noChain } from './layers.ts';
import { TlsTransport, type TransportDeps } from './transport.ts';
import { type ChainEdit, ChainUpstream } from './upstream.ts';

export interface UpstreamsDeps extends TransportDeps {
  readonly random: Random;
  /** The environment variables that `%ENVIRONMENT(name)%` in a header's value may read. Default: none. */
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** Holds what limits, retry budgets and ejections read. Default: counters that no other thread shares. */
  readonly counters?: Counters | undefined;
}

type OutboundSnapshot = Pick<ProxySnapshot, 'Datacenter' | 'Locality' | 'Upstreams'> & Partial<Pick<ProxySnapshot, 'Registration'>>;

/** All upstreams of one proxy or program. */
export class Upstreams {
  readonly transport: TlsTransport;
  readonly #deps: UpstreamsDeps;
  readonly #byId = new Map<string, ChainUpstream>();
  #snapshot: OutboundSnapshot | undefined;
  #isDraining = false;

  constructor(deps: UpstreamsDeps) {
    this.#deps = deps;
    this.transport = new TlsTransport(deps);
  }

  /**
   * Applies a snapshot. Instances that remain keep their connections, load and ejections, and requests to removed ones run to their end.
   * A transparent proxy may have every service as an upstream and call few, so each of its upstreams is created by the first `get`.
   */
  update(snapshot: OutboundSnapshot): void {
    const former = this.#snapshot;
    this.#snapshot = snapshot;
    for (const [id, upstream] of this.#byId) {
      // A backend whose TLS has changed needs new connections, and so a new upstream.
      if (Object.hasOwn(snapshot.Upstreams, id) && isDeepStrictEqual(snapshot.Upstreams[id]?.Backend, former?.Upstreams[id]?.Backend))
        continue;
      this.#byId.delete(id);
      upstream.drain();
    }
    const isOnDemand = snapshot.Registration?.Proxy.Mode === 'transparent';
    for (const id of isOnDemand ? this.#byId.keys() : Object.keys(snapshot.Upstreams)) {
      const isUnchanged = former !== undefined && former.Upstreams[id] === snapshot.Upstreams[id] && former.Locality === snapshot.Locality;
      if (!isUnchanged || !this.#byId.has(id)) this.#apply(id, snapshot);
    }
  }

  /** Returns an upstream, which is the same object for as long as the snapshots contain it. */
  get(upstreamId: string): ChainUpstream | undefined {
    const snapshot = this.#snapshot;
    const known = this.#byId.get(upstreamId);
    return known ?? (snapshot && Object.hasOwn(snapshot.Upstreams, upstreamId) ? this.#apply(upstreamId, snapshot) : undefined);
  }

  /** Returns the state of an upstream's targets, and creates no upstream for that. */
  targetsOf(upstreamId: string): readonly TargetStatus[] {
    const unused = Object.entries(this.#snapshot?.Upstreams[upstreamId]?.Endpoints ?? {});
    return (
      this.#byId.get(upstreamId)?.status().targets ??
      unused.map(([id, { length }]) => ({ id, endpoints: length, ejected: 0, activeRequests: 0 }))
    );
  }

  /**
   * Returns a handler that calls an upstream through an edited chain, with the same connections and limits. The handler follows updates.
   */
  rerouted(upstreamId: string, edit: ChainEdit): HttpHandler {
    let madeBy: ChainUpstream['reroute'] | undefined;
    let handler = noChain;
    return (request, response) => {
      const reroute = this.get(upstreamId)?.reroute;
      if (reroute !== madeBy) handler = reroute?.(edit) ?? noChain;
      madeBy = reroute;
      return handler(request, response);
    };
  }

  /** Retires the present connections, so that later requests use the new certificate. */
  credentialsChanged(): void {
    for (const upstream of this.#byId.values()) upstream.retire();
  }

  /** Goes on serving, but keeps no idle connections, so that the registry empties when the last request has ended. */
  drain(): void {
    this.#isDraining = true;
    for (const upstream of this.#byId.values()) upstream.drain();
  }

  /** Closes all connections, and refuses later calls. */
  close(): void {
    this.transport.close();
    this.drain();
  }

  #apply(id: string, snapshot: OutboundSnapshot): ChainUpstream {
    const upstream = this.#byId.get(id) ?? this.#add(id, snapshot.Upstreams[id]!);
    try {
      upstream.update(snapshot.Upstreams[id]!, snapshot);
    } catch (error) {
      // The other upstreams, the intentions and the certificates of the snapshot must still apply.
      this.#deps.logger.error('failed to update an upstream', { upstream: id, error: messageOf(error) });
    }
    if (this.#isDraining) upstream.drain();
    return upstream;
  }

  #add(id: string, { Backend }: UpstreamSnapshot): ChainUpstream {
    const { clock, random, logger, environment, counters = OWN_COUNTERS } = this.#deps;
    const upstream = new ChainUpstream({
      clock,
      random,
      environment,
      logger: logger.with({ upstream: id }),
      transport: this.transport,
      backend: Backend && new BackendTransport(Backend, this.transport, clock),
      counters: counters.within(`upstream ${id}`),
      mirrorTarget: (other) => this.get(other)?.routed,
    });
    this.#byId.set(id, upstream);
    return upstream;
  }
}
