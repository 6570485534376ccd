import type { AgentCache, ProxySnapshots, SnapshotOptions } from '@lictor/api';
import { runToEnd, type Steps } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config';
import { catalogProxyOf, mergeServiceConfig, representedBy } from '@lictor/mesh/internal';
import { decode, type ExposePath, LictorError, type Logger, type NodeService, WILDCARD } from '@lictor/protocol';
import { nodeService, type ProxySnapshot, type ProxySnapshotRequest } from '@lictor/protocol/internal';
import { watchReads } from '../cache/index.ts';
import { exposedChecksOf } from '../checks/index.ts';
import type { LocalState } from '../local/index.ts';
import { centralConfigRequest } from '../services/index.ts';
import { reuseUnchanged } from './change.ts';
import { localityOf } from './endpoints.ts';
import { readGateway } from './gateway.ts';
import { gatewayAddresses } from './gateway-addresses.ts';
import { readImpliedUpstreams } from './implied-upstreams.ts';
import { readInbound } from './inbound.ts';
import { Omissions } from './omissions.ts';
import { needed, noticingGaps, readEntry, type SnapshotReads } from './reads.ts';
import { builtInSidecar, readSidecar } from './sidecar.ts';
import { readUpstreams, type WantedUpstream } from './upstreams.ts';

export interface ProxySnapshotDeps {
  readonly cache: AgentCache;
  readonly state: Pick<LocalState, 'liveServices' | 'checks' | 'onService'>;
  readonly config: () => RuntimeConfig;
  /** Is told what a gateway leaves out. */
  readonly logger?: Logger;
}

/**
 * Makes the snapshots of proxies from watched entries of the cache. The cache asks the leader and keeps its last good values, so neither a server
 * that lags nor an outage empties a snapshot.
 */
export class ProxySnapshotSource implements ProxySnapshots {
  readonly #deps: ProxySnapshotDeps;

  constructor(deps: ProxySnapshotDeps) {
    this.#deps = deps;
  }

  async follow(
    request: ProxySnapshotRequest,
    { token, signal, mayRepresent, isEnvoy, catalogNode, noGapsUntil, slices }: SnapshotOptions,
    onSnapshot: (snapshot: ProxySnapshot) => void | Promise<void>,
  ): Promise<void> {
    if (signal.aborted) return;
    const { cache, state, config, logger } = this.#deps;
    const unregistered = request.ProxyID === '' ? sidecarFor(request) : undefined;
    const ended = Promise.withResolvers<void>();
    const watching = new AbortController();
    let last: ProxySnapshot | undefined;
    let logged: ReadonlySet<string> = new Set();
    const rebuild = watchReads(cache, watching.signal, async (read) => {
      await slices?.turn();
      if (watching.signal.aborted) return;
      try {
        let hasGaps = false;
        const omissions = new Omissions();
        const reads = noticingGaps({ read, token, mayRepresent, isEnvoy, config: config(), omissions }, () => (hasGaps = true));
        const steps =
          catalogNode === undefined
            ? this.#build(unregistered ?? this.#registered(request.ProxyID), reads, last)
            : this.#buildFromCatalog(catalogNode, request.ProxyID, reads, last);
        const next = slices === undefined ? runToEnd(steps) : await slices.run(steps);
        watching.signal.throwIfAborted();
        if (hasGaps && last === undefined && noGapsUntil?.aborted === false) return;
        if (next === undefined) return;
        for (const omission of omissions.all.difference(logged)) logger?.warn(omission, { proxy: request.ProxyID });
        logged = omissions.all;
        if (next !== last) await onSnapshot((last = next));
      } catch (error) {
        ended.reject(error);
      }
    });
    const unsubscribe = state.onService(request.ProxyID, rebuild);
    noGapsUntil?.addEventListener('abort', rebuild, { signal: watching.signal });
    signal.addEventListener('abort', () => ended.resolve(), { signal: watching.signal });
    try {
      await ended.promise;
    } finally {
      unsubscribe();
      watching.abort();
    }
  }

  #registered(id: string): NodeService {
    const proxy = this.#deps.state.liveServices.get(id);
    if (proxy === undefined) throw new LictorError('not-found', `unknown service ID: ${id}`);
    if (proxy.Kind === '') throw new LictorError('invalid-argument', 'service is not a valid connect proxy');
    return proxy;
  }

  /** A proxy on another node has none, even when one of this agent's services has the same ID. */
  #exposedChecks(proxy: NodeService): readonly ExposePath[] {
    const { state } = this.#deps;
    return state.liveServices.get(proxy.ID) === proxy ? exposedChecksOf(state, proxy) : [];
  }

  *#buildFromCatalog(
    nodeName: string,
    serviceId: string,
    reads: SnapshotReads,
    last: ProxySnapshot | undefined,
  ): Steps<ProxySnapshot | undefined> {
    const answer = needed(reads.read('Catalog.NodeServices', { node: nodeName, serviceId }, { token: reads.token }));
    if (answer === undefined) return undefined;
    const { node, proxy } = catalogProxyOf(answer, serviceId);
    // These two settings describe the server's own node and services.
    return yield* this.#build(
      proxy,
      { ...reads, config: { ...reads.config, locality: node.Locality, enableCentralServiceConfig: true } },
      last,
    );
  }

  /** Undefined while answers are missing. Everything that can be asked for is read before that is decided, so the calls run side by side. */
  *#build(own: NodeService, { omissions, ...reads }: SnapshotReads, last: ProxySnapshot | undefined): Steps<ProxySnapshot | undefined> {
    const { read, token, config } = reads;
    const { datacenter } = config;
    const options = { token, datacenter };
    const Service = representedBy(own);
    const Roots = needed(read('ConnectCA.Roots', {}, options));
    const Leaf = needed(read('ConnectCA.Leaf', { service: Service }, options));
    const central = needed(read('ConfigEntry.ResolveServiceConfig', centralConfigRequest(own), options));
    const Mesh = readEntry('mesh', 'mesh', reads);
    const ProxyDefaults = readEntry('proxy-defaults', 'global', reads);
    const gateway = own.Kind === 'connect-proxy' ? null : readGateway(own, { ...reads, last, omissions });
    const {
      ID,
      Kind,
      Address,
      Port,
      Proxy: merged,
    } = central && config.enableCentralServiceConfig ? mergeServiceConfig(own, central) : own;
    const completed = reads.isEnvoy && gateway === null ? readImpliedUpstreams(own, merged, reads) : null;
    const Proxy = completed?.Proxy ?? merged;
    const Inbound = readInbound(Service, Proxy.Config ?? {}, Proxy.MutualTLSMode === 'permissive', reads);
    if (Roots === undefined || central === undefined || gateway === undefined || completed === undefined) return undefined;

    const wanted = gateway === null ? wantedBy(Proxy) : gateway.upstreams;
    const upstreamReads = { ...reads, trustDomain: Roots.TrustDomain, ...(gateway !== null && { omissions }) };
    const upstreams = [...(yield* readUpstreams(wanted, upstreamReads))];
    if (Leaf === undefined || Inbound === undefined || Mesh === undefined || ProxyDefaults === undefined) return undefined;
    // Later on an upstream that is not ready stays as it was, so that it delays no intention.
    if (last === undefined && upstreams.some(([, upstream]) => upstream === undefined)) return undefined;
    const ready = upstreams.flatMap(([id, upstream = last?.Upstreams[id]]) => (upstream === undefined ? [] : [[id, upstream] as const]));
    // A gateway's route to a new service would fail requests that the former route still serves.
    if (gateway?.snapshot.Edge !== undefined && ready.length < upstreams.length) return undefined;

    const Upstreams = yield* reuseUnchanged(last?.Upstreams, Object.fromEntries(ready));
    return yield* reuseUnchanged(last, {
      Service,
      Datacenter: datacenter,
      Locality: localityOf(own.Locality) ?? localityOf(config.locality) ?? null,
      Registration: ID === '' ? null : { ID, Kind, Address, Port, Proxy },
      Roots,
      Leaf: gateway?.leaf ?? Leaf,
      Inbound,
      Mesh,
      ProxyDefaults,
      Upstreams,
      ...(completed === null && gateway === null && ID !== '' && { Sidecar: builtInSidecar(this.#exposedChecks(own), reads) }),
      ...(completed !== null && { Sidecar: readSidecar(completed, Upstreams, this.#exposedChecks(own), reads) }),
      ...(gateway !== null && {
        Gateway: yield* reuseUnchanged(last?.Gateway, {
          ...gateway.snapshot,
          Addresses: gatewayAddresses({ ...own, Proxy }),
          Problems: omissions?.problems ?? [],
        }),
      }),
    });
  }
}

function wantedBy({ Upstreams }: NodeService['Proxy']): readonly WantedUpstream[] {
  return Upstreams.filter(({ DestinationName }) => DestinationName !== WILDCARD).map((upstream) => ({
    Name: upstream.DestinationName,
    Datacenter: upstream.Datacenter,
    Peer: upstream.DestinationPeer,
    IsQuery: upstream.DestinationType === 'prepared_query',
    Config: upstream.Config ?? {},
    gatewayMode: upstream.MeshGateway.Mode,
  }));
}

/** A program without a registered proxy gets the central configuration that a sidecar with these upstreams would get. */
function sidecarFor({ Service, Upstreams }: ProxySnapshotRequest): NodeService {
  const upstreams = Upstreams.map(({ Name, Datacenter, IsQuery, Peer }) => ({
    DestinationPeer: Peer,
    DestinationName: Name,
    Datacenter,
    DestinationType: IsQuery ? 'prepared_query' : 'service',
  }));
  return decode(nodeService, { Kind: 'connect-proxy', Proxy: { DestinationServiceName: Service, Upstreams: upstreams } });
}
