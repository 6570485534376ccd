import { hash, X509Certificate } from 'node:crypto';
import { memoised } from '@lictor/base';
import { distinguishedName } from '../http/tls-variables.ts';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import type { RequestFilter } from '../http/local-reply.ts';

/** Tells the application the caller's identity, in the header `x-forwarded-client-cert` (XFCC) and in Envoy's format. */
export function forwardClientCert(ownUri: string): RequestFilter {
  const valueOf = memoised((peer: AuthenticatedPeer) => encodeClientCert(ownUri, peer));
  return ({ caller: { peer }, headers, notes }) => {
    if (peer === undefined) return undefined;
    const value = peer.relayedCert ?? valueOf(peer);
    if (peer.relayedCert === undefined) notes.clientCert = value;
    headers.push('x-forwarded-client-cert', value);
    return undefined;
  };
}

function encodeClientCert(ownUri: string, peer: AuthenticatedPeer): string {
  const leaf = new X509Certificate(peer.leafDer);
  const chain = [leaf, ...peer.intermediatesDer.map((der) => new X509Certificate(der))];
  const subject = distinguishedName(leaf.subject);
  return [
    `By=${escapeUri(ownUri)}`,
    `Hash=${hash('sha256', peer.leafDer)}`,
    `Cert="${encodeURIComponent(leaf.toString())}"`,
    `Chain="${encodeURIComponent(chain.join(''))}"`,
    `Subject="${subject.replace(/[^ -~]|["\\;]/gu, encodeURIComponent)}"`,
    `URI=${escapeUri(peer.uri)}`,
  ].join(';');
}

/** Escapes the header's separators, so that a service's name cannot add a field to it. */
function escapeUri(uri: string): string {
  return uri.replace(/[^!-~]|[",;=]/gu, encodeURIComponent);
}
