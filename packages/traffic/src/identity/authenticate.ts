import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { messageOf } from '@lictor/base';
import {
  DEFAULT_PARTITION,
  formatSpiffeId,
  type MeshGatewaySpiffeId,
  sameSpiffeId,
  type ServiceSpiffeId,
  type SpiffeId,
  type TrustBundle,
  verifyPeer,
} from '@lictor/pki/internal';
import { DEFAULT_NAMESPACE, isSameName } from '@lictor/protocol/internal';
import type { Credentials } from './credentials.ts';

/** A peer with a verified certificate. */
export interface AuthenticatedPeer {
  readonly ok: true;
  /** The peer's SPIFFE ID, parsed. */
  readonly id: ServiceSpiffeId | MeshGatewaySpiffeId;
  /** The name of the peered cluster to which the peer belongs. Absent for our own cluster. */
  readonly peerName?: string | undefined;
  /** Whether we dialled the peer, rather than accepted its connection. */
  readonly isCallee?: boolean;
  /** The XFCC header in which our mesh gateway has named this caller. When it is set, the certificates below are the gateway's. */
  readonly relayedCert?: string;
  /** The peer's SPIFFE ID as text. */
  readonly uri: string;
  /** The serial number of the leaf certificate. */
  readonly serial: string;
  /** The certificates as the peer sent them, to verify an old connection again when the roots change. */
  readonly leafDer: Uint8Array;
  readonly intermediatesDer: readonly Uint8Array[];
  /** The roots that verified the certificate, and the wall-clock times between which the result holds. */
  readonly bundle: TrustBundle;
  readonly verifiedMs: number;
  readonly validUntilMs: number;
}

export interface RefusedPeer {
  readonly ok: false;
  readonly reason: string;
}

const MAX_CHAIN = 8;

/**
 * Authenticates the peer of a finished handshake. The certificate must pass both OpenSSL's check of the chain and the SPIFFE rules, which
 * read the DER bytes because Node's text forms of names are ambiguous (CVE-2021-44531..3). Any error refuses the peer.
 *
 * OpenSSL has one store for all trust domains, in which a peered cluster's root could shadow ours. It therefore never gets those roots, and
 * `verifyPeer` alone checks the chains of peered clusters.
 * @param expected the identities of which a callee has to prove one; absent for a caller
 */
export function authenticate(
  socket: TLSSocket,
  credentials: Credentials,
  nowMs: number,
  expected?: readonly SpiffeId[],
): AuthenticatedPeer | RefusedPeer {
  try {
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) return refused('peer sent no certificate');
    if (socket.isSessionReused()) return refused('resumed TLS session');
    const peer = verify(certificate.raw, intermediatesOf(certificate), credentials, nowMs, expected);
    // The SPIFFE check comes first, because it gives the more precise reason.
    if (peer.ok && peer.peerName === undefined && !socket.authorized)
      return refused(`certificate chain: ${String(socket.authorizationError)}`);
    return peer;
  } catch (error) {
    return refused(messageOf(error));
  }
}

/** Verifies the certificate of an open connection again, with the present roots and the given time. */
export function reauthenticate(peer: AuthenticatedPeer, credentials: Credentials, nowMs: number): AuthenticatedPeer | RefusedPeer {
  if (peer.bundle === credentials.bundle && nowMs <= peer.validUntilMs && nowMs >= peer.verifiedMs) return peer;
  try {
    const again = verify(peer.leafDer, peer.intermediatesDer, credentials, nowMs, peer.isCallee === true ? [peer.id] : undefined);
    return again.ok && again.peerName !== peer.peerName ? refused('the peering has been replaced') : again;
  } catch (error) {
    return refused(messageOf(error));
  }
}

/** Returns a peer's name for metrics and rate limits: `web`, or `east/web` for a service of the peered cluster `east`. */
export function qualifiedNameOf({ id, peerName }: AuthenticatedPeer): string {
  const name = id.kind === 'service' ? id.service : id.kind;
  return peerName === undefined ? name : `${peerName}/${name}`;
}

function verify(
  leafDer: Uint8Array,
  intermediatesDer: readonly Uint8Array[],
  credentials: Credentials,
  nowMs: number,
  expected: readonly SpiffeId[] | undefined,
): AuthenticatedPeer | RefusedPeer {
  const checked = verifyPeer({ leafDer, intermediatesDer, roots: credentials.bundle, nowMs });
  if (!checked.ok) return refused(checked.reason);
  const id = checked.spiffeId;
  const { trustDomain, peers } = credentials;
  const isCallee = expected !== undefined;
  const isOurs = id.trustDomain === trustDomain;
  const peerName = isOurs
    ? undefined
    : (isCallee ? peers.callees : peers.callers).find((each) => each.TrustDomain === id.trustDomain)?.PeerName;
  if (!isOurs && peerName === undefined) return refused(`peer is of trust domain ${id.trustDomain}, not ${trustDomain}`);
  if (isCallee && !expected.some((each) => isExpected(id, each)))
    return refused(`peer is ${checked.uri}, not ${expected.map(formatSpiffeId).join(' or ')}`);
  const isGateway = id.kind === 'mesh-gateway' && (isCallee || checked.uri === peers.gatewayUri);
  if (id.kind !== 'service' && !isGateway) return refused(`${checked.uri} is not a service`);
  // Intentions match by name only, so a service of the same name in another namespace must not pass for this one.
  if ((id.kind === 'service' && id.namespace !== DEFAULT_NAMESPACE) || id.partition !== DEFAULT_PARTITION)
    return refused(`${checked.uri} is of another namespace or partition`);
  const validUntilMs = Math.min(...checked.chain.map((certificate) => certificate.notAfterMs));
  const { uri, serial } = checked;
  return {
    ok: true,
    id,
    peerName,
    isCallee,
    uri,
    serial,
    leafDer,
    intermediatesDer,
    bundle: credentials.bundle,
    verifiedMs: nowMs,
    validUntilMs,
  };
}

/**
 * Compares SPIFFE IDs, ignoring case in the service's name: Consul's service names are case-insensitive, so the upstream `billing` is the
 * service that was registered, and certified, as `Billing`.
 */
function isExpected(id: SpiffeId, expected: SpiffeId): boolean {
  const isSameService = id.kind === 'service' && expected.kind === 'service' && isSameName(id.service, expected.service);
  return sameSpiffeId(id, isSameService ? { ...expected, service: id.service } : expected);
}

function intermediatesOf(leaf: X509Certificate): Uint8Array[] {
  const chain: Uint8Array[] = [];
  let issuer = leaf.issuerCertificate;
  while (issuer !== undefined && chain.length < MAX_CHAIN) {
    chain.push(issuer.raw);
    if (issuer.issuerCertificate?.fingerprint256 === issuer.fingerprint256) break;
    issuer = issuer.issuerCertificate;
  }
  return chain;
}

function refused(reason: string): RefusedPeer {
  return { ok: false, reason };
}
