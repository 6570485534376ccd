// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  type AgentCaOptions,
  /** @deprecated Only Lictor's own packages need this. */
  buildAgentCa,
  /** @deprecated Only Lictor's own packages need this. */
  buildHostCertificate,
  /** @deprecated Only Lictor's own packages need this. */
  caCommonName,
  /** @deprecated Only Lictor's own packages need this. */
  certificateFingerprint,
  /** @deprecated Only Lictor's own packages need this. */
  formatSerial,
  /** @deprecated Only Lictor's own packages need this. */
  type HostCertificateOptions,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_CERTIFICATE_BYTES,
  /** @deprecated Only Lictor's own packages need this. */
  permitsDnsName,
  /** @deprecated Only Lictor's own packages need this. */
  permittedDomainsOf,
} from './certificate/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  formatIp,
  /** @deprecated Only Lictor's own packages need this. */
  parseIp,
} from './certificate/ip.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  MAX_CSR_BYTES,
  /** @deprecated Servers sign no intermediates of other CAs. */
  verifyIntermediateCsr,
} from './csr/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  colonHex,
  /** @deprecated Use `Buffer.from(text.replaceAll(':', ''), 'hex')`. */
  parseColonHex,
} from './hex.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_KEY_BITS,
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_KEY_TYPE,
  /** @deprecated Only Lictor's own packages need this. */
  keyId,
  /** @deprecated Only Lictor's own packages need this. */
  keyIdOfSpki,
  /** @deprecated Only Lictor's own packages need this. */
  keyInfo,
  /** @deprecated Only Lictor's own packages need this. */
  publicKeyOf,
} from './keys/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  decodePem,
  /** @deprecated Only Lictor's own packages need this. */
  type PemBlock,
} from './pem/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  BUILTIN_PROVIDER,
  /** @deprecated Only Lictor's own packages need this. */
  type BuiltinCaConfig,
  /** @deprecated Only Lictor's own packages need this. */
  parseBuiltinCaConfig,
} from './provider/index.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_PARTITION,
  /** @deprecated Only Lictor's own packages need this. */
  maybeParseSpiffeId,
  /** @deprecated Only Lictor's own packages need this. */
  sameSpiffeId,
} from './spiffe/index.ts';
export {
  /** @deprecated Renamed to `PeerRefusalCode`. */
  type PeerRefusalCode as Refusal,
  /** @deprecated Only Lictor's own packages need this. */
  REFUSALS,
} from './verify/index.ts';
