import { hash } from 'node:crypto';

export const SECRET_FINGERPRINT = /^[\da-f]{16}$/;

/** Identifies a token's secret or a certificate's DER without revealing it: the first 16 hex digits of its SHA-256. */
export function secretFingerprint(content: string | Uint8Array): string {
  return hash('sha256', content).slice(0, 16);
}
