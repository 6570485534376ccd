import { sameValue, type Steps } from '@lictor/base';
import { allowsPermissive, mergeServiceConfig, representedBy } from '@lictor/mesh/internal';
import {
  type DeniedSnapshot,
  type ExposePath,
  foldName,
  type NodeService,
  type ProxySnapshot,
  type UpstreamSnapshot,
  WILDCARD,
} from '@lictor/protocol/internal';
import { centralConfigRequest } from '../services/index.ts';
import { localityOf } from './endpoints.ts';
import { gatewayAddresses, type GatewayPart, readGateway } from './gateway.ts';
import { type CompletedProxy, readImpliedUpstreams } from './implied-upstreams.ts';
import { readInbound } from './inbound.ts';
import {
  allReady,
  isSet,
  mapReady,
  PENDING,
  readEntry,
  type ReadResult,
  ready,
  readyOrThrow,
  type SnapshotReads,
  valueOr,
} from './reads.ts';
import { readSidecar } from './sidecar.ts';
import { readUpstreams, type WantedUpstream } from './upstreams.ts';

/** The parts that depend on the kind of proxy. A program with the SDK has no registration, and no upstreams but those that it asks for. */
type Role =
  | { readonly kind: 'program'; readonly Proxy: NodeService['Proxy'] }
  | ({ readonly kind: 'sidecar' } & CompletedProxy)
  | ({ readonly kind: 'gateway'; readonly Proxy: NodeService['Proxy'] } & GatewayPart);

/**
 * Builds the snapshot of a proxy from the present state of the cache. Each read begins as soon as its arguments are known, even when the
 * result is already certain to be pending, so that the calls to the servers run in parallel.
 * @returns `reads.last` itself when nothing has changed
 * @throws LictorError when an entry that the snapshot needs has an error instead of a value
 */
export function* buildSnapshot(
  own: NodeService,
  exposedChecks: readonly ExposePath[],
  reads: SnapshotReads,
): Steps<ReadResult<ProxySnapshot>> {
  const { read, reuse, token, config, last, omissions } = reads;
  // Only the targets and upstreams of a gateway report omissions.
  const silentReads = { ...reads, omissions: undefined };
  const options = { token, datacenter: config.datacenter };
  const Service = representedBy(own);
  const { roots, leaf, mesh, proxyDefaults } = reuse('mesh', [Service], () => ({
    roots: readyOrThrow(read('ConnectCA.Roots', {}, options)),
    leaf: readyOrThrow(read('ConnectCA.Leaf', { service: Service }, options)),
    mesh: readEntry('mesh', 'mesh', reads),
    proxyDefaults: readEntry('proxy-defaults', 'global', reads),
  }));
  const { central, merged } = reuse('settings', [own, config], () => {
    const found = readyOrThrow(read('ConfigEntry.ResolveServiceConfig', centralConfigRequest(own), options));
    return {
      central: found,
      merged: found.state === 'ready' && config.enableCentralServiceConfig ? mergeServiceConfig(own, found.value) : own,
    };
  });
  const roleResult = readRole(own, merged.Proxy, reads);
  const { Config, MutualTLSMode } = merged.Proxy;
  const isPermissive = MutualTLSMode === 'permissive' && allowsPermissive(valueOr(mesh, null), valueOr(central, null)?.mutualTlsMode);
  const inbound = reuse('inbound', [merged, config, isPermissive], () =>
    readInbound(Service, ready(Config ?? {}), isPermissive, silentReads),
  );

  if (roots.state === 'pending' || central.state === 'pending' || roleResult.state === 'pending') return PENDING;
  const [Roots, role] = [roots.value, roleResult.value];
  const isTransparent = role.kind === 'sidecar' && role.Proxy.Mode === 'transparent';
  const Denied = isTransparent ? reuse('denied', [role], () => readDenied(role, reads)) : undefined;
  const upstreams = yield* readUpstreams(
    role.kind === 'gateway' ? role.upstreams : reuse('wanted', [role.Proxy], () => wantedBy(role.Proxy)),
    {
      ...(role.kind === 'gateway' ? reads : silentReads),
      trustDomain: Roots.TrustDomain,
      ...(role.kind === 'sidecar' && { affinityKey: own.ID }),
    },
  );

  const settled = settleUpstreams(upstreams, role, last);
  const parts = allReady({ Leaf: leaf, Inbound: inbound, Mesh: mesh, ProxyDefaults: proxyDefaults, settled });
  if (parts.state === 'pending') return PENDING;
  const { Leaf, Inbound, Mesh, ProxyDefaults } = parts.value;
  const { ID, Kind, Address, Port } = merged;
  const Upstreams = yield* reuseUnchanged(last?.Upstreams, parts.value.settled);
  // The built-in proxy opens a listener for each upstream of its registration, so the implied ones are not added there.
  const { Proxy } = reads.isEnvoy === true ? role : merged;
  return ready(
    yield* reuseUnchanged(last, {
      Service,
      Datacenter: config.datacenter,
      Locality: localityOf(own.Locality) ?? localityOf(config.locality) ?? null,
      Registration: ID === '' ? null : { ID, Kind, Address, Port, Proxy },
      Roots,
      Leaf: role.kind === 'gateway' ? (role.leaf ?? Leaf) : Leaf,
      Inbound,
      Mesh,
      ProxyDefaults,
      Upstreams,
      ...(role.kind === 'sidecar' && { Sidecar: readSidecar(role, { Upstreams, Mesh }, exposedChecks, reads) }),
      ...(Denied && { Denied }),
      ...(role.kind === 'gateway' && {
        Gateway: yield* reuseUnchanged(last?.Gateway, {
          ...role.snapshot,
          Addresses: gatewayAddresses({ ...own, Proxy: role.Proxy }, reads.isEnvoy === true ? config.advertiseAddress : undefined),
          Problems: omissions?.problems ?? [],
        }),
      }),
    }),
  );
}

/** @param Proxy the settings of `own`, merged with central configuration */
function readRole(own: NodeService, Proxy: NodeService['Proxy'], reads: SnapshotReads): ReadResult<Role> {
  if (own.Kind !== 'connect-proxy') return mapReady(readGateway(own, reads), (part) => ({ kind: 'gateway', Proxy, ...part }));
  if (own.ID === '') return ready({ kind: 'program', Proxy });
  return reads.reuse('role', [own, Proxy, reads.config], () =>
    mapReady(readImpliedUpstreams(own, Proxy, reads), (completed) => ({ kind: 'sidecar', ...completed })),
  );
}

function wantedBy({ Upstreams, Config }: NodeService['Proxy']): readonly WantedUpstream[] {
  const inherited = isSet(Config, 'disable_default_timeouts') && { disable_default_timeouts: true };
  return Upstreams.filter(({ DestinationName }) => DestinationName !== WILDCARD).map((upstream) => ({
    Name: upstream.DestinationName,
    Datacenter: upstream.Datacenter,
    Peer: upstream.DestinationPeer,
    IsQuery: upstream.DestinationType === 'prepared_query',
    Config: { ...inherited, ...upstream.Config },
    gatewayMode: upstream.MeshGateway.Mode,
  }));
}

/**
 * The first snapshot waits for all upstreams. In later ones a pending upstream keeps its last value, or is left out if it is new, so that it
 * delays no change of an intention.
 */
function settleUpstreams(
  upstreams: ReadonlyMap<string, ReadResult<UpstreamSnapshot>>,
  role: Role,
  last: ProxySnapshot | undefined,
): ReadResult<ProxySnapshot['Upstreams']> {
  // An ingress or API gateway waits for a new upstream too: a route to it would fail requests that the former route still serves.
  const needsAll = last === undefined || (role.kind === 'gateway' && role.snapshot.Edge !== undefined);
  const settled: [string, UpstreamSnapshot][] = [];
  for (const [id, result] of upstreams) {
    const upstream = valueOr(result, last?.Upstreams[id]);
    if (upstream !== undefined) settled.push([id, upstream]);
    else if (needsAll) return PENDING;
  }
  return ready(Object.fromEntries(settled));
}

/** Returns `next` with the members of `before` wherever the two are equal, and `before` itself when all are. Readers compare by identity. */
function* reuseUnchanged<T extends object>(before: T | undefined, next: T): Steps<T> {
  if (before === undefined) return next;
  const keys = Object.keys(next) as (keyof T)[];
  const merged = { ...next };
  for (const key of keys) {
    if (before[key] === next[key]) continue;
    if (sameValue(before[key], next[key])) merged[key] = before[key];
    yield;
  }
  return keys.length === Object.keys(before).length && keys.every((key) => merged[key] === before[key]) ? before : merged;
}

/**
 * Reads the services that a transparent proxy may not call. No snapshot waits for them or fails without them, because their own sidecars
 * refuse the calls too, and older servers do not know the method.
 */
function readDenied({ Proxy, allowed }: CompletedProxy, { read, token, config, last }: SnapshotReads): DeniedSnapshot {
  const options = { token, datacenter: config.datacenter };
  const strict = read('Catalog.StrictServices', {}, options).value;
  const intentions = read('Intention.Match', { by: 'source', names: [Proxy.DestinationServiceName] }, options).value?.[0];
  if (strict === undefined || intentions === undefined) return last?.Denied ?? { Services: [], Intentions: [] };
  const callable = new Set(allowed.filter(({ Peer }) => !Peer).map(({ Name }) => foldName(Name)));
  // A manual virtual IP may lead to a port without a sidecar, so a call to it in plain text may have worked.
  const refusesDeniedCalls = isSet(Proxy.Config, 'refuse_denied_calls');
  return {
    Services: strict
      .filter(({ Name }) => !callable.has(foldName(Name)))
      .map((service) => (refusesDeniedCalls ? service : { ...service, ManualVirtualIPs: [] })),
    Intentions: intentions.filter(({ SourcePeer }) => !SourcePeer),
    ...(refusesDeniedCalls && { RefusesInstances: true }),
  };
}
