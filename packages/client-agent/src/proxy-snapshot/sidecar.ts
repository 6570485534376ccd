import type { CheckServiceNode, DiscoveryChain, ExposePath } from '@lictor/protocol';
import { type ProxySnapshot, type SidecarSnapshot, upstreamId } from '@lictor/protocol/internal';
import { type CompletedProxy, hasVirtualIp } from './implied-upstreams.ts';
import { type Claimant, settleIntercepted } from './intercepted.ts';
import type { SnapshotReads } from './reads.ts';

export function readSidecar(
  { Proxy, allowed }: CompletedProxy,
  upstreams: ProxySnapshot['Upstreams'],
  ExposedChecks: readonly ExposePath[],
  reads: SnapshotReads,
): SidecarSnapshot {
  const isTerminated = (chain: DiscoveryChain): boolean =>
    readInstances(chain, reads).some(({ Service }) => Service.Kind === 'terminating-gateway');
  const terminated = Object.entries(upstreams).filter(([, { Chain }]) => reads.isEnvoy && Chain.EnvoyExtensions && isTerminated(Chain));
  return {
    ExposedChecks,
    AgentAddress: reads.config.advertiseAddress,
    ...(Proxy.Mode === 'transparent' ? settleIntercepted(readClaimants(Proxy, upstreams, reads)) : { Intercepted: [] }),
    Destinations: allowed.filter(({ Destination }) => Destination !== undefined),
    TerminatedUpstreams: terminated.map(([id]) => id),
  };
}

function readClaimants(proxy: CompletedProxy['Proxy'], upstreams: ProxySnapshot['Upstreams'], reads: SnapshotReads): readonly Claimant[] {
  return proxy.Upstreams.filter(hasVirtualIp).flatMap(({ DestinationName: Name, DestinationPeer: Peer }) => {
    const id = upstreamId({ Name, Datacenter: '', IsQuery: false, Peer });
    const chain = upstreams[id]?.Chain;
    return chain === undefined ? [] : { id, chain, instances: Peer === '' ? readInstances(chain, reads) : [] };
  });
}

/** The instances in any state of health. For a service without subsets, this is the cache entry that its endpoints already use. */
function readInstances(
  { ServiceName: service, Datacenter: datacenter }: DiscoveryChain,
  { read, token }: SnapshotReads,
): readonly CheckServiceNode[] {
  return read('Health.ServiceNodes', { service, connect: true, filter: '' }, { token, datacenter }).value ?? [];
}
