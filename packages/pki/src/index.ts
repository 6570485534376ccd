export {
  buildIntermediate,
  buildLeaf,
  buildRoot,
  type IntermediateOptions,
  type LeafOptions,
  parseCertificate,
  type ParsedCertificate,
  type RootOptions,
  type Signer,
} from './certificate/index.ts';
export { type CertificateRequest, createCsr, type CsrOptions, parseCsr } from './csr/index.ts';
export { PkiError, type PkiErrorCode, SpiffeIdError } from './errors.ts';
export { generatePrivateKey, type KeyType, parsePrivateKey, type PrivateKey } from './keys/index.ts';
export {
  type BuiltinCaDependencies,
  BuiltinCaProvider,
  type BuiltinCaRecord,
  type BuiltinCaStore,
  type CaProvider,
  type CaProviderFactory,
  type CaProviderOptions,
  type CaProviderState,
  createCaProvider,
  type LeafSigningRequest,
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
} from './spiffe/index.ts';
export {
  type PeerVerification,
  type RefusedPeer,
  TrustBundle,
  type TrustDomainRoots,
  type VerifiedPeer,
  verifyPeer,
  type VerifyPeerOptions,
} from './verify/index.ts';
export * from './deprecated.ts';
