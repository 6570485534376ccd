import { seededRandom } from '@lictor/base';
import { createAuthority, issueCertificate } from '../../certificates/authority.ts';

const deps = { clock: { now: () => Date.UTC(2030, 0, 1) }, random: seededRandom(1) };
const authority = await createAuthority(deps);

/** The fields of a ConfigMap with the CA of all these Secrets. */
export const CA_MAP = { data: { 'ca.crt': authority.certificatePem } };

export async function secretFor(host: string): Promise<{ data: Record<string, string> }> {
  const { certificatePem, keyPem } = await issueCertificate(authority, [host], deps);
  return { data: { 'tls.crt': btoa(certificatePem), 'tls.key': btoa(keyPem.reveal()) } };
}
