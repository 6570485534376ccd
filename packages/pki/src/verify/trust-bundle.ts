import { type KeyObject, X509Certificate } from 'node:crypto';
import { parseCertificate, type ParsedCertificate } from '../certificate/parse.ts';
import { PkiError } from '../errors.ts';
import { splitPemBundle } from '../pem/pem.ts';
import { checkTrustDomain } from '../spiffe/spiffe.ts';

/** The decoded certificate, with OpenSSL's object for checking signatures. */
export interface ChainCertificate {
  readonly parsed: ParsedCertificate;
  readonly x509: X509Certificate;
  readonly publicKey: KeyObject;
}

/** A verified chain, leaf first, root last. Only the validity period must be checked again. */
export type TrustedChain = readonly ParsedCertificate[];

export interface TrustDomainRoots {
  readonly trustDomain: string;
  /** PEM texts with one or more certificates each. */
  readonly rootPems: readonly string[];
}

const MAX_CACHED_CHAINS = 1024;

/**
 * The trusted roots of each trust domain. Only the roots of a certificate's own trust domain are used, so that the roots of a peer cannot
 * sign identities of ours (SPIFFE X.509-SVID section 5, SPIFFE Federation).
 *
 * A bundle is immutable. New roots require a new bundle, which has no cached chains of the old roots (Envoy CVE-2022-21654).
 */
export class TrustBundle {
  readonly #roots = new Map<string, readonly ChainCertificate[]>();
  readonly #chains = new Map<string, TrustedChain>();

  /** @throws PkiError when a root cannot be parsed or is not a CA, SpiffeIdError for a malformed trust domain */
  constructor(domains: readonly TrustDomainRoots[]) {
    for (const { trustDomain, rootPems } of domains) {
      checkTrustDomain(trustDomain);
      this.#roots.set(trustDomain, rootPems.flatMap(splitPemBundle).map(readRoot));
    }
  }

  get trustDomains(): readonly string[] {
    return [...this.#roots.keys()];
  }

  /** Returns undefined for an unknown trust domain. */
  rootsOf(trustDomain: string): readonly ChainCertificate[] | undefined {
    return this.#roots.get(trustDomain);
  }

  /** Returns a chain that was verified before, by the digest of all its bytes. */
  cachedChain(digest: string): TrustedChain | undefined {
    return this.#chains.get(digest);
  }

  /** Caches a verified chain. Others are not cached, so that peers without a valid certificate cannot evict entries. */
  rememberChain(digest: string, chain: TrustedChain): void {
    if (this.#chains.size >= MAX_CACHED_CHAINS) {
      const oldest = this.#chains.keys().next();
      if (!oldest.done) this.#chains.delete(oldest.value);
    }
    this.#chains.set(digest, chain);
  }
}

function readRoot(der: Buffer): ChainCertificate {
  const root = readChainCertificate(der);
  if (!root.parsed.isCa) throw new PkiError('invalid-certificate', 'root is not a CA certificate');
  return root;
}

/** @throws PkiError when one of the two parsers rejects it */
export function readChainCertificate(der: Uint8Array): ChainCertificate {
  const parsed = parseCertificate(der);
  try {
    const x509 = new X509Certificate(parsed.raw);
    return { parsed, x509, publicKey: x509.publicKey };
  } catch (error) {
    throw new PkiError('invalid-certificate', 'certificate cannot be read', { cause: error });
  }
}
