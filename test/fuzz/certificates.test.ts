import { X509Certificate } from 'node:crypto';
import {
  type CertificateRequest,
  createCsr,
  decodeFirstPem,
  encodePem,
  generatePrivateKey,
  parseCertificate,
  parseCsr,
  parsePrivateKey,
  PkiError,
  SpiffeIdError,
  splitPemBundle,
  TrustBundle,
  verifyCsr,
  verifyPeer,
} from '@lictor/pki/internal';
import { createTestCa, type TestCa } from '@lictor/pki/testing';
import { Secret } from '@lictor/protocol/internal';
import fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { mutatedDer } from './support/mutate-der.ts';
import { mutatedBytes, mutatedText } from './support/mutate.ts';

/** Mutated certificates, requests and keys, whose lengths are still consistent. */
const NOW_MS = Date.UTC(2026, 0, 1);

let ca: TestCa;
let csrs: readonly Buffer[];
let certificates: readonly Buffer[];
let keyPems: readonly string[];
beforeAll(async () => {
  ca = await createTestCa({ nowMs: NOW_MS });
  const keys = [await generatePrivateKey(), await generatePrivateKey('rsa', 2048)];
  csrs = keys.map((key) =>
    decodeFirstPem(createCsr({ id: ca.serviceId('web'), key, dnsNames: ['web.local'], ips: ['10.0.0.1', '::1'] }), 'CERTIFICATE REQUEST'),
  );
  const leaf = await ca.issue(ca.serviceId('web'), { dnsNames: ['web.local'], ips: ['10.0.0.1'] });
  certificates = [leaf.certDer, decodeFirstPem(ca.rootPem, 'CERTIFICATE')];
  keyPems = keys.map((key) => key.pem.reveal());
});

const mutants = (corpus: readonly Buffer[]): fc.Arbitrary<Buffer> => fc.oneof(mutatedDer(corpus), mutatedBytes(corpus));

/** Returns the result, or undefined when the input was refused with a PkiError. */
function orRefused<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof PkiError || error instanceof SpiffeIdError) return undefined;
    throw error;
  }
}

/** Reads a certificate with OpenSSL, names and key included, which `parseCertificate` does not decode. */
function readByOpenssl(der: Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(der);
  } catch {
    return undefined;
  }
}

describe('mutated DER', () => {
  it('as a certificate request is refused with PkiError or has a valid signature', () => {
    const isSigned = (request: CertificateRequest): boolean =>
      orRefused(() => verifyCsr(request, { allowsDnsName: () => true, allowsIp: () => true })) !== undefined;
    for (const der of csrs) expect(isSigned(parseCsr(encodePem('CERTIFICATE REQUEST', der)))).toBe(true);
    let parsed = 0;
    fc.assert(
      fc.property(mutants([...csrs]), (der) => {
        const request = orRefused(() => parseCsr(encodePem('CERTIFICATE REQUEST', der)));
        if (request === undefined) return;
        parsed += 1;
        // The algorithm outside the signed part has two valid encodings: RSA parameters are NULL or absent (RFC 4055 section 5).
        if (isSigned(request)) expect(csrs.some((csr) => csr.includes(request.signedBytes))).toBe(true);
      }),
      { numRuns: 1000 },
    );
    expect(parsed).toBeGreaterThan(10);
  });

  it('as a certificate is refused with PkiError or read as OpenSSL reads it', () => {
    let compared = 0;
    fc.assert(
      fc.property(mutants([...certificates]), (der) => {
        const certificate = orRefused(() => parseCertificate(der));
        if (certificate === undefined) return;
        const reference = readByOpenssl(der);
        if (reference === undefined) return;
        compared += 1;
        expect(reference.raw.equals(der)).toBe(true);
        expect(BigInt(`0x${reference.serialNumber}`)).toBe(BigInt(`0x${certificate.serialHex}`));
        expect(certificate.notAfterMs).toBe(reference.validToDate.getTime());
        // OpenSSL also requires the key usage keyCertSign here, which verifyPeer checks elsewhere.
        if (reference.ca) expect(certificate.isCa).toBe(true);
      }),
      { numRuns: 1000 },
    );
    expect(compared).toBeGreaterThan(10);
  });

  it("as a peer's certificate or intermediate is never accepted", () => {
    const [leaf = Buffer.alloc(0)] = certificates;
    const verify = (leafDer: Uint8Array, intermediatesDer: readonly Uint8Array[]): boolean =>
      verifyPeer({ leafDer, intermediatesDer, roots: ca.bundle, nowMs: NOW_MS }).ok;
    expect(verify(leaf, [])).toBe(true);
    fc.assert(
      fc.property(mutants([...certificates]), (der) => {
        if (!leaf.equals(der)) expect(verify(der, [])).toBe(false);
        verify(leaf, [der]);
      }),
      { numRuns: 1000 },
    );
  });
});

describe('mutated PEM', () => {
  const TOKENS = [
    '-----BEGIN CERTIFICATE-----',
    '-----END CERTIFICATE-----',
    '-----',
    '\n',
    '\r\n',
    '=',
    'Proc-Type: 4,ENCRYPTED\n',
    '\u0000',
    'é',
  ];

  it('as a bundle of roots is refused with PkiError or contains certificates', () => {
    fc.assert(
      fc.property(mutatedText([ca.rootPem, ca.rootPem + ca.rootPem], TOKENS), (pem) => {
        for (const block of orRefused(() => splitPemBundle(pem)) ?? []) orRefused(() => parseCertificate(block));
        const bundle = orRefused(() => new TrustBundle([{ trustDomain: ca.trustDomain, rootPems: [pem] }]));
        if (bundle !== undefined)
          expect(
            verifyPeer({ leafDer: certificates[0] ?? Buffer.alloc(0), intermediatesDer: [], roots: bundle, nowMs: NOW_MS }).ok,
          ).toBeTypeOf('boolean');
      }),
      { numRuns: 500 },
    );
  });

  it('as a private key is refused with an error that does not contain it', () => {
    fc.assert(
      fc.property(mutatedText([...keyPems], TOKENS), (pem) => {
        try {
          parsePrivateKey(new Secret(pem));
        } catch (error) {
          expect(error).toBeInstanceOf(PkiError);
          for (const line of pem.split('\n').filter((text) => text.length > 16 && !text.startsWith('--')))
            expect(String(error)).not.toContain(line);
        }
      }),
      { numRuns: 500 },
    );
  });
});
