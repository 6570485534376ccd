/** The error codes for keys, requests, certificates and CA configuration. */
export type PkiErrorCode =
  | 'invalid-spiffe-id'
  | 'invalid-der'
  | 'invalid-pem'
  | 'invalid-san'
  | 'invalid-key'
  | 'invalid-certificate'
  /** A file of certificates or keys that TLS cannot use. */
  | 'invalid-tls-file'
  /** The request is malformed, forged, or contains something that leaf certificates must not have. */
  | 'invalid-csr'
  /** The CA configuration violates a rule. The message is Consul's. */
  | 'invalid-config'
  /** The provider has no root yet, or its state was removed. */
  | 'not-initialized'
  /** The provider refuses to sign because its own certificate has expired. */
  | 'signer-expired'
  | 'cross-signing-disabled'
  /** An external CA asked to slow down. */
  | 'rate-limited';

export class PkiError extends Error {
  override readonly name: string = 'PkiError';
  readonly code: PkiErrorCode;

  constructor(code: PkiErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.code = code;
  }
}

/** The URI is not a SPIFFE ID, or not one of a Consul mesh. */
export class SpiffeIdError extends PkiError {
  override readonly name = 'SpiffeIdError';

  constructor(message: string) {
    super('invalid-spiffe-id', message);
  }
}

export function invalidConfig(message: string): PkiError {
  return new PkiError('invalid-config', message);
}

/** Returns what a provider has only once it is configured or has a root. @throws PkiError not-initialized */
export function initialized<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new PkiError('not-initialized', 'provider not initialized');
  return value;
}
