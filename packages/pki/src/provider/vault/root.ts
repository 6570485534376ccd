import { parseCertificate, type ParsedCertificate } from '../../certificate/parse.ts';
import { decodePem, encodePem } from '../../pem/pem.ts';
import { type PkiMount, seconds } from './pki-mount.ts';

/** The fields that give a new CA certificate its name, trust domain and kind of key. */
export type CaFields = Readonly<Record<string, unknown>>;

const DESCRIPTION = 'root CA backend for Consul Connect';

/** Returns the mount's default issuer (PEM). The mount and the root are created when they do not exist. */
export async function ensureRoot(mount: PkiMount, fields: CaFields, ttlMs: number, signal: AbortSignal | undefined): Promise<string> {
  const found = await mount.readCa(signal);
  if (found !== undefined && found !== '') return `${found}\n`;
  const ttl = seconds(ttlMs);
  if (found === undefined) await mount.create(DESCRIPTION, { default_lease_ttl: ttl, max_lease_ttl: ttl }, signal);
  await mount.send('write', 'root/generate/internal', signal, { ...fields, ttl });
  // When an earlier leader's request has arrived first, the default issuer is the root that it made.
  const created = (await mount.readCa(signal)) ?? '';
  if (created === '') throw new Error(`the mount ${mount.path} has no default issuer`);
  return `${created}\n`;
}

/** Returns the certificates (PEM) above `root`, as far as the mount has them. Its chain may also hold cross-signed ones, in any order. */
export async function readChainAbove(mount: PkiMount, root: ParsedCertificate, signal: AbortSignal | undefined): Promise<string> {
  if (isSelfIssued(root)) return '';
  const unused = new Set(decodePem((await mount.send('read', 'ca_chain', signal)).text).map(({ der }) => parseCertificate(der)));
  let chain = '';
  for (let last = root; !isSelfIssued(last); ) {
    const subject = last;
    const issuers = [...unused].filter((candidate) => isIssuedBy(subject, candidate));
    const issuer = issuers.find(isSelfIssued) ?? issuers[0];
    if (issuer === undefined) break;
    unused.delete(issuer);
    chain += encodePem('CERTIFICATE', issuer.raw);
    last = issuer;
  }
  return chain;
}

export function isSelfIssued(certificate: ParsedCertificate): boolean {
  return certificate.issuer.equals(certificate.subject);
}

/** Compares names and key IDs, which is enough to choose among certificates from Vault. Peers check the signatures. */
export function isIssuedBy({ issuer, authorityKeyId }: ParsedCertificate, { subject, subjectKeyId }: ParsedCertificate): boolean {
  return issuer.equals(subject) && (authorityKeyId === undefined || subjectKeyId === undefined || authorityKeyId.equals(subjectKeyId));
}
