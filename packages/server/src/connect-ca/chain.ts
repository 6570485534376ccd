import { colonHex, parseCertificate, type ParsedCertificate } from '@lictor/pki/internal';
import type { CaRootFields } from '../fsm/commands/connect-ca.ts';
import { isSameCertificate, withNewline } from './roots.ts';

// A root's `IntermediateCerts` are the chain of its leaves: cross-signed copies of the root first, as in Consul, and then the intermediate
// that signs leaves, if the root does not sign them itself.

/** The intermediate (PEM) that signs leaves; undefined when the root signs them. */
export function signingIntermediateOf(root: CaRootFields): string | undefined {
  return root.IntermediateCerts?.findLast((pem) => !isCopyOf(root, pem));
}

/**
 * The root with the provider's signing certificate in its chain; the same object when nothing changes. Earlier intermediates are left out,
 * because their leaves carry them. Consul keeps one for each leader that Vault's CA has had, which can be more than peers accept in a chain.
 */
export function withSigningCert(root: CaRootFields, signingPem: string): CaRootFields {
  const crossSigned = (root.IntermediateCerts ?? []).filter((pem) => isCopyOf(root, pem));
  const certs = isCopyOf(root, signingPem) ? crossSigned : [...crossSigned, withNewline(signingPem)];
  const isSigning = isSameCertificate(signingPem, signingIntermediateOf(root) ?? root.RootCert);
  if (isSigning && certs.length === (root.IntermediateCerts?.length ?? 0)) return root;
  return { ...root, IntermediateCerts: certs.length === 0 ? null : certs, SigningKeyID: keyIdOf(parseCertificate(signingPem)) };
}

export function withCrossSigned(root: CaRootFields, crossSigned: readonly string[]): CaRootFields {
  const certs = [...crossSigned.map(withNewline), ...(root.IntermediateCerts ?? [])];
  return certs.length === 0 ? root : { ...root, IntermediateCerts: certs };
}

/** Whether a leaf names another key than this one as its issuer. Certificates without key ids cannot be told apart. */
export function hasOtherIssuer({ authorityKeyId }: ParsedCertificate, keyId: string): boolean {
  return authorityKeyId !== undefined && keyId !== '' && colonHex(authorityKeyId) !== keyId;
}

function isCopyOf(root: CaRootFields, pem: string): boolean {
  return parseCertificate(pem).spki.equals(parseCertificate(root.RootCert).spki);
}

export function keyIdOf({ subjectKeyId }: ParsedCertificate): string {
  return colonHex(subjectKeyId ?? Buffer.alloc(0));
}
