import type { Secret } from '@lictor/protocol/internal';

/** The configured TLS files of a client or server. Empty strings mean that a file is not set. */
export interface TlsFiles {
  readonly caFile: string;
  /** A folder of CA files. It is used only without `caFile`. */
  readonly caPath: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** The checked content of the files. */
export interface TlsMaterial {
  /** PEM texts with one or more CA certificates each. */
  readonly caPems: readonly string[];
  /** The certificate and its intermediates (PEM). Empty when there is none. */
  readonly certPem: string;
  readonly keyPem: Secret;
}

/** The TLS versions and cipher suites of a client or server. */
export interface TlsParameters {
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  /** Cipher suites for TLS 1.2 with OpenSSL's names; empty for Node's default. */
  readonly ciphers: string;
}
