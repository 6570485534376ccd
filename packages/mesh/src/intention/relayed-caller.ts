/** The XFCC header, in which a proxy passes on the certificate of its caller. */
export const CLIENT_CERT_HEADER = 'x-forwarded-client-cert';

/**
 * A pattern for a mesh gateway's XFCC header, up to the SPIFFE ID at its end. A peer's CA controls the content of its certificates, so the
 * pattern admits only one element with one ID, and no field in which a second ID could hide.
 */
export const RELAYED_CALLER_PREFIX = 'By=[^;,]*;Hash=[0-9a-f]+(?:;(?:Cert|Chain|Subject)="[^";]*")*;URI=';

/** The SPIFFE ID of mesh gateways, whose XFCC header sidecars trust. A certificate with this ID requires `mesh:write`. */
export function meshGatewayUri(trustDomain: string, datacenter: string): string {
  return `spiffe://${trustDomain}/gateway/mesh/dc/${datacenter}`;
}
