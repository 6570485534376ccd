import { X509Certificate } from 'node:crypto';
import { seededRandom } from '@lictor/base';
import { describe, expect, it } from 'vitest';
import { createAuthority, isDue, issueCertificate } from './authority.ts';

const NOW_MS = Date.UTC(2030, 0, 1);
const deps = { clock: { now: () => NOW_MS }, random: seededRandom(1) };

describe('a certificate', () => {
  it('is signed by the CA for its names, however long they are', async () => {
    const long = `${'a'.repeat(60)}.lictor.svc`;
    const authority = await createAuthority(deps);
    const certificate = new X509Certificate((await issueCertificate(authority, [long, '*.b.svc'], deps)).certificatePem);
    expect(certificate.verify(new X509Certificate(authority.certificatePem).publicKey)).toBe(true);
    expect(certificate.subjectAltName).toBe(`DNS:${long}, DNS:*.b.svc, IP Address:127.0.0.1`);
    expect(certificate.validFromDate.getTime()).toBeLessThan(NOW_MS);
  });

  it('is due after eight of its twelve months', async () => {
    const { certificatePem } = await issueCertificate(await createAuthority(deps), ['a'], deps);
    expect([1, 2].map((day) => isDue(certificatePem, Date.UTC(2030, 8, day)))).toEqual([false, true]);
  });

  it('is refused by what is no CA, and by the key of another CA', async () => {
    const [one, other] = [await createAuthority(deps), await createAuthority(deps)];
    await expect(issueCertificate({ ...one, keyPem: other.keyPem }, ['a'], deps)).rejects.toThrow('does not belong');
    await expect(issueCertificate(await issueCertificate(one, ['a'], deps), ['b'], deps)).rejects.toThrow('may not sign');
  });
});
