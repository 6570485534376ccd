import type { ParsedCertificate } from '../certificate/parse.ts';
import type { SpiffeId } from '../spiffe/spiffe.ts';
import type { TrustBundle } from './trust-bundle.ts';

/** The codes for rejected certificates. They must not change, because logs, metrics and errors contain them. */
export const REFUSALS = [
  /** The bytes are not a certificate, or not an unambiguous one. */
  'malformed',
  'bad-san',
  'wrong-trust-domain',
  'wrong-identity',
  /** The certificate is a CA's or lacks the key usages of a leaf. */
  'not-a-leaf',
  'expired',
  'not-yet-valid',
  'unknown-issuer',
  /** A certificate of the chain may not sign, or exceeds its path length. */
  'bad-issuer',
  /** An algorithm or key is too weak or unknown. */
  'weak-algorithm',
  'unsupported-extension',
] as const;
export type PeerRefusalCode = (typeof REFUSALS)[number];

export interface VerifyPeerOptions {
  /** The peer's certificate, as TLS received it. */
  readonly leafDer: Uint8Array;
  /** The other certificates that the peer sent, in any order. */
  readonly intermediatesDer: readonly Uint8Array[];
  /** The trusted roots, by trust domain. */
  readonly roots: TrustBundle;
  /** The current wall-clock time, in ms since the Unix epoch. */
  readonly nowMs: number;
  /**
   * The expected identity, or a trust domain for any identity in it. When it is absent, any identity is accepted whose trust domain has
   * roots.
   */
  readonly expected?: SpiffeId | string;
}

export interface VerifiedPeer {
  readonly ok: true;
  readonly spiffeId: SpiffeId;
  /** The URI in the certificate. */
  readonly uri: string;
  /** The serial number in colon-separated hex, the format of PUT /v1/agent/connect/authorize. */
  readonly serial: string;
  /** Leaf first, root last. */
  readonly chain: readonly ParsedCertificate[];
}

export interface RefusedPeer {
  readonly ok: false;
  readonly code: PeerRefusalCode;
  /** The reason for logs: one line without control characters. */
  readonly reason: string;
}

export type PeerVerification = VerifiedPeer | RefusedPeer;

export function refused(code: PeerRefusalCode, reason: string): RefusedPeer {
  return { ok: false, code, reason };
}
