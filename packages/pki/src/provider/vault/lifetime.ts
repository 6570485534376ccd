import type { ParsedCertificate } from '../../certificate/index.ts';
import { PkiError } from '../../errors.ts';
import { seconds } from './pki-mount.ts';

/** How far Vault's clock may be ahead of the server's without Vault refusing a lifetime that ends just before the signer's. */
const CLOCK_MARGIN_MS = 5 * 60_000;

/**
 * Returns the field of a signing request that asks for `ttlMs`, or for the rest of the signer's lifetime when that is shorter.
 * @throws PkiError signer-expired
 */
export function lifetimeUnder(signer: ParsedCertificate, ttlMs: number, nowMs: number): Readonly<Record<string, string>> {
  const end = new Date(signer.notAfterMs).toISOString().replace('.000Z', 'Z');
  if (nowMs > signer.notAfterMs) throw new PkiError('signer-expired', `the signing certificate in Vault expired at ${end}`);
  return nowMs + ttlMs + CLOCK_MARGIN_MS < signer.notAfterMs ? { ttl: seconds(ttlMs) } : { not_after: end };
}
