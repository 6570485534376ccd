import type { ChainTarget, MeshEndpoint, MeshLocality, ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol';

/** Where the caller runs. */
export type Origin = Pick<ProxySnapshot, 'Datacenter' | 'Locality'>;

/** A target's endpoints in the order of preference: by zone, region and the rest where locality counts, else as one group. */
export function endpointTiers(target: ChainTarget, { Endpoints }: UpstreamSnapshot, origin: Origin): readonly (readonly MeshEndpoint[])[] {
  if (target.Peer !== undefined) return [];
  const endpoints = Endpoints[target.ID] ?? [];
  const own = origin.Locality;
  if (own === null || target.PrioritizeByLocality?.Mode !== 'failover') return [endpoints];
  return [0, 1, 2].map((tier) => endpoints.filter(({ Locality }) => distance(own, Locality) === tier));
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

function distance(own: MeshLocality, other: MeshLocality | undefined): number {
  if (other?.Region !== own.Region) return 2;
  return own.Zone !== '' && other.Zone === own.Zone ? 0 : 1;
}
