import { X509Certificate } from 'node:crypto';
import { encodePem } from '../pem/pem.ts';
import { describeMissingPem, findPemSections, type PemSection } from './pem-sections.ts';
import { TlsFileError } from './read-file.ts';

/**
 * Reads the certificates of a PEM file in order. Keys and other text are ignored.
 * @throws TlsFileError when there is none, or one is damaged
 */
export function readCertificates(bytes: Uint8Array, file: string): readonly X509Certificate[] {
  const found = findPemSections(bytes).filter(({ label }) => label === 'CERTIFICATE');
  if (found.length === 0) throw new TlsFileError(file, describeMissingPem(file, bytes, 'certificate'));
  return found.map((section) => readCertificate(section, file));
}

function readCertificate({ der, line, hasEnd }: PemSection, file: string): X509Certificate {
  if (!hasEnd)
    throw new TlsFileError(file, `${file}:${line}: the certificate that begins here has no end: the file is cut off, or half written`);
  try {
    if (der !== undefined) return new X509Certificate(der);
  } catch {
    // The error below covers this case and invalid base64.
  }
  throw new TlsFileError(file, `${file}:${line}: the certificate that begins here is damaged`);
}

/** Encodes certificates to PEM for node:tls. */
export function encodeCertificates(certificates: readonly X509Certificate[]): string {
  return certificates.map(({ raw }) => encodePem('CERTIFICATE', raw)).join('');
}

/** The name of a certificate for messages. */
export function nameOf({ subject, subjectAltName }: X509Certificate): string {
  const name = /^CN=(.+)$/m.exec(subject ?? '')?.[1] ?? subjectAltName?.split(', ')[0]?.replace(/^(?:DNS|IP Address|URI):/, '');
  return name === undefined || name === '' ? 'a certificate without a name' : `the certificate of ${JSON.stringify(name)}`;
}

/** Warns about expired and not yet valid certificates. Peers reject them in the handshake, often without a helpful message. */
export function validityWarnings(certificate: X509Certificate, file: string, nowMs: number): readonly string[] {
  const { validFrom, validTo } = certificate;
  // Node 20 has no `validFromDate`.
  const [fromMs, toMs] = [Date.parse(validFrom), Date.parse(validTo)];
  const day = (ms: number): string => new Date(ms).toISOString();
  if (nowMs > toMs) return [`${file}: the certificate of this agent has expired on ${day(toMs)}, and others refuse it`];
  if (nowMs >= fromMs) return [];
  const question = 'is the clock of this machine right?';
  return [`${file}: the certificate of this agent is not yet valid, and others refuse it until ${day(fromMs)}: ${question}`];
}

export function isValidAt({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return nowMs >= Date.parse(validFrom) && nowMs <= Date.parse(validTo);
}
