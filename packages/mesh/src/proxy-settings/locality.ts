import type { ChainTarget, MeshEndpoint, MeshLocality } from '@lictor/protocol/internal';

/**
 * Groups a target's endpoints by preference: the same zone, the same region, and the rest. Without locality routing they form one group.
 */
export function localityTiers<Endpoint extends MeshEndpoint = MeshEndpoint>(
  target: ChainTarget,
  endpoints: readonly Endpoint[],
  own: MeshLocality | null,
): readonly (readonly Endpoint[])[] {
  if (own === null || target.PrioritizeByLocality?.Mode !== 'failover') return [endpoints];
  return [0, 1, 2].map((tier) => endpoints.filter(({ Locality }) => distance(own, Locality) === tier));
}

function distance(own: MeshLocality, other: MeshLocality | undefined): number {
  if (other?.Region !== own.Region) return 2;
  return own.Zone !== '' && other.Zone === own.Zone ? 0 : 1;
}
