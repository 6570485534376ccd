import type { Random } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';
import { type Counters, OWN_COUNTERS } from '../counters/counter.ts';
import type { HttpHandler } from '../http/exchange.ts';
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

type OutboundSnapshot = Pick<ProxySnapshot, 'Datacenter' | 'Locality' | 'Upstreams'>;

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
   */
  update(snapshot: OutboundSnapshot): void {
    const former = this.#snapshot;
    this.#snapshot = snapshot;
    for (const [id, upstream] of this.#byId) {
      if (Object.hasOwn(snapshot.Upstreams, id)) continue;
      this.#byId.delete(id);
      upstream.drain();
    }
    for (const [id, next] of Object.entries(snapshot.Upstreams)) {
      if (former?.Upstreams[id] === next && former.Locality === snapshot.Locality) continue;
      const upstream = this.#byId.get(id) ?? this.#add(id);
      upstream.update(next, snapshot);
      if (this.#isDraining) upstream.drain();
    }
  }

  /** Returns an upstream, which is the same object for as long as the snapshots contain it. */
  get(upstreamId: string): ChainUpstream | undefined {
    return this.#byId.get(upstreamId);
  }

  /**
   * Returns a handler that calls an upstream through an edited chain, with the same connections and limits. The handler follows updates.
   */
  rerouted(upstreamId: string, edit: ChainEdit): HttpHandler {
    let madeBy: ChainUpstream['reroute'] | undefined;
    let handler = noChain;
    return (request, response) => {
      const reroute = this.#byId.get(upstreamId)?.reroute;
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

  #add(id: string): ChainUpstream {
    const { clock, random, logger, environment, counters = OWN_COUNTERS } = this.#deps;
    const upstream = new ChainUpstream({
      clock,
      random,
      environment,
      logger: logger.with({ upstream: id }),
      transport: this.transport,
      counters: counters.within(`upstream ${id}`),
      mirrorTarget: (other) => this.#byId.get(other)?.routed,
    });
    this.#byId.set(id, upstream);
    return upstream;
  }
}
