// The other packages of Lictor import these. They are not a public API and may change in any release.
export {
  buildAgentCa,
  buildHostCertificate,
  certificateFingerprint,
  type ExtKeyUsage,
  formatSerial,
  permitsDnsName,
  permittedDomainsOf,
} from './certificate/index.ts';
export { formatIp, parseIp } from './certificate/ip.ts';
export { caCommonName } from './certificate/names.ts';
export { createSerial } from './certificate/random-serial.ts';
export { verifyCsr } from './csr/index.ts';
export { hasSubject } from './csr/parse.ts';
export { colonHex } from './hex.ts';
export { keyIdOfSpki, keyInfo, publicKeyOf } from './keys/index.ts';
export { type JwtKey, readKeySet } from './keys/key-set.ts';
export { decodePem, encodePem, splitPemBundle } from './pem/index.ts';
export { BUILTIN_PROVIDER, builtinRecordIdOf, COMMON_CA_CONFIG_KEYS, parseBuiltinCaConfig } from './provider/index.ts';
export { decodeCaConfig } from './provider/config.ts';
export { type CaPlugin, pluginCaProvider, vaultCaProvider } from './provider/factories.ts';
export { lazyCaProvider } from './provider/lazy.ts';
export { SECRET_LOGIN_PARAMS } from './provider/vault/auth-method.ts';
export { parseVaultCaConfig, VAULT_PROVIDER } from './provider/vault/config.ts';
export type { SignedStsRequest } from './provider/vault/ports.ts';
export { DEFAULT_PARTITION, maybeParseSpiffeId, sameSpiffeId, trustDomainOf } from './spiffe/index.ts';
export { MACHINE_TRUST, machineCas, type OutgoingTlsOptions, tlsOptionsForUrl, Trust } from './tls/trust.ts';
