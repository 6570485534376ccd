import type { IssueCertificateRequest } from '@aws-sdk/client-acm-pca';
import { encodePem, formatSpiffeId, hasSubject, type LeafSigningRequest } from '@lictor/pki/internal';

/** This name has a blank, so that no client can take it for the name of a host. */
const NEUTRAL_NAME = 'Lictor mesh';

/** The part of `IssueCertificate` that decides what a certificate contains. */
export type CertificateContent = Pick<IssueCertificateRequest, 'Csr' | 'TemplateArn' | 'ApiPassthrough'>;

export function rootContent(caArn: string, csrPem: string): CertificateContent {
  return { Csr: Buffer.from(csrPem), TemplateArn: templateArn(caArn, 'RootCACertificate') };
}

/**
 * Consul's template copies the subject and the names from the request. It is used wherever that is right, because IAM policies may allow no
 * other. Otherwise the call replaces both: an agent's first request has a placeholder for the trust domain, and servers do not check a subject,
 * whose common name some TLS clients accept as a host name.
 */
export function leafContent(caArn: string, { csr, id }: LeafSigningRequest): CertificateContent {
  const Csr = Buffer.from(encodePem('CERTIFICATE REQUEST', csr.raw));
  const { uris, dnsNames, ips } = csr.extensions.names;
  const uri = formatSpiffeId(id);
  if (uris[0] === uri && !hasSubject(csr)) return { Csr, TemplateArn: templateArn(caArn, 'EndEntityCertificate') };
  const SubjectAlternativeNames = [
    { UniformResourceIdentifier: uri },
    ...dnsNames.map((DnsName) => ({ DnsName })),
    ...ips.map((IpAddress) => ({ IpAddress })),
  ];
  return {
    Csr,
    TemplateArn: templateArn(caArn, 'EndEntityCertificate_APIPassthrough'),
    ApiPassthrough: { Subject: { CommonName: NEUTRAL_NAME }, Extensions: { SubjectAlternativeNames } },
  };
}

/** A template is named in the partition of its CA, such as `aws` or `aws-us-gov`. */
function templateArn(caArn: string, name: string): string {
  return `arn:${caArn.split(':')[1]}:acm-pca:::template/${name}/V1`;
}
