import { localityTiers } from '@lictor/mesh';
import type { ChainTarget, MeshEndpoint, ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol';

/** Where the caller runs. */
export type Origin = Pick<ProxySnapshot, 'Datacenter' | 'Locality'>;

/** A target's endpoints in the order of preference. */
export function endpointTiers(target: ChainTarget, { Endpoints }: UpstreamSnapshot, origin: Origin): readonly (readonly MeshEndpoint[])[] {
  if (target.Peer !== undefined) return [];
  return localityTiers(target, Endpoints[target.ID] ?? [], origin.Locality);
}

/** What a caller is told when none of the targets has an endpoint. It begins with Envoy's text, which clients match. */
export function whyEmpty(targets: readonly ChainTarget[], snapshot: UpstreamSnapshot): string {
  const causes = targets.map(({ ID, Peer }) =>
    Peer === undefined ? snapshot.Error || `${ID} has no healthy instances` : `${ID} is in a peer, which is not supported yet`,
  );
  return `no healthy upstream: ${[...new Set(causes)].join('; ')}`;
}

/** Such a target is called directly, as Consul's built-in proxy does. */
export function asksForGateway({ Datacenter, MeshGateway }: ChainTarget, origin: Origin): boolean {
  return Datacenter !== origin.Datacenter && (MeshGateway.Mode === 'local' || MeshGateway.Mode === 'remote');
}
