import type { RuntimeConfig } from '@lictor/config/internal';
import { type CaProviderFactory, lazyCaProvider, pluginCaProvider, VAULT_PROVIDER, vaultCaProvider } from '@lictor/pki/internal';
import type { CommonDeps } from '../deps.ts';
import type { RoleDeps } from './role.ts';

/** A call may wait two minutes for a new CA, and then 45 seconds for its certificate. */
const AWS_PCA_CALL_TIMEOUT_MS = 180_000;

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

/** The provider for AWS Private CA. Its configuration has no secrets, because credentials come from the environment. */
function awsPcaProvider({ clock, random, logger }: CommonDeps): CaProviderFactory {
  return lazyCaProvider({
    secretConfigKeys: [],
    callTimeoutMs: AWS_PCA_CALL_TIMEOUT_MS,
    load: async () => (await import('@lictor/cloud')).createAwsPcaProvider({ clock, random, logger: logger.named('connect.ca.aws') }),
  });
}
