import type { RawCaConfig } from '@lictor/pki';
import { COMMON_CA_CONFIG_KEYS } from '@lictor/pki/internal';
import { foldKey } from '@lictor/protocol/internal';

/** A provider's `secretConfigKeys`. Undefined means that they are unknown, so that every key but the common ones counts as secret. */
export type SecretKeys = readonly string[] | undefined;

const HIDDEN = '<hidden>';
const PRIVATE_KEY = foldKey('PrivateKey');
const COMMON_KEYS: ReadonlySet<string> = new Set(COMMON_CA_CONFIG_KEYS.map(foldKey));

/** Returns the configuration for API responses, with `<hidden>` in place of each secret (CVE-2020-28053). */
export function hideCaSecrets(config: RawCaConfig, secretKeys: SecretKeys): RawCaConfig {
  return mapValues(config, (key, value) => (value !== '' && isSecret(key, secretKeys) ? HIDDEN : value));
}

/** Puts the stored secrets back into a configuration that was read through the API, changed and written back. */
export function restoreCaSecrets(config: RawCaConfig, stored: RawCaConfig, secretKeys: SecretKeys): RawCaConfig {
  const storedValues = new Map(Object.entries(stored).map(([key, value]) => [foldKey(key), value]));
  const isRestorable = (key: string): boolean => isSecret(key, secretKeys) && storedValues.has(foldKey(key));
  return mapValues(config, (key, value) => (value === HIDDEN && isRestorable(key) ? storedValues.get(foldKey(key)) : value));
}

/**
 * Returns the texts under the secret keys, also in the forms that they have in JSON and in a URL. The longest come first, so that a secret
 * which contains another one is redacted as a whole.
 */
export function secretValuesOf(config: RawCaConfig, secretKeys: SecretKeys): readonly string[] {
  const texts = Object.entries(config).flatMap(([key, value]) => (isSecret(key, secretKeys) ? textsIn(value) : []));
  const forms = texts.flatMap((text) => [text, JSON.stringify(text).slice(1, -1), encodeURIComponent(text.toWellFormed())]);
  return [...new Set(forms)].toSorted((a, b) => b.length - a.length);
}

/** Replaces each of the `secretValuesOf` a configuration in a message. */
export function redactSecrets(message: string, secretValues: readonly string[]): string {
  return secretValues.reduce((text, secret) => text.replaceAll(secret, HIDDEN), message);
}

function isSecret(key: string, secretKeys: SecretKeys): boolean {
  const folded = foldKey(key);
  if (secretKeys === undefined) return !COMMON_KEYS.has(folded);
  // A private key can be left over in the configuration of any provider, when an operator has changed only the provider's name.
  return folded === PRIVATE_KEY || secretKeys.some((secretKey) => foldKey(secretKey) === folded);
}

function textsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

function mapValues(config: RawCaConfig, transform: (key: string, value: unknown) => unknown): RawCaConfig {
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, transform(key, value)]));
}
