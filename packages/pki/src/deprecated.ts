// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  type AgentCaOptions,
  /** @deprecated Only Lictor's own packages need this. */
  buildAgentCa,
  /** @deprecated Only Lictor's own packages need this. */
  buildHostCertificate,
  /** @deprecated Only Lictor's own packages need this. */
  type HostCertificateOptions,
} from './certificate/build.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  caCommonName,
} from './certificate/names.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  certificateFingerprint,
  /** @deprecated Only Lictor's own packages need this. */
  formatSerial,
  /** @deprecated Only Lictor's own packages need this. */
  MAX_CERTIFICATE_BYTES,
} from './certificate/parse.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  permitsDnsName,
  /** @deprecated Only Lictor's own packages need this. */
  permittedDomainsOf,
} from './certificate/name-constraints.ts';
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
} from './csr/csr.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  colonHex,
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
} from './keys/keys.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  decodePem,
  /** @deprecated Only Lictor's own packages need this. */
  type PemBlock,
} from './pem/pem.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  BUILTIN_PROVIDER,
} from './provider/builtin/provider.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  type BuiltinCaConfig,
  /** @deprecated Only Lictor's own packages need this. */
  parseBuiltinCaConfig,
} from './provider/builtin/config.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  DEFAULT_PARTITION,
  /** @deprecated Only Lictor's own packages need this. */
  maybeParseSpiffeId,
  /** @deprecated Only Lictor's own packages need this. */
  sameSpiffeId,
} from './spiffe/spiffe.ts';
export {
  /** @deprecated Renamed to `PeerRefusalCode`. */
  type PeerRefusalCode as Refusal,
  /** @deprecated Only Lictor's own packages need this. */
  REFUSALS,
} from './verify/types.ts';

/**
 * Decodes colon-separated or plain hex; undefined for any other text.
 * @deprecated Use `Buffer.from(text.replaceAll(':', ''), 'hex')`.
 */
export function parseColonHex(text: string): Buffer | undefined {
  const plain = text.replaceAll(':', '');
  if (plain.length % 2 !== 0 || !/^[0-9a-fA-F]*$/.test(plain)) return undefined;
  return Buffer.from(plain, 'hex');
}
