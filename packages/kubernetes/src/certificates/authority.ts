import type { Clock, Random } from '@lictor/base';
import {
  buildAgentCa,
  buildHostCertificate,
  createSerial,
  generatePrivateKey,
  parseCertificate,
  parseIp,
  parsePrivateKey,
  publicKeyOf,
  type Signer,
} from '@lictor/pki/internal';
import type { Secret } from '@lictor/protocol/internal';

const DAY_MS = 24 * 3_600_000;
/** Injected pods carry the CA's certificate in their specification, so a new CA means a restart of all of them. */
const AUTHORITY_LIFETIME_MS = 3650 * DAY_MS;
const CERTIFICATE_LIFETIME_MS = 365 * DAY_MS;
/** A certificate is valid from a little earlier, because the clocks of the nodes differ. */
const CLOCK_SKEW_MS = 3_600_000;
const MAX_COMMON_NAME = 64;

/** A certificate and its private key, as PEM. */
export interface KeyPair {
  readonly certificatePem: string;
  readonly keyPem: Secret;
}

export interface IssueDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly random: Random;
}

/** Creates a self-signed CA. */
export async function createAuthority(deps: IssueDeps): Promise<KeyPair> {
  const key = await generatePrivateKey();
  const fields = freshFields(AUTHORITY_LIFETIME_MS, deps);
  const certificatePem = buildAgentCa({ ...fields, key, commonName: `Lictor CA ${fields.serial}`, permittedDomains: [] });
  return { certificatePem, keyPem: key.pem };
}

/**
 * Issues a certificate with a new key for DNS names, IP addresses and 127.0.0.1. It serves for both ends of a connection, because servers
 * call each other.
 * @throws Error when `authority` is no CA with its key
 */
export async function issueCertificate(
  authority: KeyPair,
  names: readonly string[],
  deps: IssueDeps,
  lifetimeMs = CERTIFICATE_LIFETIME_MS,
): Promise<KeyPair> {
  const key = await generatePrivateKey();
  const certificatePem = buildHostCertificate({
    ...freshFields(lifetimeMs, deps),
    signer: signerOf(authority),
    key,
    commonName: (names[0] ?? 'localhost').slice(0, MAX_COMMON_NAME),
    dnsNames: names.filter((name) => parseIp(name) === undefined),
    ips: [...new Set(['127.0.0.1', ...names.filter((name) => parseIp(name) !== undefined)])],
    extKeyUsage: ['serverAuth', 'clientAuth'],
  });
  return { certificatePem, keyPem: key.pem };
}

/**
 * A certificate is due after two thirds of its life, which leaves time to notice a failing renewal. So is one that a clock which was ahead
 * has issued, because nobody accepts it yet.
 */
export function isDue(certificatePem: string, nowMs: number): boolean {
  const { notBeforeMs, notAfterMs } = parseCertificate(certificatePem);
  return nowMs < notBeforeMs || nowMs >= Math.floor(notBeforeMs + ((notAfterMs - notBeforeMs) * 2) / 3);
}

function freshFields(lifetimeMs: number, { clock, random }: IssueDeps) {
  const nowMs = clock.now();
  return { serial: createSerial((length) => random.bytes(length)), notBeforeMs: nowMs - CLOCK_SKEW_MS, notAfterMs: nowMs + lifetimeMs };
}

function signerOf({ certificatePem, keyPem }: KeyPair): Signer {
  const certificate = parseCertificate(certificatePem);
  const key = parsePrivateKey(keyPem);
  if (!certificate.isCa) throw new Error("the CA's certificate may not sign others");
  if (!publicKeyOf(key).export({ type: 'spki', format: 'der' }).equals(certificate.spki)) {
    throw new Error("the CA's key does not belong to its certificate");
  }
  return { certificate, key };
}
