import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';

/** The options of node:tls with which a client verifies the server's name like Go's crypto/tls. */
export interface ServerIdentity {
  /** The SNI value. Empty for an IP address, which RFC 6066 section 3 does not allow. */
  readonly servername: string;
  /** Returns why the server's certificate is not valid for the name, or undefined. */
  readonly checkServerIdentity: (host: string, certificate: { readonly raw: Uint8Array }) => Error | undefined;
}

/** @param name a host name or an IP address, also in brackets */
export function serverIdentity(name: string): ServerIdentity {
  return identityOf(name, false);
}

/** RFC 9525 section 6.3 and Go ignore the common name. With `allowsCommonName` it counts when the certificate has no DNS name. */
export function identityOf(name: string, allowsCommonName: boolean): ServerIdentity {
  const host = name
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/%.*$/, '')
    .replace(/\.$/, '');
  return {
    servername: isIP(host) === 0 ? host : '',
    // An exception in this callback can end the process in Node 20 (CVE-2026-21637).
    checkServerIdentity: (_host, { raw }) => {
      try {
        const certificate = new X509Certificate(raw);
        if (isValidFor(certificate, host, allowsCommonName)) return undefined;
        // The error has the code of Node's own check, by which programs that use the SDK recognise a wrong name.
        return Object.assign(new Error(describeMismatch(certificate, host)), { code: 'ERR_TLS_CERT_ALTNAME_INVALID' });
      } catch (error) {
        return new Error('x509: the certificate cannot be read', { cause: error });
      }
    },
  };
}

function isValidFor(certificate: X509Certificate, host: string, allowsCommonName: boolean): boolean {
  if (isIP(host) !== 0) return certificate.checkIP(host) !== undefined;
  return certificate.checkHost(host, { subject: allowsCommonName ? 'default' : 'never', partialWildcards: false }) !== undefined;
}

function describeMismatch(certificate: X509Certificate, host: string): string {
  const names = (certificate.subjectAltName ?? '').split(', ').flatMap((name) => /^(?:DNS|IP Address):(.+)$/.exec(name)?.[1] ?? []);
  if (names.length > 0) return `x509: certificate is valid for ${names.join(', ')}, not ${host}`;
  if (isIP(host) !== 0) return `x509: cannot validate certificate for ${host} because it doesn't contain any IP SANs`;
  return 'x509: certificate relies on legacy Common Name field, use SANs instead';
}
