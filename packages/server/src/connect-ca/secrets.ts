import { isObject } from '@lictor/base';
import { COMMON_CA_CONFIG_KEYS, type RawCaConfig } from '@lictor/pki/internal';
import { foldKey } from '@lictor/protocol/internal';

/** A provider's `secretConfigKeys`. Undefined means that they are unknown, so that every key but the common ones counts as secret. */
export type SecretKeys = readonly string[] | undefined;

const HIDDEN = '<hidden>';
const PRIVATE_KEY = foldKey('PrivateKey');
/** A public setting such as `RootCert` may have been read from a file that also contains the key. */
const PEM_KEY = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/;
const COMMON_KEYS: ReadonlySet<string> = new Set(COMMON_CA_CONFIG_KEYS.map(foldKey));

/** Returns the configuration for API responses, with `<hidden>` in place of each secret (CVE-2020-28053). */
export function hideCaSecrets(config: RawCaConfig, secretKeys: SecretKeys): RawCaConfig {
  return mapSecrets(config, secretKeys, (_path, value) => (value === '' ? value : HIDDEN));
}

/** Puts the stored secrets back into a configuration that was read through the API, changed and written back. */
export function restoreCaSecrets(config: RawCaConfig, stored: RawCaConfig, secretKeys: SecretKeys): RawCaConfig {
  const storedSecrets = new Map(secretsOf(stored, secretKeys));
  return mapSecrets(config, secretKeys, (path, value) => (value === HIDDEN && storedSecrets.has(path) ? storedSecrets.get(path) : value));
}

/** Returns the texts under the secret keys, also in the forms that they have in JSON and in a URL. */
export function secretValuesOf(config: RawCaConfig, secretKeys: SecretKeys): readonly string[] {
  const texts = secretsOf(config, secretKeys).flatMap(([, value]) => textsIn(value));
  const forms = texts.flatMap((text) => [text, JSON.stringify(text).slice(1, -1), encodeURIComponent(text.toWellFormed())]);
  return [...new Set(forms)];
}

function secretsOf(config: RawCaConfig, secretKeys: SecretKeys): readonly (readonly [path: string, value: unknown])[] {
  const found: [string, unknown][] = [];
  mapSecrets(config, secretKeys, (path, value) => found.push([path, value]));
  return found;
}

/** Replaces each secret, and each placeholder for one. `replace` gets its key's folded path, such as `login.password`. */
function mapSecrets(config: RawCaConfig, secretKeys: SecretKeys, replace: (path: string, value: unknown) => unknown): RawCaConfig {
  // A private key can be left over in the configuration of any provider, when an operator has changed only the provider's name.
  const paths = secretKeys && [PRIVATE_KEY, ...secretKeys.map(foldKey)];
  const visit = (path: string, value: unknown): unknown => {
    if (paths === undefined ? !COMMON_KEYS.has(path) : paths.includes(path)) return replace(path, value);
    if (typeof value === 'string' && (value === HIDDEN || PEM_KEY.test(value))) return replace(path, value);
    if (paths?.some((secret) => secret.startsWith(`${path}.`)) !== true) return value;
    // HCL writes a block as a list with one object.
    if (Array.isArray(value)) return value.map((item: unknown) => visit(path, item));
    return isObject(value) ? mapValues(value, (key, member) => visit(`${path}.${foldKey(key)}`, member)) : value;
  };
  return mapValues(config, (key, value) => visit(foldKey(key), value));
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function mapValues(config: RawCaConfig, transform: (key: string, value: unknown) => unknown): RawCaConfig {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, transform(key, value)]));
}
