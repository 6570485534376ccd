import { isIP } from 'node:net';

/** The settings with which Envoy asks for a server and verifies its name. */
export interface EnvoyServerIdentity {
  /** Absent for an IP address, which RFC 6066 section 3 does not allow there. */
  readonly sni: string | undefined;
  readonly match_typed_subject_alt_names: readonly [
    { readonly san_type: 'DNS' | 'IP_ADDRESS'; readonly matcher: { readonly exact: string } },
  ];
}

/**
 * Makes Envoy treat a server outside the mesh as Lictor's own TLS clients do. Envoy, too, takes each trusted certificate as an anchor.
 * @param name a host name or an IP address, also in brackets
 */
export function envoyServerIdentity(name: string): EnvoyServerIdentity {
  const host = name.replace(/^\[(.*)\]$/, '$1').replace(/\.$/, '');
  const family = isIP(host);
  // Envoy compares the text of an address, which it writes in the shortest form.
  const exact = family === 6 ? (URL.parse(`https://[${host}]`)?.hostname.slice(1, -1) ?? host) : host;
  return {
    sni: family === 0 ? host : undefined,
    match_typed_subject_alt_names: [{ san_type: family === 0 ? 'DNS' : 'IP_ADDRESS', matcher: { exact } }],
  };
}
