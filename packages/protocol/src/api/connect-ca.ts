import {
  boolean,
  completeObject,
  duration,
  type Immutable,
  type Infer,
  integer,
  list,
  nullable,
  nullWhenEmpty,
  object,
  optional,
  record,
  string,
  tag,
  unknown,
} from '../schema/index.ts';
import { raftIndex } from './common.ts';

/** A root certificate as the API returns it, without its key. */
export const caRoot = completeObject({
  /** SHA-1 fingerprint, colon-hex. */
  ID: string(),
  Name: string(),
  SerialNumber: integer(),
  /** Colon-hex subject key id of the key that signs leaves. */
  SigningKeyID: string(),
  /** The trust domain without `.consul`. */
  ExternalTrustDomain: string(),
  /** RFC 3339. */
  NotBefore: string(),
  NotAfter: string(),
  RootCert: string(),
  /** Intermediate certificates (PEM) that leaf certificates need, cross-signed ones included. */
  IntermediateCerts: nullable(nullWhenEmpty(list(string()))),
  Active: boolean(),
  /** When the root was replaced as the active one (RFC 3339); absent while it is active. */
  RotatedOutAt: optional(string()),
  PrivateKeyType: string(),
  PrivateKeyBits: integer(),
  ...raftIndex,
});
export type CaRoot = Immutable<Infer<typeof caRoot>>;

export const caRoots = completeObject({ ActiveRootID: string(), TrustDomain: string(), Roots: list(caRoot) });
export type CaRoots = Immutable<Infer<typeof caRoots>>;

/** A leaf certificate as GET /v1/agent/connect/ca/leaf/:service returns it. */
export const issuedCert = completeObject({
  /** Hex, colon-separated from the second byte on. */
  SerialNumber: string(),
  /** The leaf, then the intermediates that a verifier needs. */
  CertPEM: string(),
  /** The private key (SEC 1). The agent generates it and never sends it, so it is absent in a server's reply. */
  PrivateKeyPEM: optional(string()),
  Service: optional(string()),
  ServiceURI: optional(string()),
  Agent: optional(string()),
  AgentURI: optional(string()),
  /** RFC 3339. */
  ValidAfter: string(),
  ValidBefore: string(),
  ...raftIndex,
});
export type IssuedCert = Immutable<Infer<typeof issuedCert>>;

/** The reply to a client agent that requests its certificate (`auto_encrypt`). */
export const signedAgentCert = object({
  /** The certificate, without its key, which never left the agent. */
  IssuedCert: issuedCert,
  ConnectCARoots: caRoots,
  /** The CA certificates (PEM) that issued the servers' certificates. */
  ManualCARoots: list(string()),
  /** Whether the client must verify the names in servers' certificates. */
  VerifyServerHostname: boolean(),
});
export type SignedAgentCert = Immutable<Infer<typeof signedAgentCert>>;

/** Body of PUT /v1/connect/ca/configuration. */
export const caConfigurationRequest = object({
  Provider: string(),
  Config: record(unknown()),
  State: record(string()),
  ForceWithoutCrossSigning: boolean(),
});
export type CaConfigurationRequest = Infer<typeof caConfigurationRequest>;

/** The durations in a CA provider's configuration. It is used to check configuration files, whose other provider fields are free-form. */
export const caLifetimes = object({
  LeafCertTTL: optional(duration()),
  IntermediateCertTTL: optional(duration()),
  RootCertTTL: optional(duration()),
});

export const caConfiguration = completeObject({
  Provider: string(),
  Config: record(unknown()),
  State: nullable(record(string())),
  ForceWithoutCrossSigning: boolean(),
  /** The first part of the trust domain. The API does not show it here. */
  ClusterID: tag({ json: 'never' }, string()),
  ...raftIndex,
});
export type CaConfiguration = Immutable<Infer<typeof caConfiguration>>;

/** Body of POST /v1/agent/connect/authorize. */
export const connectAuthorizeRequest = object({
  Target: string(),
  ClientCertURI: string(),
  ClientCertSerial: string(),
});
export type ConnectAuthorizeRequest = Infer<typeof connectAuthorizeRequest>;
