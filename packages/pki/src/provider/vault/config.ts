import { schema, Secret } from '@lictor/protocol/internal';
import { invalidConfig } from '../../errors.ts';
import type { TlsFiles } from '../../tls/types.ts';
import { type CommonCaConfig, decodeCaConfig, parseCommonCaConfig, type RawCaConfig } from '../config.ts';
import { type AuthMethod, cleanPath, parseAuthMethod, SECRET_LOGIN_PARAMS } from './auth-method.ts';

export const VAULT_PROVIDER = 'vault';

/** The `secretConfigKeys` of the provider. */
export const VAULT_SECRET_KEYS: readonly string[] = ['Token', ...SECRET_LOGIN_PARAMS.map((name) => `AuthMethod.Params.${name}`)];

/** The place of a PKI secrets engine. */
export interface Mount {
  /** The path has no slash at either end. */
  readonly path: string;
  /** Empty for the root namespace. */
  readonly namespace: string;
}

export interface VaultTls extends TlsFiles {
  /** The name that Vault's certificate must have; empty for the host of the address. */
  readonly serverName: string;
  readonly isVerified: boolean;
}

export interface VaultCaConfig extends CommonCaConfig {
  /** An `http:`, `https:` or `unix:` URL. */
  readonly address: URL;
  readonly tls: VaultTls;
  /** The namespace of the token and of the auth method. */
  readonly namespace: string;
  readonly credentials: Secret | AuthMethod;
  readonly root: Mount;
  readonly intermediate: Mount;
}

export type Environment = Readonly<Record<string, string | undefined>>;

const DEFAULT_ADDRESS = 'https://127.0.0.1:8200';

const vaultFields = schema.object({
  Address: schema.string(),
  Token: schema.string(),
  Namespace: schema.string(),
  RootPKIPath: schema.string(),
  RootPKINamespace: schema.string(),
  IntermediatePKIPath: schema.string(),
  IntermediatePKINamespace: schema.string(),
  CAFile: schema.string(),
  CAPath: schema.string(),
  CertFile: schema.string(),
  KeyFile: schema.string(),
  TLSServerName: schema.string(),
  TLSSkipVerify: schema.boolean(),
  AuthMethod: schema.optional(
    schema.object({ Type: schema.string(), MountPath: schema.string(), Params: schema.record(schema.unknown()) }),
  ),
});
type VaultFields = schema.Infer<typeof vaultFields>;

export const VAULT_CONFIG_KEYS: readonly string[] = Object.keys(vaultFields.fields);

/**
 * Parses Consul's settings for Vault, in the spelling of the API or of configuration files.
 * @param environment supplies `VAULT_ADDR` and the other variables of Vault's own client for settings that are absent
 * @throws PkiError invalid-config
 */
export function parseVaultCaConfig(raw: RawCaConfig, environment: Environment): VaultCaConfig {
  const fields = decodeCaConfig(vaultFields, raw);
  const credentials = parseCredentials(fields);
  const namespace = fields.Namespace || (environment['VAULT_NAMESPACE'] ?? '');
  const root = { path: cleanPath(fields.RootPKIPath, 'RootPKIPath'), namespace: fields.RootPKINamespace || namespace };
  const intermediate = {
    path: cleanPath(fields.IntermediatePKIPath, 'IntermediatePKIPath'),
    namespace: fields.IntermediatePKINamespace || namespace,
  };
  if (root.path === '') throw invalidConfig('must provide a valid path to a root PKI backend');
  if (intermediate.path === '') throw invalidConfig('must provide a valid path for the intermediate PKI backend');
  if (root.path === intermediate.path && root.namespace === intermediate.namespace) {
    throw invalidConfig('RootPKIPath and IntermediatePKIPath must be different mounts');
  }
  const address = parseAddress(fields.Address || environment['VAULT_ADDR'] || DEFAULT_ADDRESS);
  return { ...parseCommonCaConfig(raw), address, tls: parseTls(fields, environment), namespace, credentials, root, intermediate };
}

function parseCredentials({ Token, AuthMethod }: VaultFields): Secret | AuthMethod {
  if (AuthMethod === undefined) {
    if (Token === '') throw invalidConfig('must provide a Vault token or configure a Vault auth method');
    return new Secret(Token);
  }
  if (Token !== '') throw invalidConfig('only one of Vault token or Vault auth method can be provided, but not both');
  return parseAuthMethod(AuthMethod.Type, AuthMethod.MountPath, AuthMethod.Params);
}

function parseAddress(text: string): URL {
  const url = URL.parse(text);
  if (url !== null && ['http:', 'https:', 'unix:'].includes(url.protocol)) return url;
  throw invalidConfig('Address must begin with https://, http:// or unix://');
}

function parseTls(fields: VaultFields, environment: Environment): VaultTls {
  const variable = (name: string): string => environment[name] ?? '';
  const hasOwnCa = fields.CAFile !== '' || fields.CAPath !== '';
  const certFile = fields.CertFile || variable('VAULT_CLIENT_CERT');
  const keyFile = fields.KeyFile || variable('VAULT_CLIENT_KEY');
  if ((certFile === '') !== (keyFile === '')) throw invalidConfig('CertFile and KeyFile must be set together');
  return {
    caFile: hasOwnCa ? fields.CAFile : variable('VAULT_CACERT'),
    caPath: hasOwnCa ? fields.CAPath : variable('VAULT_CAPATH'),
    certFile,
    keyFile,
    serverName: fields.TLSServerName || variable('VAULT_TLS_SERVER_NAME'),
    isVerified: !fields.TLSSkipVerify && !/^(?:1|t|true)$/i.test(variable('VAULT_SKIP_VERIFY')),
  };
}
