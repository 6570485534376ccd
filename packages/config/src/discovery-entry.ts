import { messageOf } from '@lictor/base';
import { unquote } from '@lictor/mesh/internal';

const EXEC = 'exec=';
const HIDDEN = 'hidden';

/** The providers, each with those of its keys whose values may be shown. */
const PUBLIC_KEYS = {
  aws: ['region', 'tag_key', 'tag_value', 'addr_type', 'service', 'ecs_cluster', 'ecs_family'],
  azure: ['tenant_id', 'client_id', 'subscription_id', 'tag_name', 'tag_value', 'resource_group', 'vm_scale_set', 'msft_telemetry_opt_in'],
  gce: ['project_name', 'tag_value', 'label_key', 'label_value', 'zone_pattern', 'credentials_file'],
  k8s: ['kubeconfig', 'namespace', 'label_selector', 'field_selector', 'host_network'],
} as const;
const HIDDEN_KEYS: Readonly<Record<CloudProvider, readonly string[]>> = {
  aws: ['access_key_id', 'secret_access_key', 'session_token', 'endpoint'],
  azure: ['secret_access_key', 'endpoint'],
  gce: ['endpoint'],
  k8s: [],
};
/** Only these keys are named in errors. Another one may be the second half of a secret that lacks its quotes. */
const KNOWN_KEYS: ReadonlySet<string> = new Set(['provider', ...Object.values(HIDDEN_KEYS).flat(), ...Object.values(PUBLIC_KEYS).flat()]);
/** Matches a misspelled key, but hardly a part of a secret. */
const KEY_LIKE = /^(?=.{1,32}$)[a-z]+(?:[_-][a-z]+)*$/;
/** The other providers of go-discover and Consul. */
const OTHER_PROVIDERS = 'aliyun digitalocean hcp linode mdns os packet scaleway softlayer srv tencentcloud triton vsphere'.split(' ');

/** Matches `=`, a quoted text, a quote that is never closed, or a plain word. */
const TOKEN = /=|"(?:[^"\\]|\\.)*"|".*|[^ =]+/gs;

type CloudProvider = keyof typeof PUBLIC_KEYS;

/** An entry of `retry_join` that stands for the addresses that a cloud or a program knows. */
export type DiscoveryEntry =
  | { readonly provider: CloudProvider; readonly args: Readonly<Record<string, string>> }
  | { readonly provider: 'exec'; readonly program: string; readonly args: readonly string[] };

/**
 * Such an entry may contain credentials, so it must never be logged or looked up as a host name. Only a template has another use for `=`, so a
 * misspelled entry counts too.
 */
export function isDiscoveryEntry(address: string): boolean {
  return address.startsWith(EXEC) || address.includes('provider=') || (address.includes('=') && !address.includes('{{'));
}

/** Returns the addresses that are no discovery entries. */
export function plainAddresses(addresses: readonly string[]): readonly string[] {
  return addresses.filter((address) => !isDiscoveryEntry(address));
}

/**
 * Parses `exec=PROGRAM ARGUMENT...`, or `provider=NAME KEY=VALUE...` in the syntax of go-discover.
 * @throws Error that quotes no value
 */
export function parseDiscoveryEntry(entry: string): DiscoveryEntry {
  if (entry.startsWith(EXEC)) {
    const [program = '', ...args] = entry.slice(EXEC.length).trim().split(/\s+/);
    if (program === '') throw new Error('exec= names no program');
    return { provider: 'exec', program, args };
  }
  const { provider = '', ...args } = Object.fromEntries(parsePairs(entry));
  if (isCloudProvider(provider)) return { provider, args };
  const problem = OTHER_PROVIDERS.includes(provider) ? `the provider ${provider} is not supported` : 'unknown provider';
  throw new Error(`${problem}: use ${Object.keys(PUBLIC_KEYS).join(', ')} or ${EXEC}`);
}

/** Returns an address unchanged, and a discovery entry without its credentials. */
export function hideDiscoverySecrets(address: string): string {
  if (!isDiscoveryEntry(address)) return address;
  if (problemOfAddress(address) !== undefined) return HIDDEN;
  const entry = parseDiscoveryEntry(address);
  if (entry.provider === 'exec') return [`${EXEC}${entry.program}`, ...entry.args.map(() => HIDDEN)].join(' ');
  const publicKeys: readonly string[] = PUBLIC_KEYS[entry.provider];
  const pairs = Object.entries(entry.args).map(([key, value]) => {
    const shown = publicKeys.includes(key) ? value : HIDDEN;
    return `${shownKey(key)}=${/^[^ ="]+$/.test(shown) ? shown : JSON.stringify(shown)}`;
  });
  return [`provider=${entry.provider}`, ...pairs].join(' ');
}

/** Says why a discovery entry cannot be used. It returns undefined for one that can, and for a plain address. */
export function problemOfAddress(address: string): string | undefined {
  try {
    if (isDiscoveryEntry(address)) parseDiscoveryEntry(address);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Says which keys and values of a usable entry have no effect. go-discover ignores them too, so the entry is not refused. */
export function ignoredPartsOf(address: string): readonly string[] {
  const entry = isDiscoveryEntry(address) ? parseDiscoveryEntry(address) : undefined;
  if (entry === undefined || entry.provider === 'exec') return [];
  const { provider, args } = entry;
  const known: readonly string[] = [...PUBLIC_KEYS[provider], ...HIDDEN_KEYS[provider]];
  return Object.keys(args).flatMap((key) => {
    const reason = known.includes(key) ? reasonToIgnore(key, provider, args) : `the keys of ${provider} are ${known.join(', ')}`;
    return reason === undefined ? [] : [`${shownKey(key)} is ignored: ${reason}`];
  });
}

function reasonToIgnore(key: string, provider: CloudProvider, args: Readonly<Record<string, string>>): string | undefined {
  const value = args[key] ?? '';
  const isEcs = args['service'] === 'ecs';
  if (key === 'msft_telemetry_opt_in' && /^(?:1|t|true)$/i.test(value)) return 'Lictor sends no telemetry to Microsoft';
  if (provider !== 'aws' || value === '') return undefined;
  if (key === 'service' && !isEcs && value !== 'ec2') return 'it must be ec2 or ecs';
  if (key === 'addr_type' && value !== 'private_v4' && isEcs) return 'tasks of ECS have only private_v4';
  if (key === 'addr_type' && !/^(?:private_v4|public_v[46])$/.test(value)) return 'it must be private_v4, public_v4 or public_v6';
  if (key.startsWith('ecs_') && !isEcs) return 'it needs service=ecs';
  const isCredential = key === 'session_token' || key.includes('access_key');
  return isCredential && !(args['access_key_id'] && args['secret_access_key'])
    ? 'it needs both access_key_id and secret_access_key'
    : undefined;
}

function shownKey(key: string): string {
  return KEY_LIKE.test(key) ? key : HIDDEN;
}

function parsePairs(entry: string): Map<string, string> {
  const tokens = entry.trim().match(TOKEN) ?? [];
  const pairs = new Map<string, string>();
  let label = 'key 1';
  while (tokens.length > 0) {
    const [keyToken = '', equals, valueToken = '='] = tokens.splice(0, 3);
    if (keyToken === '=') throw new Error(`${label}: a value that contains = needs double quotes`);
    const key = textOf(keyToken, `key ${pairs.size + 1}`);
    label = KNOWN_KEYS.has(key) ? key : `key ${pairs.size + 1}`;
    if (pairs.has(key)) throw new Error(`${label}: duplicate key`);
    if (equals !== '=') throw new Error(`${label}: missing '='`);
    if (valueToken === '=') throw new Error(`${label}: missing value`);
    pairs.set(key, textOf(valueToken, label));
  }
  return pairs;
}

function textOf(token: string, label: string): string {
  if (!token.startsWith('"')) return token.trim();
  if (!/^"(?:[^"\\]|\\.)*"$/s.test(token)) throw new Error(`${label}: unbalanced quotes`);
  const text = unquote(token.slice(1, -1));
  if (text === undefined) throw new Error(`${label}: invalid escape sequence`);
  return text;
}

function isCloudProvider(name: string): name is CloudProvider {
  return Object.hasOwn(PUBLIC_KEYS, name);
}
