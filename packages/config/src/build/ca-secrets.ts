import { BUILTIN_PROVIDER, VAULT_PROVIDER } from '@lictor/pki/internal';
import { findPluginSecretKeys } from './connect-ca.ts';
import { CA_CONFIG } from '../options/services.ts';
import { type Origins, type RawConfig, RawReader } from '../source/index.ts';
import { type ResolveContext, resolveReferences } from '../source/references.ts';

/**
 * Resolves the references in `connect.ca_config`. This follows the merging of all sources, because the provider decides which keys are
 * secrets, and another file may select it.
 * @throws InputError for an invalid plug-in
 */
export function resolveCaConfig(values: RawConfig, origins: Origins, context: Pick<ResolveContext, 'reader' | 'problems'>): RawConfig {
  if (!values.has(CA_CONFIG.key)) return values;
  const raw = new RawReader(values);
  const provider = raw.string('connect.ca_provider');
  const hasKnownSecrets = ['', BUILTIN_PROVIDER, VAULT_PROVIDER].includes(provider);
  const option = hasKnownSecrets ? CA_CONFIG : { ...CA_CONFIG, secretFields: findPluginSecretKeys(provider, raw, origins) };
  const written = raw.map(CA_CONFIG.key);
  // Each member may come from another file.
  const placeOf = ([name = '', ...steps]: readonly string[]) => origins.ofBlock(Object(written[name]) as object)?.placeOf(steps) ?? {};
  const resolved = resolveReferences(written, { ...context, option, origin: { placeOf } });
  return new Map([...values, [CA_CONFIG.key, Object.assign(Object.create(null) as object, resolved)]]);
}
