export {
  buildCrossSigned,
  buildIntermediate,
  buildLeaf,
  buildRoot,
  type CrossSignedOptions,
  type ExtKeyUsage,
  type IntermediateOptions,
  type KeyUsage,
  type LeafOptions,
  parseCertificate,
  type ParsedCertificate,
  type RootOptions,
  type Signer,
  type SubjectAltNames,
} from './certificate/index.ts';
export { type CertificateRequest, createCsr, type CsrAllowance, type CsrOptions, parseCsr, verifyCsr } from './csr/index.ts';
export { PkiError, type PkiErrorCode, SpiffeIdError } from './errors.ts';
export { generatePrivateKey, type KeyInfo, type KeyType, parsePrivateKey, type PrivateKey } from './keys/index.ts';
export { encodePem, splitPemBundle } from './pem/index.ts';
export {
  type BuiltinCaDependencies,
  BuiltinCaProvider,
  type BuiltinCaRecord,
  type BuiltinCaStore,
  type CaProvider,
  type CaProviderFactory,
  type CaProviderOptions,
  type CaProviderState,
  type CommonCaConfig,
  createCaProvider,
  type LeafSigningRequest,
  parseCommonCaConfig,
  type RawCaConfig,
} from './provider/index.ts';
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
} from './spiffe/index.ts';
export {
  type PeerRefusalCode,
  type PeerVerification,
  type RefusedPeer,
  TrustBundle,
  type TrustDomainRoots,
  type VerifiedPeer,
  verifyPeer,
  type VerifyPeerOptions,
} from './verify/index.ts';
export * from './deprecated.ts';
