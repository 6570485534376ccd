import { localityTiers, wantsGateway } from '@lictor/mesh/internal';
import type { ChainTarget, MeshEndpoint, ProxySnapshot, UpstreamSnapshot } from '@lictor/protocol/internal';

/** The datacenter and locality in which the caller runs. */
export type Origin = Pick<ProxySnapshot, 'Datacenter' | 'Locality'>;

/** Returns a target's endpoints, grouped into tiers in the order of preference. */
export function endpointTiers(
  target: ChainTarget,
  { Endpoints, Imports }: UpstreamSnapshot,
  origin: Origin,
): readonly (readonly MeshEndpoint[])[] {
  if (target.Peer !== undefined && Imports?.[target.ID] === undefined) return [];
  return localityTiers(target, Endpoints[target.ID] ?? [], origin.Locality);
}

/**
 * Returns the reason that a caller gets when none of the targets has an endpoint. It begins with Envoy's text, because clients match on it.
 */
export function emptyReasonOf(targets: readonly ChainTarget[], snapshot: UpstreamSnapshot): string {
  const causes = targets.map(
    ({ ID, Peer }) =>
      snapshot.Error ||
      `${ID} ${Peer !== undefined && snapshot.Imports?.[ID] === undefined ? 'is not exported by that peer' : 'has no healthy instances'}`,
  );
  return `no healthy upstream: ${[...new Set(causes)].join('; ')}`;
}

/** Whether the target is called directly although its mode asks for a mesh gateway. */
export function lacksGateway(target: ChainTarget, { Endpoints }: UpstreamSnapshot, origin: Origin): boolean {
  return wantsGateway(target, origin.Datacenter) && (Endpoints[target.ID] ?? []).some(({ ServerName }) => ServerName === undefined);
}
