import { isHttpLike, meshGatewayUri } from '@lictor/mesh/internal';
import type { PeerTrustBundle, ProxySnapshot } from '@lictor/protocol/internal';

/** The identities that a proxy trusts besides the services of its own cluster. */
export interface PeerTrust {
  /** The peered clusters whose services the proxy calls. Being listed here does not let their services call the proxy. */
  readonly callees: readonly PeerTrustBundle[];
  /** The peered clusters whose services may call the proxy with their own certificates. */
  readonly callers: readonly PeerTrustBundle[];
  /** The SPIFFE ID of our mesh gateways. It is set only while they may relay requests from peered clusters. */
  readonly gatewayUri?: string;
}

export const NO_PEER_TRUST: PeerTrust = { callees: [], callers: [] };

/**
 * Derives the trusted identities from a snapshot. A TCP service sees the certificate of a caller from a peered cluster. An HTTP service
 * sees that of our mesh gateway, which terminates TLS and names the caller in the XFCC header.
 */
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
