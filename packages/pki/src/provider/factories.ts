import { lazyCaProvider } from './lazy.ts';
import type { CaProviderFactory } from './provider.ts';
import type { VaultProviderOptions } from './system/vault.ts';
import { VAULT_SECRET_KEYS } from './vault/config.ts';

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
