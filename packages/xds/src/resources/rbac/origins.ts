import { CLIENT_CERT_HEADER, isHttpLike, meshGatewayUri, RELAYED_CALLER_PREFIX } from '@lictor/mesh/internal';
import type { InboundSnapshot } from '@lictor/protocol/internal';
import type { ProtoMessage } from '../../proto/index.ts';
import { serviceIdPattern } from './handshake.ts';

type Principal = ProtoMessage<'envoy.config.rbac.v3.Principal'>;

export interface RbacScope {
  readonly trustDomain: string;
  readonly datacenter: string;
  /** What the filter authorises: whole connections, or requests. The paths of raw requests are not normalised. */
  readonly subject: 'connections' | 'requests' | 'requests-with-escaped-slashes' | 'raw-requests';
}

/** A cluster whose services may call: this one, or a peer. */
export interface CallerOrigin {
  /** Empty for this cluster. */
  readonly peer: string;
  /** The principals that every caller from this cluster has to match. */
  readonly guards: readonly Principal[];
  /** The principal for this cluster's services whose names match a pattern, or for all of its services. */
  service(pattern?: string): Principal;
}

const SEGMENT = '[\\w.-]+';

/**
 * A peer's caller presents its own certificate to a TCP service. For an HTTP service the local mesh gateway names it in the XFCC header.
 */
export function callerOrigins(
  { Protocol, Peers = [] }: InboundSnapshot,
  { trustDomain, datacenter, subject }: RbacScope,
): readonly CallerOrigin[] {
  const certified = [{ PeerName: '', TrustDomain: trustDomain }, ...(isHttpLike(Protocol) ? [] : Peers)];
  const relayed = isHttpLike(Protocol) && subject !== 'connections' ? Peers : [];
  const gateway = { authenticated: { principal_name: { exact: meshGatewayUri(trustDomain, datacenter) } } };
  return [
    ...certified.map(({ PeerName: peer, TrustDomain }) => ({
      peer,
      guards: namesNoneOf(certified.map((other) => other.TrustDomain).filter((other) => other !== TrustDomain)),
      service: (pattern = '[^/]+') => certifiedAs(serviceIdPattern(pattern, TrustDomain)),
    })),
    ...relayed.map(({ PeerName: peer, TrustDomain }) => ({
      peer,
      guards: [gateway],
      service: (pattern = SEGMENT) => relayedAs(serviceIdPattern(pattern, TrustDomain, SEGMENT)),
    })),
  ];
}

/**
 * Envoy chooses the roots by the first name in a certificate, but a principal matches any of its names. Without this guard a peer's CA could add
 * the identity of another cluster as a second name.
 */
function namesNoneOf(trustDomains: readonly string[]): readonly Principal[] {
  const ids = trustDomains.map((domain) => ({ authenticated: { principal_name: { prefix: `spiffe://${domain}` } } }));
  return ids.length === 0 ? [] : [{ not_id: { or_ids: { ids } } }];
}

function certifiedAs(regex: string): Principal {
  return { authenticated: { principal_name: { safe_regex: { regex } } } };
}

function relayedAs(identity: string): Principal {
  return { header: { name: CLIENT_CERT_HEADER, string_match: { safe_regex: { regex: RELAYED_CALLER_PREFIX + identity } } } };
}
