import { memoised, SharedResults } from '@lictor/base';
import { meshSchema } from '@lictor/mesh/internal';
import {
  type CheckServiceNode,
  decode,
  type DiscoveryChain,
  type ExposePath,
  foldName,
  type ProxySnapshot,
  type SidecarSnapshot,
  type StrictService,
  upstreamId,
} from '@lictor/protocol/internal';
import { type CompletedProxy, hasVirtualIp } from './implied-upstreams.ts';
import { type InterceptedUpstream, assignInterceptedAddresses } from './intercepted.ts';
import type { SnapshotReads } from './reads.ts';

/** The list has all services of the mesh, and seldom changes between two snapshots. */
const foldedNamesOf = memoised((services: readonly StrictService[]) => new Set(services.map(({ Name }) => foldName(Name))));

const settled = new SharedResults<ReturnType<typeof assignInterceptedAddresses>>();

export function readSidecar(
  { Proxy, allowed }: CompletedProxy,
  { Upstreams: upstreams, Mesh }: Pick<ProxySnapshot, 'Upstreams' | 'Mesh'>,
  ExposedChecks: readonly ExposePath[],
  reads: SnapshotReads,
): SidecarSnapshot {
  const isTerminated = (chain: DiscoveryChain): boolean =>
    readInstances(chain, reads).some(({ Service }) => Service.Kind === 'terminating-gateway');
  const terminated = Object.entries(upstreams).filter(([, { Chain }]) => reads.isEnvoy && Chain.EnvoyExtensions && isTerminated(Chain));
  return {
    ExposedChecks,
    AgentAddress: reads.config.advertiseAddress,
    ...(Proxy.Mode === 'transparent' ? settleOnce(readClaimants(Proxy, upstreams, Mesh, reads)) : { Intercepted: [] }),
    Destinations: allowed.filter(({ Destination }) => Destination !== undefined),
    TerminatedUpstreams: terminated.map(([id]) => id),
  };
}

/** All proxies with the same upstreams share the result. */
function settleOnce(upstreams: readonly InterceptedUpstream[]): ReturnType<typeof assignInterceptedAddresses> {
  const inputs = upstreams.flatMap(({ id, chain, instances, allowsPlaintext }) => [
    id,
    chain,
    instances.length && instances,
    allowsPlaintext,
  ]);
  return settled.get(inputs, () => assignInterceptedAddresses(upstreams));
}

function readClaimants(
  proxy: CompletedProxy['Proxy'],
  upstreams: ProxySnapshot['Upstreams'],
  mesh: ProxySnapshot['Mesh'],
  reads: SnapshotReads,
): readonly InterceptedUpstream[] {
  const strict = reads.read('Catalog.StrictServices', {}, { token: reads.token, datacenter: reads.config.datacenter }).value;
  const mayLeaveMesh = strict !== undefined && !decode(meshSchema, mesh ?? {}).TransparentProxy.MeshDestinationsOnly;
  return proxy.Upstreams.filter(hasVirtualIp).flatMap(({ DestinationName: Name, DestinationPeer: Peer }) => {
    const id = upstreamId({ Name, Datacenter: '', IsQuery: false, Peer });
    const chain = upstreams[id]?.Chain;
    const allowsPlaintext = mayLeaveMesh && Peer === '' && !foldedNamesOf(strict).has(foldName(Name));
    return chain === undefined ? [] : { id, chain, allowsPlaintext, instances: Peer === '' ? readInstances(chain, reads) : [] };
  });
}

/** The instances in any state of health. For a service without subsets, this is the cache entry that its endpoints already use. */
function readInstances(
  { ServiceName: service, Datacenter: datacenter }: DiscoveryChain,
  { read, token }: SnapshotReads,
): readonly CheckServiceNode[] {
  return read('Health.ServiceNodes', { service, connect: true, filter: '' }, { token, datacenter }).value ?? [];
}
