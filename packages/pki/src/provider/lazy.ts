import type { ParsedCertificate } from '../certificate/index.ts';
import type { CertificateRequest } from '../csr/index.ts';
import { PkiError } from '../errors.ts';
import type { CaProvider, CaProviderFactory, CaProviderOptions, CaProviderState, LeafSigningRequest } from './provider.ts';

/** A provider whose code is not loaded yet. A server reads the first two members without configuring an instance. */
export interface LazyCaProviderOptions extends Pick<CaProvider, 'secretConfigKeys' | 'callTimeoutMs'> {
  /** Loads the code and creates an instance. */
  readonly load: () => Promise<CaProvider>;
}

/** Returns a factory whose instances load their code in `configure`, so that a server does not pay for providers that it never uses. */
export function lazyCaProvider({ load, ...known }: LazyCaProviderOptions): CaProviderFactory {
  return () => Object.assign(new LazyCaProvider(load), known);
}

class LazyCaProvider implements CaProvider {
  readonly #load: () => Promise<CaProvider>;
  #loaded: CaProvider | undefined;

  constructor(load: () => Promise<CaProvider>) {
    this.#load = load;
  }

  get configKeys(): readonly string[] | undefined {
    return this.#loaded?.configKeys;
  }

  async configure(options: CaProviderOptions, signal?: AbortSignal): Promise<void> {
    const loaded = await this.#load();
    // After an abort `stop` may have been called already, and nothing would end the work that `configure` starts.
    signal?.throwIfAborted();
    this.#loaded = loaded;
    await loaded.configure(options, signal);
  }

  state(): CaProviderState | null {
    return this.#must().state();
  }

  generateRoot(signal?: AbortSignal): Promise<string> {
    return this.#must().generateRoot(signal);
  }

  async rootChain(signal?: AbortSignal): Promise<string> {
    return (await this.#must().rootChain?.(signal)) ?? '';
  }

  activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return this.#must().activeLeafSigningCert(signal);
  }

  async renewIntermediate(signal?: AbortSignal): Promise<string | null> {
    return (await this.#must().renewIntermediate?.(signal)) ?? null;
  }

  sign(request: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    return this.#must().sign(request, signal);
  }

  signIntermediate(csr: CertificateRequest): Promise<string> {
    return this.#must().signIntermediate(csr);
  }

  crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string> {
    return this.#must().crossSign(root, signal);
  }

  supportsCrossSigning(): boolean {
    return this.#must().supportsCrossSigning();
  }

  renewalState(): CaProviderState | null {
    return this.#must().renewalState();
  }

  cleanup(signal?: AbortSignal): Promise<void> {
    return this.#must().cleanup(signal);
  }

  stop(): void {
    this.#loaded?.stop();
  }

  #must(): CaProvider {
    if (this.#loaded === undefined) throw new PkiError('not-initialized', 'provider not initialized');
    return this.#loaded;
  }
}
