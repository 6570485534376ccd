/** The header in which a proxy tells who has called it. */
export const CLIENT_CERT_HEADER = 'x-forwarded-client-cert';

/**
 * A pattern for that header from a mesh gateway, up to the SPIFFE ID with which it ends. A peer's CA decides what its certificates contain, so the
 * pattern admits one element with one ID, and no field in which another could hide.
 */
export const RELAYED_CALLER_PREFIX = 'By=[^;,]*;Hash=[0-9a-f]+(?:;(?:Cert|Chain|Subject)="[^";]*")*;URI=';

/** The identity that may speak for callers from peers. It takes `mesh:write` to get it. */
export function meshGatewayUri(trustDomain: string, datacenter: string): string {
  return `spiffe://${trustDomain}/gateway/mesh/dc/${datacenter}`;
}
