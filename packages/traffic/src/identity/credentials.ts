import { constants, X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { asTrustAnchors, TrustBundle } from '@lictor/pki/internal';
import type { CaRoots, ConfigEntry, IssuedCert } from '@lictor/protocol/internal';
import { type MeshTls, parseMeshTls } from './mesh-tls.ts';
import { NO_PEER_TRUST, type PeerTrust } from './peer-trust.ts';

/** What a TLS handshake needs. Immutable: a rotation creates new credentials, and open connections keep the old ones. */
export interface Credentials {
  /** Increases with every change of leaf, roots or TLS settings. */
  readonly generation: number;
  /** Options for a TLS server's `setSecureContext`. */
  readonly tls: SecureContextOptions;
  /** The context for outgoing connections. */
  readonly context: SecureContext;
  /** The key exchange groups of incoming connections, the preferred one first. */
  readonly groups: readonly string[];
  readonly trustDomain: string;
  /** Our roots and those of peered clusters, each for its own trust domain. */
  readonly bundle: TrustBundle;
  readonly peers: PeerTrust;
  /** Common names of the roots, the active one first. */
  readonly rootNames: readonly string[];
  /** The leaf's SPIFFE ID. */
  readonly uri: string;
  /** Wall-clock times between which the leaf is valid. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** Session tickets are off so that every connection verifies the peer's certificate (Envoy CVE-2022-21654). Resumption would save little. */
const SECURE_OPTIONS = constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_COMPRESSION;

/** Creates credentials from the newest leaf and roots. It has no clock: its users check whether the leaf is valid. */
export class CredentialStore {
  #roots: CaRoots | undefined;
  #leaf: IssuedCert | undefined;
  #mesh = parseMeshTls(null);
  #peers = NO_PEER_TRUST;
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

  /** Applies the TLS settings of the mesh entry. Returns whether the credentials changed. @throws Error when they cannot be used; the former ones stay */
  setMesh(entry: ConfigEntry | null): boolean {
    const mesh = parseMeshTls(entry);
    if (isDeepStrictEqual(mesh, this.#mesh)) return false;
    if (this.#roots !== undefined && this.#leaf !== undefined)
      this.#current = createCredentials(this.#roots, this.#leaf, mesh, this.#peers, ++this.#generation);
    this.#mesh = mesh;
    return this.#current !== undefined;
  }

  /** Returns whether the credentials changed. @throws Error when a root cannot be used; the former credentials stay */
  setPeers(peers: PeerTrust): boolean {
    if (isDeepStrictEqual(peers, this.#peers)) return false;
    if (this.#roots !== undefined && this.#leaf !== undefined)
      this.#current = createCredentials(this.#roots, this.#leaf, this.#mesh, peers, ++this.#generation);
    this.#peers = peers;
    return this.#current !== undefined;
  }

  #rebuild(roots: CaRoots | undefined, leaf: IssuedCert | undefined): boolean {
    if (roots !== undefined && leaf !== undefined) {
      if (this.#current !== undefined && sameRoots(roots, this.#roots) && sameLeaf(leaf, this.#leaf)) return false;
      this.#current = createCredentials(roots, leaf, this.#mesh, this.#peers, ++this.#generation);
    }
    this.#roots = roots;
    this.#leaf = leaf;
    return this.#current !== undefined;
  }
}

function createCredentials(roots: CaRoots, leaf: IssuedCert, mesh: MeshTls, peers: PeerTrust, generation: number): Credentials {
  const rootPems = [...roots.Roots].sort((a, b) => Number(b.Active) - Number(a.Active)).map((root) => root.RootCert);
  const common: SecureContextOptions = {
    cert: leaf.CertPEM,
    key: leaf.PrivateKeyPEM ?? '',
    ca: rootPems.map(asTrustAnchors),
    honorCipherOrder: true,
    secureOptions: SECURE_OPTIONS,
  };
  const foreign = [...peers.callees, ...peers.callers].map(({ TrustDomain, RootPEMs }) => ({
    trustDomain: TrustDomain,
    rootPems: RootPEMs,
  }));
  const certificate = new X509Certificate(leaf.CertPEM);
  return {
    generation,
    tls: { ...common, ...mesh.incoming.options },
    context: createSecureContext({ ...common, ...mesh.outgoing.options }),
    groups: mesh.incoming.groups,
    trustDomain: roots.TrustDomain,
    // Our roots come last, so that a peered cluster that claims our trust domain cannot replace them.
    bundle: new TrustBundle([...foreign, { trustDomain: roots.TrustDomain, rootPems }]),
    peers,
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
