import type { ParsedCertificate } from '../certificate/parse.ts';
import type { CertificateRequest } from '../csr/csr.ts';
import { invalidConfig } from '../errors.ts';
import type { SpiffeId } from '../spiffe/spiffe.ts';
import type { RawCaConfig } from './config.ts';

/**
 * Data that a provider stores with its configuration, such as names of objects in an external CA. Operators can read it, so it must not
 * contain secrets. It is replicated and passed to the provider of the next leader.
 */
export type CaProviderState = Readonly<Record<string, string>>;

/** The configuration of one provider instance. */
export interface CaProviderOptions {
  /** The first label of the trust domain; never changes. */
  readonly clusterId: string;
  /** The datacenter of the servers. */
  readonly datacenter: string;
  /** The operator's settings: the provider's own, and those that `parseCommonCaConfig` reads. */
  readonly config: RawCaConfig;
  /** The result of `state` when this configuration was stored; null for a new configuration or after a change of provider. */
  readonly state: CaProviderState | null;
}

/**
 * A request to sign a leaf certificate. The request was verified and its sender authorised. The certificate must contain `id`, not the URI
 * of the request.
 */
export interface LeafSigningRequest {
  readonly csr: CertificateRequest;
  readonly id: SpiffeId;
}

/**
 * The port for certificate authorities, which a built-in CA, Vault or a cloud's private CA implements.
 *
 * 1. One instance serves one configuration. For a new configuration, a new instance is created, configured and asked for its root before
 *    anything is stored. The old instance signs until the new root is active; then its `cleanup` is called.
 * 2. `configure` is called first and once. It must be safe to repeat it on another server with the same options, because leaders change.
 * 3. `generateRoot` returns the same certificate for the same options and state on every server until `cleanup`. A different certificate
 *    causes a rotation of the whole mesh.
 * 4. Certificates do not outlive the signer's certificate, and nothing is signed after it has expired.
 * 5. Rejections are PkiErrors; after `rate-limited` the caller tries again later. Any other error counts as an outage and is retried.
 * 6. Private keys never appear in results, errors or logs.
 * 7. A server passes a signal to every asynchronous method. It aborts when the server loses leadership or stops, and after `callTimeoutMs`.
 *    The server no longer waits for the call from then on, so the provider must end its I/O and must not change anything afterwards.
 * 8. Calls of `sign` run at the same time as each other and as the other methods, `cleanup` included.
 * 9. An intermediate stays the same for the same options and state on every server, until `renewIntermediate` replaces it or it expires.
 *    A server calls `activeLeafSigningCert` whenever it has configured an instance, and adds the result to the chain of the active root.
 * 10. While `renewIntermediate` runs, either intermediate may sign a leaf. Once it has resolved, only the new one signs, even if the server
 *    fails to store it. Leaves of the earlier one stay valid, and the root does not change.
 *
 * `caProviderContract` in `@lictor/pki/testing` tests these rules for every provider.
 */
export interface CaProvider {
  /**
   * The keys of the configuration whose values are secret, in any casing. A key inside another is written `Login.Password`. The API shows
   * their values as `<hidden>`, and servers remove them from the provider's errors. Default: all keys but those that `parseCommonCaConfig`
   * reads.
   */
  readonly secretConfigKeys?: readonly string[];
  /** The keys that the provider reads besides the common ones. The leader warns of any other. Default: unknown, so it warns of none. */
  readonly configKeys?: readonly string[] | undefined;
  /** The time limit of each asynchronous call in ms, or `Infinity` for none. Default: 30 seconds. */
  readonly callTimeoutMs?: number;
  /** Validates the configuration and connects to the external CA, if there is one. @throws PkiError invalid-config */
  configure(options: CaProviderOptions, signal?: AbortSignal): Promise<void>;
  /** Returns the state to store with the configuration. It is called after `configure`. */
  state(): CaProviderState | null;
  /** Returns the root (PEM) and creates it on the first call. */
  generateRoot(signal?: AbortSignal): Promise<string>;
  /**
   * Returns the certificate (PEM) whose key signs leaf certificates: the root, or an intermediate, which must then be part of every leaf's
   * chain.
   */
  activeLeafSigningCert(signal?: AbortSignal): Promise<string>;
  /**
   * Returns the certificates (PEM) above a root that an outside CA has signed: its issuer first, and a self-signed certificate last. The
   * text is empty for a self-signed root. It is called after `generateRoot`. As in Consul, the mesh trusts these certificates together with
   * the root. Default: none.
   */
  rootChain?(signal?: AbortSignal): Promise<string>;
  /**
   * Replaces the intermediate that signs leaves by one with a new key, which the same root signs for `IntermediateCertTTL` or for the rest of
   * its own lifetime. Returns the new certificate (PEM), or null when this configuration has no intermediate that the provider can replace.
   * `state` does not change. Default: null.
   */
  renewIntermediate?(signal?: AbortSignal): Promise<string | null>;
  /** Returns the leaf certificate (PEM) without its chain. @throws PkiError not-initialized, signer-expired, rate-limited */
  sign(request: LeafSigningRequest, signal?: AbortSignal): Promise<string>;
  /**
   * Signs a CA certificate (PEM) with path length 0 for a request of the same trust domain.
   * @throws PkiError invalid-csr
   * @deprecated Servers never call this, because every datacenter has its own root. A new provider may reject every call.
   */
  signIntermediate(csr: CertificateRequest): Promise<string>;
  /**
   * Signs another CA's root (PEM) with this one, so that peers which know only this root accept certificates of the new one during a
   * rotation.
   */
  crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string>;
  /** Whether `crossSign` is supported. It is called after `configure`. */
  supportsCrossSigning(): boolean;
  /**
   * Returns the state with which the same configuration gives a new root, to renew the root before it expires. Null when this provider
   * cannot renew the root.
   */
  renewalState(): CaProviderState | null;
  /** Removes everything that was created for this configuration, after it was replaced or did not become active. */
  cleanup(signal?: AbortSignal): Promise<void>;
  /** Stops background work, such as token renewal. It is also called when `configure` has failed. The instance is not used afterwards. */
  stop(): void;
}

/**
 * Creates a provider instance for one configuration. It must not do I/O or start timers, which belong in `configure`: every server also
 * creates an instance only to read `secretConfigKeys`, and does not stop that one.
 */
export type CaProviderFactory = () => CaProvider;

/** Consul's other providers, for a specific error message. */
const OTHER_PROVIDERS: ReadonlySet<string> = new Set(['vault', 'aws-pca']);

/** @throws PkiError invalid-config with Consul's message for a name without a factory */
export function createCaProvider(factories: ReadonlyMap<string, CaProviderFactory>, name: string): CaProvider {
  const factory = factories.get(name);
  if (factory !== undefined) return factory();
  if (OTHER_PROVIDERS.has(name)) throw invalidConfig(`CA provider ${JSON.stringify(name)} is not available in this version`);
  throw invalidConfig(`unknown CA provider ${JSON.stringify(name)}`);
}
