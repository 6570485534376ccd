import { InputError } from '@lictor/protocol/internal';
import { type KnownOption, OPTIONS_BY_KEY } from '../options/index.ts';
import type { Origins } from './origins.ts';
import { parseConfigText } from './parse-text.ts';
import type { RawConfig } from './raw.ts';

/** Settings that an agent has fetched at its start. They replace defaults, and the user's files and flags take precedence over them. */
export interface FetchedLayer {
  /** The name that errors give as the file of these settings. */
  readonly name: string;
  /** The options in the form of a JSON configuration file. docs/reference/config.md lists the keys that are allowed. */
  readonly options: Readonly<Record<string, unknown>>;
  /** The PEM file of the CA that signed the servers' certificates. It applies unless the user has configured a CA. Default: none. */
  readonly caFile?: string | undefined;
}

/** The options that an agent needs to enter a cluster. None of them runs a program, names a file or opens a port on the agent's machine. */
export const FETCHABLE_KEYS: ReadonlySet<string> = new Set<KnownOption['key']>([
  'primary_datacenter',
  'retry_join',
  'encrypt',
  'encrypt_verify_incoming',
  'encrypt_verify_outgoing',
  'default_intention_policy',
  'acl.enabled',
  'acl.default_policy',
  'acl.down_policy',
  'acl.token_ttl',
  'acl.enable_key_list_policy',
  'acl.enable_token_persistence',
  'acl.tokens.agent',
  'acl.tokens.default',
  'acl.tokens.dns',
  'acl.tokens.config_file_service_registration',
  'auto_encrypt.tls',
  'tls.internal_rpc.verify_outgoing',
  'tls.internal_rpc.verify_server_hostname',
  'tls.internal_rpc.tls_min_version',
  'tls.internal_rpc.tls_cipher_suites',
]);

const CA_FILE = 'tls.internal_rpc.ca_file';
const CA_PATH = 'tls.internal_rpc.ca_path';

/** Decodes fetched settings by the rules for files. @throws InputError for an invalid value, and for an option that cannot be fetched */
export function readFetchedLayer({ name, options, caFile }: FetchedLayer, origins: Origins): RawConfig {
  const { values } = parseConfigText({ name, format: 'json', text: JSON.stringify(options) }, origins);
  const refused = [...values.keys()].filter((key) => !FETCHABLE_KEYS.has(key));
  if (refused.length > 0) throw new InputError(`only the agent's own files and flags can set ${refused.join(', ')}`, { file: name });
  return caFile === undefined ? values : new Map([...values, [CA_FILE, caFile]]);
}

/**
 * Removes the fetched values that would override the user's choice although they are merged first: a key of `tls.internal_rpc` takes
 * precedence over the same key of `tls.defaults`, and `ca_file` over `ca_path`.
 */
export function withoutOverrides(fetched: RawConfig, own: RawConfig): RawConfig {
  const isInherited = (key: string): boolean => own.has(OPTIONS_BY_KEY.get(key)?.inherits ?? '');
  const hasCaPath = own.has(CA_PATH) || isInherited(CA_PATH);
  return new Map([...fetched].filter(([key]) => !isInherited(key) && !(key === CA_FILE && hasCaPath)));
}
