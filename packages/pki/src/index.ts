export {
  buildCrossSigned,
  buildIntermediate,
  buildLeaf,
  buildRoot,
  type CrossSignedOptions,
  type ExtKeyUsage,
  type IntermediateOptions,
  type LeafOptions,
  type RootOptions,
  type Signer,
} from './certificate/build.ts';
export type { KeyUsage } from './certificate/extensions.ts';
export { parseCertificate, type ParsedCertificate } from './certificate/parse.ts';
export type { SubjectAltNames } from './certificate/san.ts';
export { type CertificateRequest, createCsr, type CsrAllowance, type CsrOptions, parseCsr, verifyCsr } from './csr/csr.ts';
export { PkiError, type PkiErrorCode, SpiffeIdError } from './errors.ts';
export { generatePrivateKey, type KeyInfo, type KeyType, parsePrivateKey, type PrivateKey } from './keys/keys.ts';
export { encodePem, splitPemBundle } from './pem/pem.ts';
export { type BuiltinCaDependencies, BuiltinCaProvider, type BuiltinCaRecord, type BuiltinCaStore } from './provider/builtin/provider.ts';
export {
  type CaProvider,
  type CaProviderFactory,
  type CaProviderOptions,
  type CaProviderState,
  createCaProvider,
  type LeafSigningRequest,
} from './provider/provider.ts';
export { type CommonCaConfig, parseCommonCaConfig, type RawCaConfig } from './provider/config.ts';
export {
  type AgentSpiffeId,
  formatSpiffeId,
  type MeshGatewaySpiffeId,
  parseSpiffeId,
  type ServerSpiffeId,
  type ServiceSpiffeId,
  type SigningSpiffeId,
  type SpiffeId,
  trustDomainOf,
} from './spiffe/spiffe.ts';
export type { PeerRefusalCode, PeerVerification, RefusedPeer, VerifiedPeer, VerifyPeerOptions } from './verify/types.ts';
export { TrustBundle, type TrustDomainRoots } from './verify/trust-bundle.ts';
export { verifyPeer } from './verify/verify-peer.ts';
export * from './deprecated.ts';
