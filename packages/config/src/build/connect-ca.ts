import { isAbsolute } from 'node:path';
import { BUILTIN_PROVIDER, type CaPlugin, parseBuiltinCaConfig, parseVaultCaConfig, PkiError, VAULT_PROVIDER } from '@lictor/pki/internal';
import { caConfigurationRequest, caLifetimes, decode, DecodeError, InputError, type InputPlace, schema } from '@lictor/protocol/internal';
import type { BuiltConfig, ServerSettings } from '../built-config.ts';
import type { RuntimeConfig } from '../runtime-config.ts';
import { hasPlaceholder } from '../source/references.ts';
import type { Origins } from '../source/origins.ts';
import type { RawReader } from '../source/raw.ts';

const PLUGINS_KEY = 'connect.ca_plugins';

const pluginFields = schema.object({
  name: schema.string(),
  module: schema.string(),
  args: schema.list(schema.string()),
  timeout: schema.optional(schema.duration()),
  secret_keys: schema.optional(schema.list(schema.string())),
  resolve_secrets: schema.boolean(),
});

type PlaceOf = (steps: readonly string[]) => InputPlace;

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
    if (!hasPlaceholder(caConfig)) parseBuiltinCaConfig(caConfig);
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

/** Reads the modules and commands that a CA configuration may select. Only files name them, so that the API cannot run code. @throws InputError */
export function buildCaPlugins(raw: RawReader, origins: Origins): Pick<RuntimeConfig['connect'], 'caPlugins'> {
  const caPlugins: CaPlugin[] = [];
  for (const block of raw.maps(PLUGINS_KEY)) {
    const placeOf = placesOf(block, origins);
    const plugin = readPlugin(block, placeOf);
    if (PROVIDERS.includes(plugin.name) || caPlugins.some(({ name }) => name === plugin.name)) {
      throw new InputError(`there is already a CA provider named ${JSON.stringify(plugin.name)}`, placeOf(['name']));
    }
    caPlugins.push(plugin);
  }
  return caPlugins.length === 0 ? {} : { caPlugins };
}

/**
 * The keys of a plug-in's configuration at which references are resolved. It has to ask for this, because a plug-in may have its own meaning
 * for an object with the key `file`.
 * @throws InputError
 */
export function findPluginSecretKeys(provider: string, raw: RawReader, origins: Origins): readonly string[] {
  const plugins = raw.maps(PLUGINS_KEY).map((block) => decodePlugin(block, placesOf(block, origins)));
  return plugins.find(({ name, resolve_secrets }) => name === provider && resolve_secrets)?.secret_keys ?? [];
}

function placesOf(block: object, origins: Origins): PlaceOf {
  return (steps) => origins.ofBlock(block)?.placeOf(steps) ?? { key: [PLUGINS_KEY, ...steps].join('.') };
}

function readPlugin(block: object, placeOf: PlaceOf): CaPlugin {
  const { name, module, args, timeout, secret_keys, resolve_secrets } = decodePlugin(block, placeOf);
  if (name === '') throw new InputError('a plug-in needs a name', placeOf([]));
  if ((module === '') === (args.length === 0)) throw new InputError('a plug-in needs either module or args', placeOf([]));
  if (module !== '' && !isAbsolute(module)) throw new InputError('must be an absolute path', placeOf(['module']));
  if (timeout !== undefined && timeout <= 0) throw new InputError('must be longer than 0s', placeOf(['timeout']));
  if (resolve_secrets && secret_keys === undefined) throw new InputError('needs secret_keys', placeOf(['resolve_secrets']));
  return {
    name,
    code: module === '' ? { args } : { module },
    ...(timeout !== undefined && { timeoutMs: timeout }),
    ...(secret_keys !== undefined && { secretKeys: secret_keys }),
  };
}

function decodePlugin(block: object, placeOf: PlaceOf): schema.Infer<typeof pluginFields> {
  try {
    return decode(pluginFields, block, { unknownKeys: 'error', source: { literalOf: () => undefined } });
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new InputError(error.unknownKeys.length > 0 ? 'invalid config key' : error.message, placeOf(error.steps), { cause: error });
  }
}
