import { isHttpLike, meshGatewayUri } from '@lictor/mesh/internal';
import type { PeerTrustBundle } from '@lictor/protocol';
import type { ProxySnapshot } from '@lictor/protocol/internal';

/** Whom a proxy trusts besides the services of its own cluster. */
export interface PeerTrust {
  /** The peered clusters that it calls. Their services may not call it for that. */
  readonly callees: readonly PeerTrustBundle[];
  /** The peered clusters whose services may show their certificates to it. */
  readonly callers: readonly PeerTrustBundle[];
  /** The identity of our mesh gateways, while they may call for peers. */
  readonly gatewayUri?: string;
}

export const NO_PEER_TRUST: PeerTrust = { callees: [], callers: [] };

/** Callers from peers show their own certificate to a service of TCP. To one of HTTP our mesh gateway speaks for them. */
export function peerTrustOf({ Inbound, Upstreams, Gateway, Roots, Datacenter }: ProxySnapshot): PeerTrust {
  const { Protocol, Peers = [] } = Inbound;
  const callees = distinct(
    Object.values(Upstreams).flatMap(({ Imports = {} }) => Object.values(Imports).map(({ TrustBundle }) => TrustBundle)),
  );
  if (Gateway?.Exports !== undefined) return { callees, callers: distinct(Gateway.Exports.flatMap((each) => each.Peers)) };
  if (Peers.length === 0 || !isHttpLike(Protocol)) return { callees, callers: Peers };
  return { callees, callers: [], gatewayUri: meshGatewayUri(Roots.TrustDomain, Datacenter) };
}

function distinct(bundles: readonly PeerTrustBundle[]): readonly PeerTrustBundle[] {
  return [...new Map(bundles.map((bundle) => [bundle.TrustDomain, bundle])).values()];
}
