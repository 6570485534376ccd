import { constants, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import type { CaRoots, IssuedCert } from '@lictor/protocol';
import { TrustBundle } from '@lictor/pki';

/** What a TLS handshake needs. Immutable: a rotation creates new credentials, and open connections keep the old ones. */
export interface Credentials {
  /** Increases with every change of leaf or roots. */
  readonly generation: number;
  /** Options for a TLS server's `setSecureContext`. */
  readonly tls: SecureContextOptions;
  /** The context for outgoing connections, made from the same options. */
  readonly context: SecureContext;
  readonly trustDomain: string;
  readonly bundle: TrustBundle;
  /** Common names of the roots, the active one first. */
  readonly rootNames: readonly string[];
  /** The leaf's SPIFFE ID. */
  readonly uri: string;
  /** Wall-clock times between which the leaf is valid. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** AES-128 comes first: Go and BoringSSL prefer it too, and it is a quarter faster than AES-256. CBC and RSA key exchange are excluded. */
const CIPHERS = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
  'ECDHE-ECDSA-CHACHA20-POLY1305',
  'ECDHE-RSA-CHACHA20-POLY1305',
].join(':');

/** Session tickets are off so that every connection verifies the peer's certificate (Envoy CVE-2022-21654). Resumption would save little. */
const SECURE_OPTIONS = constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_COMPRESSION;

/** Creates credentials from the newest leaf and roots. It has no clock: its users check whether the leaf is valid. */
export class CredentialStore {
  #roots: CaRoots | undefined;
  #leaf: IssuedCert | undefined;
  #current: Credentials | undefined;
  #generation = 0;

  get current(): Credentials | undefined {
    return this.#current;
  }

  /** Returns whether the credentials changed. @throws Error when the roots cannot be used; the former credentials stay */
  setRoots(roots: CaRoots): boolean {
    return this.#rebuild(roots, this.#leaf);
  }

  /** Returns whether the credentials changed. @throws Error when the leaf cannot be used; the former credentials stay */
  setLeaf(leaf: IssuedCert): boolean {
    return this.#rebuild(this.#roots, leaf);
  }

  #rebuild(roots: CaRoots | undefined, leaf: IssuedCert | undefined): boolean {
    if (roots !== undefined && leaf !== undefined) {
      if (this.#current !== undefined && sameRoots(roots, this.#roots) && sameLeaf(leaf, this.#leaf)) return false;
      this.#current = createCredentials(roots, leaf, ++this.#generation);
    }
    this.#roots = roots;
    this.#leaf = leaf;
    return this.#current !== undefined;
  }
}

function createCredentials(roots: CaRoots, leaf: IssuedCert, generation: number): Credentials {
  const rootPems = [...roots.Roots].sort((a, b) => Number(b.Active) - Number(a.Active)).map((root) => root.RootCert);
  const tls: SecureContextOptions = {
    cert: leaf.CertPEM,
    key: leaf.PrivateKeyPEM ?? '',
    ca: rootPems,
    minVersion: 'TLSv1.2',
    // Node's default would follow --tls-max-v1.2 in NODE_OPTIONS.
    maxVersion: 'TLSv1.3',
    ciphers: CIPHERS,
    honorCipherOrder: true,
    secureOptions: SECURE_OPTIONS,
  };
  const certificate = new X509Certificate(leaf.CertPEM);
  return {
    generation,
    tls,
    context: createSecureContext(tls),
    trustDomain: roots.TrustDomain,
    bundle: new TrustBundle([{ trustDomain: roots.TrustDomain, rootPems }]),
    rootNames: rootPems.map(commonNameOf),
    uri: leaf.ServiceURI ?? '',
    notBeforeMs: Date.parse(certificate.validFrom),
    notAfterMs: Date.parse(certificate.validTo),
  };
}

function commonNameOf(pem: string): string {
  return /^CN=(.*)$/m.exec(new X509Certificate(pem).subject)?.[1] ?? '';
}

function sameRoots(a: CaRoots, b: CaRoots | undefined): boolean {
  if (b === undefined || a.TrustDomain !== b.TrustDomain || a.Roots.length !== b.Roots.length) return false;
  return a.Roots.every((root, index) => root.RootCert === b.Roots[index]?.RootCert && root.Active === b.Roots[index]?.Active);
}

function sameLeaf(a: IssuedCert, b: IssuedCert | undefined): boolean {
  return b !== undefined && a.CertPEM === b.CertPEM;
}
