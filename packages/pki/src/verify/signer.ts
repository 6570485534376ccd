import { X509Certificate } from 'node:crypto';
import { parseCertificate } from '../certificate/parse.ts';
import { checkKeyStrength, checkTime } from './chain.ts';

/** The clock of an external CA may be ahead by this much. */
const MAX_SKEW_MS = 60_000;

/** Returns why peers would refuse the certificates that this one signs, or undefined when they would accept them. */
export function findSignerProblem(pem: string, nowMs: number): string | undefined {
  const parsed = parseCertificate(pem);
  if (parsed.keyUsage?.includes('keyCertSign') === false) return 'certificate lacks the key usage keyCertSign';
  const x509 = new X509Certificate(parsed.raw);
  const backdated = { ...parsed, notBeforeMs: parsed.notBeforeMs - MAX_SKEW_MS };
  return (checkKeyStrength({ parsed, x509, publicKey: x509.publicKey }) ?? checkTime(backdated, nowMs))?.reason;
}
