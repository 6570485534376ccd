import { BUILTIN_PROVIDER, parseBuiltinCaConfig, parseVaultCaConfig, PkiError, VAULT_PROVIDER } from '@lictor/pki/internal';
import { caConfigurationRequest, caLifetimes, decode, DecodeError, InputError } from '@lictor/protocol/internal';
import type { BuiltConfig, ServerSettings } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';

const KEY = 'connect.ca_config';
/** The providers that come with Lictor. */
export const PROVIDERS = ['', BUILTIN_PROVIDER, VAULT_PROVIDER, 'aws-pca'];

/** Checks the settings with which the leader would configure the mesh's certificate authority. @throws InputError @returns the warnings */
export function validateConnectCa({ connect, server }: RuntimeConfig, passedProviders: readonly string[]): readonly string[] {
  const { caProvider, caConfig, caPlugins = [] } = connect;
  // A plug-in, or a provider that the program passes, checks its own settings when the leader configures it.
  if (passedProviders.includes(caProvider) || caPlugins.some(({ name }) => name === caProvider)) return [];
  if (!PROVIDERS.includes(caProvider)) throw new InputError(`${caProvider} is not a valid CA provider`, { key: 'connect.ca_provider' });
  if (caProvider === 'aws-pca') return [];
  if (caProvider === VAULT_PROVIDER) return server ? warnOfVaultConfig(caConfig) : [];
  if (!server) return [];
  try {
    decode(caLifetimes, caConfig, { source: { literalOf: () => undefined } });
    parseBuiltinCaConfig(caConfig);
    return [];
  } catch (error) {
    if (error instanceof DecodeError) throw new InputError(error.message, { key: [KEY, ...error.steps].join('.') }, { cause: error });
    if (error instanceof PkiError) throw new InputError(error.message, { key: KEY }, { cause: error });
    throw error;
  }
}

/** A mistake does not stop the server, because a cluster that has a CA never reads these settings. */
function warnOfVaultConfig(caConfig: BuiltConfig['connect']['caConfig']): readonly string[] {
  try {
    parseVaultCaConfig(caConfig, {});
    return [];
  } catch (error) {
    if (error instanceof PkiError) return [`${KEY}: ${error.message}: a new cluster will have no certificates`];
    throw error;
  }
}

/** Builds the first CA configuration of a new cluster. Returns null when the built-in CA is to use its defaults. */
export function buildCaConfig({ caProvider, caConfig }: BuiltConfig['connect']): ServerSettings['caConfig'] {
  if (caProvider === 'consul' && Object.keys(caConfig).length === 0) return null;
  const Config = Object.fromEntries(Object.entries(caConfig).map(([key, value]) => [toApiKey(key), value]));
  return decode(caConfigurationRequest, { Provider: caProvider, Config });
}

const UPPER_WORDS: ReadonlySet<string> = new Set(['ttl', 'csr', 'ca', 'pki', 'tls', 'id', 'arn']);

/** Turns a name of configuration files into that of the API: `leaf_cert_ttl` is `LeafCertTTL` there. */
function toApiKey(key: string): string {
  if (!key.includes('_') && /^[A-Z]/.test(key)) return key;
  return key
    .split('_')
    .map((word) => (UPPER_WORDS.has(word) ? word.toUpperCase() : word.charAt(0).toUpperCase() + word.slice(1)))
    .join('');
}
