import type { ParsedCertificate } from '../certificate/parse.ts';
import { Oid } from '../der/index.ts';
import { SpiffeIdError } from '../errors.ts';
import { keyInfo } from '../keys/keys.ts';
import { isAcceptedAlgorithm } from '../keys/signature.ts';
import { maybeParseSpiffeId, parseSpiffeId, type SpiffeId } from '../spiffe/spiffe.ts';
import type { ChainCertificate, TrustedChain } from './trust-bundle.ts';
import { refused, type RefusedPeer } from './types.ts';

const MIN_RSA_BITS = 2048;

/** The supported extensions. Certificates with any other critical extension must be rejected (RFC 5280 section 4.2). */
const UNDERSTOOD: ReadonlySet<string> = new Set([
  Oid.basicConstraints,
  Oid.keyUsage,
  Oid.extKeyUsage,
  Oid.subjectAltName,
  Oid.subjectKeyIdentifier,
  Oid.authorityKeyIdentifier,
]);

/** The limit for intermediates. Chains of the mesh have at most one intermediate and one cross-signed root. */
const MAX_INTERMEDIATES = 6;
/** The limit for signature checks, because certificates with equal names can form very many chains. */
const MAX_SIGNATURE_CHECKS = 24;

interface Search {
  readonly trustDomain: string;
  readonly roots: readonly ChainCertificate[];
  readonly nowMs: number;
  signatureChecks: number;
  /** The most specific error so far. */
  failure: RefusedPeer;
}

/**
 * Finds a chain from the leaf to one of the roots. OpenSSL checks names and signatures; this code checks CA flags, path lengths and
 * validity according to RFC 5280 section 6.
 */
export function findChain(
  leaf: ChainCertificate,
  intermediates: readonly ChainCertificate[],
  roots: readonly ChainCertificate[],
  trustDomain: string,
  nowMs: number,
): TrustedChain | RefusedPeer {
  if (intermediates.length > MAX_INTERMEDIATES) return refused('bad-issuer', `more than ${MAX_INTERMEDIATES} intermediate certificates`);
  const search: Search = {
    trustDomain,
    roots,
    nowMs,
    signatureChecks: 0,
    failure: refused('unknown-issuer', 'certificate is not signed by a root of its trust domain'),
  };
  const found = extend(search, [leaf], intermediates);
  return found?.map(({ parsed }) => parsed) ?? search.failure;
}

function extend(
  search: Search,
  path: readonly ChainCertificate[],
  unused: readonly ChainCertificate[],
): readonly ChainCertificate[] | undefined {
  const current = path.at(-1);
  if (current === undefined) return undefined;
  for (const root of search.roots) {
    if (signs(search, root, current) && allows(search, root, path, true)) return [...path, root];
  }
  for (const candidate of unused) {
    if (!signs(search, candidate, current) || !allows(search, candidate, path, false)) continue;
    const rest = unused.filter((other) => other !== candidate);
    const found = extend(search, [...path, candidate], rest);
    if (found !== undefined) return found;
  }
  return undefined;
}

function signs(search: Search, issuer: ChainCertificate, subject: ChainCertificate): boolean {
  if (!issuer.parsed.subject.equals(subject.parsed.issuer)) return false;
  if (search.signatureChecks >= MAX_SIGNATURE_CHECKS) return false;
  search.signatureChecks++;
  try {
    return subject.x509.checkIssued(issuer.x509) && subject.x509.verify(issuer.publicKey);
  } catch {
    return false;
  }
}

/** Whether `issuer` was allowed to sign the last certificate of `path`. OpenSSL has checked its key usage. */
function allows(search: Search, issuer: ChainCertificate, path: readonly ChainCertificate[], isRoot: boolean): boolean {
  const problem = issuerProblem(search, issuer, path.length - 1, isRoot);
  if (problem === undefined) return true;
  search.failure = problem;
  return false;
}

function issuerProblem(search: Search, issuer: ChainCertificate, casBelow: number, isRoot: boolean): RefusedPeer | undefined {
  const { parsed } = issuer;
  // A certificate without basicConstraints is not a CA (node-forge CVE-2026-33896).
  if (!parsed.isCa) return refused('bad-issuer', 'certificate is signed by a certificate that is not a CA');
  if (parsed.pathLength !== undefined && casBelow > parsed.pathLength) return refused('bad-issuer', 'issuer may not sign this deep');
  if (!isRoot && parsed.uris.some((uri) => maybeParseSpiffeId(uri)?.trustDomain !== search.trustDomain)) {
    return refused('bad-issuer', 'issuer belongs to another trust domain');
  }
  const rules = checkKeyStrength(issuer) ?? (isRoot ? undefined : checkCommonRules(parsed));
  return rules ?? checkTime(parsed, search.nowMs, isRoot ? 'root certificate' : 'intermediate certificate');
}

/** Returns the identity of a leaf, or why it has none. */
export function readIdentity(leaf: ParsedCertificate): SpiffeId | RefusedPeer {
  const [uri] = leaf.uris;
  if (uri === undefined || leaf.uris.length !== 1)
    return refused('bad-san', `certificate has ${leaf.uris.length} URI SANs, must have exactly one`);
  try {
    return parseSpiffeId(uri);
  } catch (error) {
    if (error instanceof SpiffeIdError) return refused('bad-san', error.message);
    throw error;
  }
}

/** Checks the rules of X.509-SVID section 4 for leaf certificates. A CA certificate never authenticates a peer. */
export function checkLeafRules(leaf: ParsedCertificate, id: SpiffeId): RefusedPeer | undefined {
  if (leaf.isCa) return refused('not-a-leaf', 'certificate is a CA certificate');
  if (id.kind === 'signing') return refused('not-a-leaf', 'certificate names a trust domain, not a workload');
  const usage = leaf.keyUsage;
  const isCritical = leaf.extensions.raw.get(Oid.keyUsage)?.critical === true;
  if (usage === null || !isCritical || !usage.includes('digitalSignature')) {
    return refused('not-a-leaf', 'certificate lacks critical key usage digitalSignature');
  }
  if (usage.includes('keyCertSign') || usage.includes('cRLSign')) return refused('not-a-leaf', 'certificate has the key usage of a CA');
  const extended = leaf.extKeyUsage;
  if (extended !== null && !(extended.includes('serverAuth') && extended.includes('clientAuth'))) {
    return refused('not-a-leaf', 'certificate lacks extended key usage for servers and clients');
  }
  return undefined;
}

/** Checks the rules for all certificates of a chain except the root. */
export function checkCommonRules(certificate: ParsedCertificate): RefusedPeer | undefined {
  if (!isAcceptedAlgorithm(certificate.signatureAlgorithm)) {
    return refused('weak-algorithm', `signature algorithm ${certificate.signatureAlgorithm} is not accepted`);
  }
  for (const [oid, extension] of certificate.extensions.raw) {
    if (extension.critical && !UNDERSTOOD.has(oid)) return refused('unsupported-extension', `critical extension ${oid} is not understood`);
  }
  return undefined;
}

/** Checks the validity period, which includes both ends (RFC 5280 section 4.1.2.5). */
export function checkTime(certificate: ParsedCertificate, nowMs: number, what = 'certificate'): RefusedPeer | undefined {
  if (nowMs > certificate.notAfterMs) return refused('expired', `${what} expired at ${new Date(certificate.notAfterMs).toISOString()}`);
  if (nowMs < certificate.notBeforeMs) {
    return refused('not-yet-valid', `${what} is not valid before ${new Date(certificate.notBeforeMs).toISOString()}`);
  }
  return undefined;
}

/** Requires an RSA key of at least 2,048 bits or a NIST curve. */
export function checkKeyStrength(certificate: ChainCertificate): RefusedPeer | undefined {
  try {
    const { type, bits } = keyInfo(certificate.publicKey);
    return type === 'rsa' && bits < MIN_RSA_BITS ? refused('weak-algorithm', `RSA key of ${bits} bits is not accepted`) : undefined;
  } catch {
    return refused('weak-algorithm', 'key of an unknown type is not accepted');
  }
}
