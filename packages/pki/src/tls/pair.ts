import type { X509Certificate } from 'node:crypto';
import type { Secret } from '@lictor/protocol/internal';
import { encodeCertificates, nameOf, readCertificates } from './certificates.ts';
import { TlsFileError } from './error.ts';
import { isKeyLabel } from './file-content.ts';
import { findPemSections } from './pem-sections.ts';
import { readPrivateKey } from './private-key.ts';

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
