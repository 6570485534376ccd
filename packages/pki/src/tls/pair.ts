import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { Secret } from '@lictor/protocol/internal';
import { KEY_ENCODINGS } from '../keys/keys.ts';
import { encodePem } from '../pem/pem.ts';
import { encodeCertificates, nameOf, readCertificates } from './certificates.ts';
import { describeMissingPem, findPemSections, isKeyLabel } from './pem-sections.ts';
import { TlsFileError } from './read-file.ts';

export interface FileKey {
  readonly key: KeyObject;
  readonly pem: Secret;
}

export interface PairFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

export interface Pair {
  readonly certPem: string;
  readonly keyPem: Secret;
  readonly chain: readonly X509Certificate[];
}

/** Reads the certificate chain of `certFile` and the matching key. Both can be in one file. @throws TlsFileError */
export function readPair(certBytes: Uint8Array, keyBytes: Uint8Array, { certFile, keyFile }: PairFiles): Pair {
  if (isSwapped(certBytes, keyBytes)) {
    throw new TlsFileError(certFile, `${certFile} holds a private key, and ${keyFile} a certificate: the two files are swapped`);
  }
  const chain = readCertificates(certBytes, certFile);
  const { key, pem } = readPrivateKey(keyBytes, keyFile);
  const owner = chain.findIndex((certificate) => certificate.checkPrivateKey(key));
  if (owner > 0) {
    const place = `its certificate ${owner + 1} of ${chain.length}`;
    throw new TlsFileError(
      certFile,
      `${certFile}: the chain is in the wrong order: ${place} belongs to the key of ${keyFile}, and must come first`,
    );
  }
  const [leaf] = chain;
  if (owner < 0 && leaf !== undefined) {
    const remedy = 'after a renewal both files must be replaced';
    throw new TlsFileError(keyFile, `${keyFile} holds the private key of another certificate than ${certFile}, ${nameOf(leaf)}: ${remedy}`);
  }
  return { certPem: encodeCertificates(chain), keyPem: pem, chain };
}

/** Warns about errors in the chain, which is sent to peers as it is in the file, so that some of them may reject it. */
export function chainWarnings(chain: readonly X509Certificate[], certFile: string): readonly string[] {
  const broken = chain.findIndex((certificate, position) => {
    const next = chain[position + 1];
    return next !== undefined && !certificate.checkIssued(next);
  });
  if (broken < 0) return [];
  const place = `certificate ${broken + 2} of ${chain.length} did not issue the one before it`;
  return [`${certFile}: the chain is in the wrong order, or has a gap: ${place}, so some callers may refuse it`];
}

function isSwapped(certBytes: Uint8Array, keyBytes: Uint8Array): boolean {
  const labelsOfCert = findPemSections(certBytes).map(({ label }) => label);
  const labelsOfKey = findPemSections(keyBytes).map(({ label }) => label);
  const hasCertificate = (labels: readonly string[]): boolean => labels.includes('CERTIFICATE');
  return labelsOfCert.some(isKeyLabel) && !hasCertificate(labelsOfCert) && hasCertificate(labelsOfKey) && !labelsOfKey.some(isKeyLabel);
}

/** Reads the first private key of a PEM file and ignores certificates. Errors never contain key material. @throws TlsFileError */
export function readPrivateKey(bytes: Uint8Array, file: string): FileKey {
  const section = findPemSections(bytes).find(({ label }) => isKeyLabel(label) && label !== 'OPENSSH PRIVATE KEY');
  if (section === undefined) {
    throw new TlsFileError(file, describeMissingPem(file, bytes, 'private key'));
  }
  const { label, line, der, hasEnd, isEncrypted } = section;
  if (isEncrypted) {
    const remedy = 'store it without one, e.g. by `openssl pkey -in FILE -out NEW`, and let only the agent read it';
    throw new TlsFileError(file, `${file}: the private key is encrypted with a passphrase, which cannot be given here: ${remedy}`);
  }
  if (!hasEnd) throw new TlsFileError(file, `${file}:${line}: the private key has no end: the file is cut off, or half written`);
  const type = KEY_ENCODINGS[label];
  if (type === undefined) throw new TlsFileError(file, `${file}: keys of the kind "${label}" are not supported`);
  try {
    if (der !== undefined) return { key: createPrivateKey({ key: der, format: 'der', type }), pem: new Secret(encodePem(label, der)) };
  } catch {
    // OpenSSL's message does not help the user and might contain parts of the key.
  }
  throw new TlsFileError(file, `${file}:${line}: the private key is damaged`);
}
