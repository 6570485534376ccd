import { CLIENT_CERT_HEADER, RELAYED_CALLER_PREFIX } from '@lictor/mesh/internal';
import { DEFAULT_PARTITION, maybeParseSpiffeId } from '@lictor/pki/internal';
import { DEFAULT_NAMESPACE, type PeerTrustBundle } from '@lictor/protocol/internal';
import { headerLines } from '../http/read-request.ts';
import type { RequestFilter } from '../http/local-reply.ts';

const RELAYED_CALLER = new RegExp(`^${RELAYED_CALLER_PREFIX}(.*)$`);

/**
 * Replaces our mesh gateway, as the caller, with the service that its XFCC header names. If the header names no service of these peered
 * clusters, the gateway remains the caller, and the intentions deny it.
 */
export function adoptRelayedCaller(peers: readonly PeerTrustBundle[]): RequestFilter {
  const names = new Map(peers.map(({ TrustDomain, PeerName }) => [TrustDomain, PeerName]));
  return (request) => {
    const { caller, headers } = request;
    if (caller.peer?.id.kind !== 'mesh-gateway') return undefined;
    const relayedCert = headerLines(headers, CLIENT_CERT_HEADER).join();
    const uri = RELAYED_CALLER.exec(relayedCert)?.[1] ?? '';
    const id = maybeParseSpiffeId(uri);
    if (id?.kind !== 'service' || id.namespace !== DEFAULT_NAMESPACE || id.partition !== DEFAULT_PARTITION) return undefined;
    const peerName = names.get(id.trustDomain);
    if (peerName !== undefined) request.caller = { ...caller, peer: { ...caller.peer, id, uri, peerName, relayedCert } };
    return undefined;
  };
}
