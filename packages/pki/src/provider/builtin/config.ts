import { isObject } from '@lictor/base';
import { schema, Secret } from '@lictor/protocol/internal';
import { parseCertificate } from '../../certificate/parse.ts';
import { invalidConfig, PkiError } from '../../errors.ts';
import { parsePrivateKey, publicKeyOf, spkiDer } from '../../keys/keys.ts';
import { type CommonCaConfig, decodeCaConfig, parseCommonCaConfig, type RawCaConfig } from '../config.ts';

/** The built-in provider's configuration. */
export interface BuiltinCaConfig extends CommonCaConfig {
  /** Empty when the provider should generate a key. */
  readonly privateKey: Secret;
  /** The root certificate (PEM) for `privateKey`; empty when the provider should create one. */
  readonly rootCert: string;
  readonly disableCrossSigning: boolean;
  /** An undocumented setting of Consul that its API tests use: the value is returned as the provider's state. */
  readonly testState: Readonly<Record<string, string>> | undefined;
}

const builtinFields = schema.object({
  PrivateKey: schema.string(),
  RootCert: schema.string(),
  DisableCrossSigning: schema.boolean(),
});

export const BUILTIN_CONFIG_KEYS: readonly string[] = [...Object.keys(builtinFields.fields), 'test_state'];

/** @throws PkiError invalid-config, also for an unusable key or root */
export function parseBuiltinCaConfig(raw: RawCaConfig): BuiltinCaConfig {
  const fields = decodeCaConfig(builtinFields, raw);
  if (fields.PrivateKey === '' && fields.RootCert !== '') {
    throw invalidConfig('must provide a private key when providing a root cert');
  }
  const config: BuiltinCaConfig = {
    ...parseCommonCaConfig(raw),
    privateKey: new Secret(fields.PrivateKey),
    rootCert: fields.RootCert,
    disableCrossSigning: fields.DisableCrossSigning,
    testState: parseTestState(raw['test_state']),
  };
  checkMaterial(config);
  return config;
}

/** Ignores values that are not text, as Consul does: this setting must never prevent the CA from starting. */
function parseTestState(raw: unknown): Readonly<Record<string, string>> | undefined {
  if (!isObject(raw)) return undefined;
  return Object.fromEntries(Object.entries(raw).filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

/** Checks the key and root before they are stored. With a root for another key, all leaf certificates would be invalid. */
function checkMaterial({ privateKey, rootCert }: BuiltinCaConfig): void {
  if (privateKey.isEmpty) return;
  try {
    const key = parsePrivateKey(privateKey);
    if (rootCert === '') return;
    const root = parseCertificate(rootCert);
    if (!root.isCa) throw invalidConfig('root cert is not a CA certificate');
    if (!root.spki.equals(spkiDer(publicKeyOf(key)))) throw invalidConfig('root cert is for a different private key');
  } catch (error) {
    if (error instanceof PkiError) throw new PkiError('invalid-config', error.message, { cause: error });
    throw error;
  }
}
