import { buildAgentCa, buildHostCertificate, generatePrivateKey, parseCertificate } from '@lictor/pki/internal';

const HOUR_MS = 3_600_000;

export interface HostCertificate {
  readonly pair: { readonly Certificate: string; readonly PrivateKey: string };
  /** The root certificate that has signed only this certificate. */
  readonly ca: string;
}

/** Issues a certificate as a public CA would for a web site. */
export async function hostCertificate(host: string, keyType: 'ec' | 'rsa' = 'ec'): Promise<HostCertificate> {
  const [caKey, key] = await Promise.all([generatePrivateKey('ec', 256), generatePrivateKey(keyType, keyType === 'ec' ? 256 : 2048)]);
  const validity = { notBeforeMs: Date.now() - HOUR_MS, notAfterMs: Date.now() + HOUR_MS };
  const ca = buildAgentCa({ ...validity, key: caKey, serial: 1, commonName: 'Test CA', permittedDomains: [] });
  const signer = { key: caKey, certificate: parseCertificate(ca) };
  const Certificate = buildHostCertificate({
    ...validity,
    signer,
    key,
    serial: 2,
    commonName: host,
    dnsNames: [host],
    ips: [],
    extKeyUsage: [],
  });
  return { ca, pair: { Certificate, PrivateKey: key.pem.reveal() } };
}
