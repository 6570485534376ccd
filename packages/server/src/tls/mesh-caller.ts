import { X509Certificate } from 'node:crypto';
import { certificateFingerprint, maybeParseSpiffeId, parseCertificate, PkiError, splitPemBundle } from '@lictor/pki/internal';

/** The mesh's CA of this datacenter, which issues the certificates of agents with `auto_encrypt`. */
export interface MeshTrust {
  readonly trustDomain: string;
  readonly datacenter: string;
  /** PEM of all roots, including retired ones. */
  readonly rootPems: readonly string[];
  /** PEM of the intermediate certificates below the roots. */
  readonly intermediatePems: readonly string[];
}

/** What a caller's certificate means within the mesh. */
export type MeshCaller =
  /** The mesh's CA did not issue it, so it belongs to the agents' own CA. */
  { readonly kind: 'not-mesh' } | { readonly kind: 'agent'; readonly node: string } | { readonly kind: 'refused'; readonly reason: string };

/**
 * Classifies a caller by its certificate. The mesh's CA also issues certificates of services, which must not open the servers' RPC port, so only
 * those of client agents are accepted. A certificate that cannot be read is refused.
 */
export function readMeshCaller(certificate: Uint8Array, mesh: ParsedMeshTrust): MeshCaller {
  try {
    const { uris } = parseCertificate(certificate);
    const prefix = `spiffe://${mesh.trustDomain}`;
    const isOfMesh = uris.some((uri) => uri.toLowerCase().startsWith(prefix)) || mesh.hasIssued(certificate);
    if (!isOfMesh) return { kind: 'not-mesh' };
    const id = uris.length === 1 ? maybeParseSpiffeId(uris[0] ?? '') : undefined;
    const { trustDomain, datacenter } = mesh;
    if (id?.kind === 'agent' && id.trustDomain === trustDomain && id.datacenter === datacenter && id.partition === 'default') {
      return { kind: 'agent', node: id.node };
    }
    return { kind: 'refused', reason: `the caller's certificate belongs to the mesh, but not to a client agent of ${datacenter}` };
  } catch (error) {
    return { kind: 'refused', reason: `the caller's certificate cannot be read${error instanceof PkiError ? `: ${error.message}` : ''}` };
  }
}

export interface ParsedMeshTrust extends MeshTrust {
  /**
   * Whether the mesh's CA has issued the certificate, judged by the issuer's name and key ID. The signature is not checked, because a false
   * claim can only reduce the caller's permissions.
   */
  hasIssued(certificate: Uint8Array): boolean;
}

/**
 * `agentCaPems` are left out of the issuers: when one CA issues both kinds of certificates, only their SPIFFE IDs tell them apart.
 * @throws Error for an invalid certificate
 */
export function parseMeshTrust(mesh: MeshTrust, agentCaPems: readonly string[]): ParsedMeshTrust {
  const agentCas = new Set(agentCaPems.flatMap((pem) => splitPemBundle(pem).map(certificateFingerprint)));
  const issuers = [...mesh.rootPems, ...mesh.intermediatePems]
    .flatMap(splitPemBundle)
    .filter((der) => !agentCas.has(certificateFingerprint(der)))
    .map((der) => new X509Certificate(der));
  return {
    ...mesh,
    hasIssued: (certificate) => {
      const leaf = new X509Certificate(certificate);
      return issuers.some((issuer) => leaf.checkIssued(issuer));
    },
  };
}
