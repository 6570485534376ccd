import { hash, X509Certificate } from 'node:crypto';
import { distinguishedName } from '../http/tls-variables.ts';
import type { AuthenticatedPeer } from '../identity/authenticate.ts';
import type { RequestFilter } from './request-filter.ts';

/** Tells the application who calls, by `x-forwarded-client-cert` in Envoy's format. */
export function forwardClientCert(ownUri: string): RequestFilter {
  const values = new WeakMap<AuthenticatedPeer, string>();
  return ({ caller: { peer }, headers }) => {
    if (peer === undefined) return undefined;
    let value = peer.relayedCert ?? values.get(peer);
    if (value === undefined) {
      value = encodeClientCert(ownUri, peer);
      values.set(peer, value);
    }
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

/** A service's name must not be able to add a field to the header. */
function escapeUri(uri: string): string {
  return uri.replace(/[^!-~]|[",;=]/gu, encodeURIComponent);
}
