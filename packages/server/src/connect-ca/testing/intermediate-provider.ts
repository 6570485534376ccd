import type { Clock } from '@lictor/base';
import {
  buildLeaf,
  type BuiltinCaDependencies,
  BuiltinCaProvider,
  type CaProviderOptions,
  createCsr,
  generatePrivateKey,
  type LeafSigningRequest,
  parseCertificate,
  parseCommonCaConfig,
  parseCsr,
  PkiError,
  type Signer,
} from '@lictor/pki/internal';

/** What an `IntermediateProvider` keeps outside of the cluster, so that the providers of all leaders find it. */
export class IntermediateStore {
  /** The intermediates by the PEM of their root. */
  readonly signers = new Map<string, Signer & { readonly pem: string }>();
  isDown = false;
  lastSerial = 0;
}

/** Signs leaves with an intermediate that has its own key. Like Vault, it refuses a leaf that would outlive the intermediate. */
export class IntermediateProvider extends BuiltinCaProvider {
  readonly #clock: Clock;
  readonly #store: IntermediateStore;
  #options: CaProviderOptions | undefined;

  constructor(dependencies: BuiltinCaDependencies, store = new IntermediateStore()) {
    super(dependencies);
    this.#clock = dependencies.clock;
    this.#store = store;
  }

  override configure(options: CaProviderOptions): Promise<void> {
    this.#options = options;
    return super.configure(options);
  }

  override async activeLeafSigningCert(): Promise<string> {
    return this.#store.signers.get(await this.#rootPem())?.pem ?? this.renewIntermediate();
  }

  async renewIntermediate(): Promise<string> {
    const rootPem = await this.#rootPem();
    const [uri = ''] = parseCertificate(rootPem).uris;
    const key = await generatePrivateKey();
    const id = { kind: 'signing', trustDomain: uri.slice('spiffe://'.length) } as const;
    const pem = await this.signIntermediate(parseCsr(createCsr({ id, key })));
    this.#store.signers.set(rootPem, { pem, key, certificate: parseCertificate(pem) });
    return pem;
  }

  override async sign({ csr, id }: LeafSigningRequest): Promise<string> {
    const signer = this.#store.signers.get(await this.#rootPem());
    if (signer === undefined) throw new PkiError('not-initialized', 'provider not initialized');
    const notBeforeMs = this.#clock.now();
    const notAfterMs = notBeforeMs + parseCommonCaConfig(this.#options?.config ?? {}).leafCertTtlMs;
    if (notAfterMs > signer.certificate.notAfterMs) throw new PkiError('signer-expired', 'the leaf would outlive the intermediate');
    return buildLeaf({ signer, serial: ++this.#store.lastSerial, id, spki: csr.spki, notBeforeMs, notAfterMs });
  }

  async #rootPem(): Promise<string> {
    if (this.#store.isDown) throw new Error('the external CA is down');
    return super.activeLeafSigningCert();
  }
}
