import { mergeServiceConfig } from '@lictor/mesh';
import {
  type ConfigEntry,
  decode,
  type InboundSnapshot,
  type Intention,
  LictorError,
  type NodeService,
  nodeService,
  type ProxySnapshot,
  type ProxySnapshotRequest,
  type Secret,
  WILDCARD,
} from '@lictor/protocol';
import { type WatchedRead, watchReads } from '../cache/index.ts';
import type { AgentCache, ProxySnapshots, RuntimeConfig, WatchOptions } from '../contracts/index.ts';
import type { LocalState } from '../local/index.ts';
import { centralConfigRequest } from '../services/index.ts';
import { reuseUnchanged } from './change.ts';
import { localityOf } from './endpoints.ts';
import { readUpstreams, type WantedUpstream } from './upstreams.ts';

export interface ProxySnapshotDeps {
  readonly cache: AgentCache;
  readonly state: Pick<LocalState, 'liveServices' | 'onService'>;
  readonly config: () => RuntimeConfig;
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
    { token, signal }: WatchOptions,
    onSnapshot: (snapshot: ProxySnapshot) => void | Promise<void>,
  ): Promise<void> {
    if (signal.aborted) return;
    const { cache, state } = this.#deps;
    const unregistered = request.ProxyID === '' ? sidecarFor(request) : undefined;
    const ended = Promise.withResolvers<void>();
    const watching = new AbortController();
    let last: ProxySnapshot | undefined;
    const rebuild = watchReads(cache, watching.signal, async (read) => {
      try {
        const next = this.#build(unregistered ?? this.#registered(request.ProxyID), read, token, last);
        if (next !== undefined && next !== last) await onSnapshot((last = next));
      } catch (error) {
        ended.reject(error);
      }
    });
    const unsubscribe = state.onService(request.ProxyID, rebuild);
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
    if (proxy.Kind !== 'connect-proxy') throw new LictorError('invalid-argument', 'service is not a valid connect proxy');
    return proxy;
  }

  /** Undefined while answers are missing. Everything that can be asked for is read before that is decided, so the calls run side by side. */
  #build(own: NodeService, read: WatchedRead, token: Secret, last: ProxySnapshot | undefined): ProxySnapshot | undefined {
    const config = this.#deps.config();
    const { datacenter, nodeName } = config;
    const options = { token, datacenter };
    const Service = own.Proxy.DestinationServiceName;
    const entry = (kind: string, name: string) => needed(read('ConfigEntry.Get', { kind, name }, options));
    const Roots = needed(read('ConnectCA.Roots', {}, options));
    const Leaf = needed(read('ConnectCA.Leaf', { service: Service }, options));
    const central = needed(read('ConfigEntry.ResolveServiceConfig', centralConfigRequest(own), options));
    const Mesh = entry('mesh', 'mesh');
    const ProxyDefaults = entry('proxy-defaults', 'global');
    const ServiceDefaults = entry('service-defaults', Service);
    const rules = readRules(Service, read, options, config.serverSettings.defaultIntentionPolicy === 'allow');
    if (Roots === undefined || central === undefined) return undefined;

    const { ID, Kind, Address, Port, Proxy } = config.enableCentralServiceConfig ? mergeServiceConfig(own, central) : own;
    const upstreams = [...readUpstreams(wantedBy(Proxy), { read, token, nodeName, datacenter, trustDomain: Roots.TrustDomain })];
    if (Leaf === undefined || rules === undefined || Mesh === undefined || ProxyDefaults === undefined || ServiceDefaults === undefined)
      return undefined;
    // Later on an upstream that is not ready stays as it was, so that it delays no intention.
    if (last === undefined && upstreams.some(([, upstream]) => upstream === undefined)) return undefined;
    const ready = upstreams.flatMap(([id, upstream = last?.Upstreams[id]]) => (upstream === undefined ? [] : [[id, upstream] as const]));

    const Config = Proxy.Config ?? {};
    const Protocol = (typeof Config['protocol'] === 'string' && Config['protocol'].toLowerCase()) || 'tcp';
    return reuseUnchanged(last, {
      Service,
      Datacenter: datacenter,
      Locality: localityOf(own.Locality) ?? localityOf(config.locality) ?? null,
      Registration: ID === '' ? null : { ID, Kind, Address, Port, Proxy },
      Roots,
      Leaf,
      Inbound: { Protocol, Config, IsPermissive: Proxy.MutualTLSMode === 'permissive', ...rules, ServiceDefaults },
      Mesh,
      ProxyDefaults,
      Upstreams: reuseUnchanged(last?.Upstreams, Object.fromEntries(ready)),
    });
  }
}

/** The value of an entry that no snapshot can do without. @throws LictorError why there is none, unless waiting will bring it */
function needed<T>({ value, error }: { readonly value: T | undefined; readonly error: LictorError | undefined }): T | undefined {
  if (value === undefined && error !== undefined && error.code !== 'rate-limited') throw error;
  return value;
}

function readRules(
  service: string,
  read: WatchedRead,
  options: Pick<WatchOptions, 'token' | 'datacenter'>,
  allowsByDefault: boolean,
): Pick<InboundSnapshot, 'Intentions' | 'DefaultAllow' | 'JwtProviders'> | undefined {
  const matched = read('Intention.Match', { by: 'destination', names: [service] }, options);
  // A token that may not read the intentions can still call upstreams.
  if (matched.error?.code === 'permission-denied') return { Intentions: [], DefaultAllow: false, JwtProviders: [] };
  const [Intentions] = needed(matched) ?? [];
  if (Intentions === undefined) return undefined;
  const providers = providerNamesOf(Intentions).map((name) => read('ConfigEntry.Get', { kind: 'jwt-provider', name }, options));
  if (providers.some(({ value, error }) => value === undefined && error === undefined)) return undefined;
  return {
    Intentions,
    DefaultAllow: allowsByDefault,
    JwtProviders: providers.flatMap(({ value }): ConfigEntry[] => (value ? [value] : [])),
  };
}

function providerNamesOf(intentions: readonly Intention[]): readonly string[] {
  const rules = intentions.flatMap((intention) => [intention, ...(intention.Permissions ?? [])]);
  return [...new Set(rules.flatMap(({ JWT }) => JWT?.Providers ?? []).map(({ Name }) => Name))];
}

function wantedBy({ Upstreams }: NodeService['Proxy']): readonly WantedUpstream[] {
  return Upstreams.filter(({ DestinationName, DestinationPeer }) => DestinationName !== WILDCARD && DestinationPeer === '').map(
    (upstream) => ({
      Name: upstream.DestinationName,
      Datacenter: upstream.Datacenter,
      IsQuery: upstream.DestinationType === 'prepared_query',
      Config: upstream.Config ?? {},
      gatewayMode: upstream.MeshGateway.Mode,
    }),
  );
}

/** A program without a registered proxy gets the central configuration that a sidecar with these upstreams would get. */
function sidecarFor({ Service, Upstreams }: ProxySnapshotRequest): NodeService {
  const upstreams = Upstreams.map(({ Name, Datacenter, IsQuery }) => ({
    DestinationName: Name,
    Datacenter,
    DestinationType: IsQuery ? 'prepared_query' : 'service',
  }));
  return decode(nodeService, { Kind: 'connect-proxy', Proxy: { DestinationServiceName: Service, Upstreams: upstreams } });
}
