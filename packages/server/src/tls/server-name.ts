import { X509Certificate } from 'node:crypto';
import { parseCertificate } from '@lictor/pki/internal';

/** The name in the certificate of every server of a datacenter. */
export function serverNameOf(datacenter: string, domain: string): string {
  return `server.${datacenter}.${domain.replace(/\.$/, '')}`;
}

/** Whether the certificate has this DNS name. Its subject and wildcards do not count, because a CA may issue them more freely than the name. */
export function namesServer(certificate: Uint8Array, serverName: string): boolean {
  return new X509Certificate(certificate).checkHost(serverName, { subject: 'never', wildcards: false }) !== undefined;
}

/** Whether the certificate has the server name of any datacenter. @throws PkiError */
export function namesAnyServer(certificate: Uint8Array, domain: string): boolean {
  return parseCertificate(certificate).dnsNames.some((name) => name === serverNameOf(name.split('.')[1] ?? '', domain));
}
