import { createHash } from 'node:crypto';
import { formatSerial, type ParsedCertificate } from '../certificate/parse.ts';
import { PkiError } from '../errors.ts';
import { formatSpiffeId, sameSpiffeId, type SpiffeId } from '../spiffe/spiffe.ts';
import { checkCommonRules, checkKeyStrength, checkLeafRules, checkTime, findChain, readIdentity } from './chain.ts';
import { type ChainCertificate, readChainCertificate, type TrustedChain } from './trust-bundle.ts';
import { type PeerVerification, refused, type RefusedPeer, type VerifyPeerOptions } from './types.ts';

/**
 * Verifies the identity of a TLS peer. Both sides of every mesh connection call it after the handshake, because the host name check of TLS
 * does not support SPIFFE. It never throws for data that a peer sent, and rejects whatever is not explicitly valid.
 */
export function verifyPeer(options: VerifyPeerOptions): PeerVerification {
  try {
    return verify(options);
  } catch (error) {
    if (!(error instanceof PkiError)) return refused('malformed', 'certificate cannot be read');
    return refused(error.code === 'invalid-san' ? 'bad-san' : 'malformed', error.message);
  }
}

function verify(options: VerifyPeerOptions): PeerVerification {
  const digest = digestOf(options);
  const known = options.roots.cachedChain(digest);
  if (known !== undefined && isCurrent(known, options.nowMs)) return accept(known, options);

  const leaf = readChainCertificate(options.leafDer);
  const id = readIdentity(leaf.parsed);
  if ('ok' in id) return id;
  const problem = checkLeaf(leaf, id, options.nowMs);
  if (problem !== undefined) return problem;
  const roots = options.roots.rootsOf(id.trustDomain);
  if (roots === undefined) return refused('wrong-trust-domain', `no roots for trust domain ${id.trustDomain}`);
  const intermediates = options.intermediatesDer.map(readChainCertificate);
  const chain = findChain(leaf, intermediates, roots, id.trustDomain, options.nowMs);
  if ('ok' in chain) return chain;
  options.roots.rememberChain(digest, chain);
  return accept(chain, options);
}

function checkLeaf(leaf: ChainCertificate, id: SpiffeId, nowMs: number): RefusedPeer | undefined {
  return checkLeafRules(leaf.parsed, id) ?? checkTime(leaf.parsed, nowMs) ?? checkCommonRules(leaf.parsed) ?? checkKeyStrength(leaf);
}

function checkExpected(id: SpiffeId, expected: SpiffeId | string | undefined): RefusedPeer | undefined {
  if (expected === undefined) return undefined;
  const trustDomain = typeof expected === 'string' ? expected : expected.trustDomain;
  if (id.trustDomain !== trustDomain) return refused('wrong-trust-domain', `peer is of trust domain ${id.trustDomain}, not ${trustDomain}`);
  if (typeof expected === 'string' || sameSpiffeId(id, expected)) return undefined;
  return refused('wrong-identity', `peer is ${formatSpiffeId(id)}, not ${formatSpiffeId(expected)}`);
}

function accept(chain: TrustedChain, options: VerifyPeerOptions): PeerVerification {
  const [leaf] = chain;
  if (leaf === undefined) return refused('malformed', 'empty chain');
  const spiffeId = readIdentity(leaf);
  if ('ok' in spiffeId) return spiffeId;
  const problem = checkExpected(spiffeId, options.expected);
  if (problem !== undefined) return problem;
  return { ok: true, spiffeId, uri: leaf.uris[0] ?? '', serial: formatSerial(leaf), chain };
}

function isCurrent(chain: TrustedChain, nowMs: number): boolean {
  return chain.every((certificate: ParsedCertificate) => nowMs >= certificate.notBeforeMs && nowMs <= certificate.notAfterMs);
}

/**
 * The digest of all certificates that the peer sent. It includes their lengths, so that different splits of the same bytes have different
 * digests.
 */
function digestOf({ leafDer, intermediatesDer }: VerifyPeerOptions): string {
  const hash = createHash('sha256');
  for (const der of [leafDer, ...intermediatesDer]) hash.update(`${der.length}:`).update(der);
  return hash.digest('base64');
}
