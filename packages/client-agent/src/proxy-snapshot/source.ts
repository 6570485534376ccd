import type { ProxySnapshots, SnapshotOptions } from '@lictor/api/internal';
import { type Logger, runToEnd, SharedResults, type Steps } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import { catalogProxyOf } from '@lictor/mesh/internal';
import {
  decode,
  LictorError,
  type NodeService,
  nodeService,
  type ProxySnapshot,
  type ProxySnapshotRequest,
  type Secret,
} from '@lictor/protocol/internal';
import { type Cache, watchReads } from '../cache/index.ts';
import { exposedChecksOf } from '../checks/index.ts';
import type { LocalState } from '../local/index.ts';
import { buildSnapshot } from './build.ts';
import { Omissions } from './omissions.ts';
import { mapReady, PENDING, type ReadResult, readyOrThrow, type SnapshotReads, trackMissing } from './reads.ts';

export interface ProxySnapshotDeps {
  readonly cache: Pick<Cache, 'listen'>;
  readonly state: Pick<LocalState, 'liveServices' | 'checks' | 'onService'>;
  readonly config: () => RuntimeConfig;
  /** Gets a warning for each service or instance that a gateway leaves out. */
  readonly logger?: Logger;
  /** Default: no proxy is tapped. */
  readonly taps?: SnapshotTaps;
}

export interface TappedProxy {
  readonly token: Secret;
  readonly node: string;
  /** Is called when the proxy's taps have changed. */
  readonly onChange: () => void;
}

/** Returns the taps for a proxy's latest snapshot. They stay the same object while they are unchanged. */
export type ReadTaps = (snapshot: ProxySnapshot) => ProxySnapshot['Taps'];

/** The source of the taps. They are no part of the replicated state, so they do not come from the cache, and no snapshot waits for them. */
export interface SnapshotTaps {
  subscribe(proxy: TappedProxy, signal: AbortSignal): ReadTaps;
}

const nodeConfigs = new SharedResults<RuntimeConfig>();

/**
 * Makes the snapshots of proxies from watched entries of the cache. The cache reads in step with the leader and keeps its last good values, so neither a server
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
    const { cache, state, config, logger, taps } = this.#deps;
    const unregistered = request.ProxyID === '' ? sidecarFor(request) : undefined;
    const ended = Promise.withResolvers<void>();
    const watching = new AbortController();
    let last: ProxySnapshot | undefined;
    let lastTaps: ProxySnapshot['Taps'];
    let logged: ReadonlySet<string> = new Set();
    const rebuild = watchReads(cache, watching.signal, async (read, reuse) => {
      await slices?.turn();
      if (watching.signal.aborted) return;
      try {
        let hasGaps = false;
        const omissions = new Omissions();
        const reads = trackMissing(
          { read, reuse, token, mayRepresent, isEnvoy, config: config(), last, omissions },
          () => (hasGaps = true),
        );
        const steps =
          catalogNode === undefined
            ? this.#buildLocal(unregistered ?? this.#registered(request.ProxyID), reads)
            : buildFromCatalog(catalogNode, request.ProxyID, reads);
        const next = slices === undefined ? runToEnd(steps) : await slices.run(steps);
        watching.signal.throwIfAborted();
        if (hasGaps && last === undefined && noGapsUntil?.aborted === false) return;
        if (next.state === 'pending') return;
        for (const omission of omissions.all.difference(logged)) logger?.warn(omission, { proxy: request.ProxyID });
        logged = omissions.all;
        const Taps = readTaps?.(next.value);
        if (next.value === last && Taps === lastTaps) return;
        [last, lastTaps] = [next.value, Taps];
        await onSnapshot(Taps === undefined ? last : { ...last, Taps });
      } catch (error) {
        ended.reject(error);
      }
    });
    const readTaps: ReadTaps | undefined = taps?.subscribe(
      { token, node: catalogNode ?? config().nodeName, onChange: rebuild },
      watching.signal,
    );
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

  #buildLocal(proxy: NodeService, reads: SnapshotReads): Steps<ReadResult<ProxySnapshot>> {
    const hasChecks = proxy.Kind === 'connect-proxy' && proxy.ID !== '';
    return buildSnapshot(proxy, hasChecks ? exposedChecksOf(this.#deps.state, proxy) : [], reads);
  }
}

/** Builds the snapshot of a proxy on another node. It has no exposed checks, because only the agent that runs a check can expose it. */
function* buildFromCatalog(nodeName: string, serviceId: string, reads: SnapshotReads): Steps<ReadResult<ProxySnapshot>> {
  const found = reads.reuse('registration', [reads.config], () => {
    const answer = readyOrThrow(reads.read('Catalog.NodeServices', { node: nodeName, serviceId }, { token: reads.token }));
    return mapReady(answer, (services) => {
      const { node, proxy } = catalogProxyOf(services, serviceId);
      // The node's address matters only to a proxy without its own, so all others can share their settings.
      const advertiseAddress = proxy.Address === '' ? node.Address : reads.config.advertiseAddress;
      // The agent's own values of these settings apply only to its own node and services.
      const configOfNode = (): RuntimeConfig => ({
        ...reads.config,
        advertiseAddress,
        locality: node.Locality,
        enableCentralServiceConfig: true,
      });
      return { proxy, config: nodeConfigs.get([reads.config, advertiseAddress, JSON.stringify(node.Locality)], configOfNode) };
    });
  });
  return found.state === 'pending' ? PENDING : yield* buildSnapshot(found.value.proxy, [], { ...reads, config: found.value.config });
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
