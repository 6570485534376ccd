import type { RuntimeConfig } from '@lictor/config/internal';
import { type CaProviderFactory, pluginCaProvider, VAULT_PROVIDER, vaultCaProvider } from '@lictor/pki/internal';
import { awsPcaProvider } from './aws-pca.ts';
import type { RoleDeps } from './role.ts';

export type CaProviderSettings = Pick<RuntimeConfig['connect'], 'caConfig' | 'caPlugins' | 'caCredentialDirs'>;
export type CaProviderDeps = Pick<RoleDeps, 'clock' | 'random' | 'logger' | 'caProviders'>;

/**
 * The CA providers that a server offers besides the built-in one, by the name that a CA configuration selects. A provider that the embedding
 * program passes replaces one of the same name.
 */
export function createCaProviders(settings: CaProviderSettings, deps: CaProviderDeps): ReadonlyMap<string, CaProviderFactory> {
  const pluggedIn = (settings.caPlugins ?? []).map((plugin) => [plugin.name, pluginCaProvider(plugin)] as const);
  return new Map([...bundledProviders(settings, deps), ...pluggedIn, ...(deps.caProviders ?? [])]);
}

/** The providers that come with Lictor. Each is a `lazyCaProvider`, whose code is loaded when a leader first configures it. */
function bundledProviders(settings: CaProviderSettings, deps: CaProviderDeps): ReadonlyMap<string, CaProviderFactory> {
  const { clock, random, logger } = deps;
  const vault = vaultCaProvider({
    clock,
    random,
    logger: logger.named('connect.ca.vault'),
    environment: process.env,
    credentialFiles: { caConfig: settings.caConfig, folders: settings.caCredentialDirs },
    signStsRequest: async (params, headers) => (await import('./vault-aws-login.ts')).signStsRequest(params, headers),
  });
  return new Map([
    [VAULT_PROVIDER, vault],
    ['aws-pca', awsPcaProvider(deps)],
  ]);
}
