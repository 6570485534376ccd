import { permitsUriHost } from '../certificate/name-constraints.ts';
import { parseCertificate } from '../certificate/parse.ts';
import { encodePem } from '../pem/pem.ts';
import { findPemSections } from '../tls/pem-sections.ts';
import { checkKeyStrength, checkTime } from './chain.ts';
import { readChainCertificate } from './trust-bundle.ts';

/** The clock of an external CA may be ahead by this much. */
const MAX_SKEW_MS = 60_000;
/** The arcs of X.509, PKIX and Netscape. TLS libraries refuse a root with a critical extension from any other. */
const STANDARD_ARCS = ['2.5.29.', '1.3.6.1.5.5.7.', '2.16.840.1.113730.'];

/** Returns why peers would refuse the certificates that this one signs now, or undefined when they would accept them. */
export function findSignerProblem(pem: string, trustDomain: string, nowMs: number): string | undefined {
  const parsed = parseCertificate(pem);
  return findSignerFault(pem, trustDomain) ?? checkTime({ ...parsed, notBeforeMs: parsed.notBeforeMs - MAX_SKEW_MS }, nowMs)?.reason;
}

/** Like `findSignerProblem`, but ignores the period of validity. */
export function findSignerFault(pem: string, trustDomain: string): string | undefined {
  const parsed = parseCertificate(pem);
  const { isCa, keyUsage, extKeyUsage, extensions, raw } = parsed;
  if (!isCa) return 'certificate is not a CA certificate';
  if (keyUsage?.includes('keyCertSign') === false) return 'certificate lacks the key usage keyCertSign';
  // TLS libraries apply the extended key usage of a CA to its leaves, and every proxy is both a server and a client.
  const missing = ['serverAuth', 'clientAuth'].find((usage) => extKeyUsage?.includes(usage) === false);
  if (missing !== undefined) return `certificate lacks the extended key usage ${missing}`;
  if (!permitsUriHost(parsed, trustDomain)) return `name constraints do not permit ${trustDomain}`;
  for (const [oid, { critical }] of extensions.raw) {
    if (critical && !STANDARD_ARCS.some((arc) => oid.startsWith(arc))) return `critical extension ${oid} is not understood`;
  }
  return checkKeyStrength(readChainCertificate(raw))?.reason;
}

/**
 * Removes everything after a root that is not a readable CA certificate. Roots are public, so a private key from the same file must not come
 * along, and proxies refuse all roots when they cannot load one block.
 */
export function cleanRootBundle(pem: string): string {
  const sections = findPemSections(Buffer.from(pem));
  const kept = sections.flatMap(({ der }, position) => (der !== undefined && (position === 0 || isReadableCa(der)) ? [der] : []));
  return kept.length === sections.length ? pem : kept.map((der) => encodePem('CERTIFICATE', der)).join('');
}

function isReadableCa(der: Buffer): boolean {
  try {
    return readChainCertificate(der).parsed.isCa;
  } catch {
    return false;
  }
}
