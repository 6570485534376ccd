import type { ParsedCertificate } from '../certificate/parse.ts';
import type { CertificateRequest } from '../csr/csr.ts';
import { initialized } from '../errors.ts';
import type { CaProvider, CaProviderFactory, CaProviderOptions, CaProviderState, LeafSigningRequest } from './provider.ts';
import type { VaultProviderOptions } from './system/vault.ts';
import { VAULT_SECRET_KEYS } from './vault/config.ts';

/** A provider whose code is not loaded yet. A server reads the first two members without configuring an instance. */
interface LazyCaProviderOptions extends Pick<CaProvider, 'secretConfigKeys' | 'callTimeoutMs'> {
  /** Loads the code and creates an instance. */
  readonly load: () => Promise<CaProvider>;
}

/** A provider that a server's configuration files name. */
export interface CaPlugin {
  readonly name: string;
  /** The absolute path of a module, or a program with its arguments. */
  readonly code: { readonly module: string } | { readonly args: readonly string[] };
  /** The provider's `callTimeoutMs`. Default: 30 seconds. */
  readonly timeoutMs?: number;
  /** The provider's `secretConfigKeys`. Default: all keys but the common ones. */
  readonly secretKeys?: readonly string[];
}

/** A call is a series of up to a dozen requests, each with a shorter limit of its own. */
const VAULT_CALL_TIMEOUT_MS = 60_000;

export function vaultCaProvider(options: VaultProviderOptions): CaProviderFactory {
  return lazyCaProvider({
    secretConfigKeys: VAULT_SECRET_KEYS,
    callTimeoutMs: VAULT_CALL_TIMEOUT_MS,
    load: async () => (await import('./system/vault.ts')).createVaultProvider(options),
  });
}

export function pluginCaProvider({ code, timeoutMs, secretKeys }: CaPlugin): CaProviderFactory {
  return lazyCaProvider({
    ...(secretKeys !== undefined && { secretConfigKeys: secretKeys }),
    ...(timeoutMs !== undefined && { callTimeoutMs: timeoutMs }),
    load: async () =>
      'module' in code
        ? (await import('./system/module.ts')).createModuleCaProvider(code.module)
        : (await import('./system/command.ts')).createCommandCaProvider(code.args),
  });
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
    return initialized(this.#loaded).state();
  }

  generateRoot(signal?: AbortSignal): Promise<string> {
    return initialized(this.#loaded).generateRoot(signal);
  }

  async rootChain(signal?: AbortSignal): Promise<string> {
    return (await initialized(this.#loaded).rootChain?.(signal)) ?? '';
  }

  activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return initialized(this.#loaded).activeLeafSigningCert(signal);
  }

  async renewIntermediate(signal?: AbortSignal): Promise<string | null> {
    return (await initialized(this.#loaded).renewIntermediate?.(signal)) ?? null;
  }

  sign(request: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    return initialized(this.#loaded).sign(request, signal);
  }

  signIntermediate(csr: CertificateRequest): Promise<string> {
    return initialized(this.#loaded).signIntermediate(csr);
  }

  crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string> {
    return initialized(this.#loaded).crossSign(root, signal);
  }

  supportsCrossSigning(): boolean {
    return initialized(this.#loaded).supportsCrossSigning();
  }

  renewalState(): CaProviderState | null {
    return initialized(this.#loaded).renewalState();
  }

  cleanup(signal?: AbortSignal): Promise<void> {
    return initialized(this.#loaded).cleanup(signal);
  }

  stop(): void {
    this.#loaded?.stop();
  }
}
