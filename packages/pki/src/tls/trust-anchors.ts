import { X509Certificate } from 'node:crypto';
import { encodePem } from '../pem/pem.ts';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** The object identifiers of serverAuth and clientAuth (RFC 5280, section 4.2.1.12), with their DER in hex. */
const TLS_PURPOSES = { '1.3.6.1.5.5.7.3.1': '06082b06010505070301', '1.3.6.1.5.5.7.3.2': '06082b06010505070302' };
const SEQUENCE = 0x30;

/**
 * Prepares PEM text for the option `ca`, so that an intermediate CA in it is trusted without its root, as in Go. Node's servers ignore
 * `allowPartialTrustChain`, but OpenSSL also ends a chain at a certificate that has trust settings (openssl-x509(1), "Trust Settings").
 */
export function asTrustAnchors(pems: string): string {
  return pems.replace(CERTIFICATE, (pem) => {
    const certificate = maybeParse(pem);
    if (certificate?.ca !== true || certificate.checkIssued(certificate)) return pem;
    // Trust settings take the place of the CA's extended key usage, so they must not allow more.
    const purposes = Object.entries(TLS_PURPOSES).flatMap(([id, der]) => (certificate.keyUsage?.includes(id) === false ? [] : [der]));
    if (purposes.length === 0) return pem;
    const settings = sequenceOf(sequenceOf(Buffer.from(purposes.join(''), 'hex')));
    return encodePem('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, settings])).trimEnd();
  });
}

/** A malformed certificate is left for OpenSSL to handle. */
function maybeParse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** Encodes content of fewer than 128 bytes. */
function sequenceOf(content: Buffer): Buffer {
  return Buffer.concat([Buffer.of(SEQUENCE, content.length), content]);
}
