import { closestTo } from '@lictor/protocol/internal';
import { OPTIONS_BY_FLAG, OPTIONS_BY_KEY } from '../options/index.ts';

/** Keys of Consul's files before 1.0 or 1.9, with their current name; empty for keys that were removed. */
const FORMER_KEYS: ReadonlyMap<string, string> = new Map([
  ['http_api_response_headers', 'http_config.response_headers'],
  ['statsd_addr', 'telemetry.statsd_address'],
  ['statsite_addr', 'telemetry.statsite_address'],
  ['statsite_prefix', 'telemetry.metrics_prefix'],
  ['dogstatsd_addr', 'telemetry.dogstatsd_addr'],
  ['dogstatsd_tags', 'telemetry.dogstatsd_tags'],
  ['retry_join_ec2', 'retry_join'],
  ['retry_join_gce', 'retry_join'],
  ['retry_join_azure', 'retry_join'],
  ['advertise_addrs', 'advertise_addr'],
  ['atlas_acl_token', ''],
  ['atlas_endpoint', ''],
  ['atlas_infrastructure', ''],
  ['atlas_join', ''],
  ['atlas_token', ''],
  ['reap', ''],
  ['addresses.rpc', ''],
  ['ports.rpc', ''],
  ['connect.proxy', ''],
  ['connect.proxy_defaults', ''],
]);

/** Explains an unknown key; undefined when there is no hint. `prefix` is the group's key with a dot, or empty at the top. */
export function explainUnknownKey(key: string, prefix: string): string | undefined {
  const name = key.toLowerCase();
  const former = FORMER_KEYS.get(prefix + name);
  if (former === '') return 'Consul has no such option any more, leave it out';
  const flag = prefix === '' ? OPTIONS_BY_FLAG.get(name.replaceAll('_', '-')) : undefined;
  const meant = former ?? flag?.replacedBy ?? flag?.key ?? closestTo(key, membersOf(prefix));
  return meant === undefined ? undefined : `did you mean ${meant}?`;
}

/**
 * Recognises a config entry, a service definition or an ACL policy by its top-level keys, and returns a hint. Undefined for any other text.
 */
export function explainForeignText(top: object): string | undefined {
  const keys = new Set(Object.keys(top).map((key) => key.toLowerCase()));
  if (keys.has('kind')) return 'this is a config entry, which the command config write takes';
  if (keys.has('name')) return 'the definition of a service stands under service';
  return [...keys].some((key) => /^(?:node|service|key|agent|session|query|event)_prefix$/.test(key))
    ? 'these are the rules of an ACL policy, not a configuration'
    : undefined;
}

/** The keys of a group. */
function membersOf(prefix: string): readonly string[] {
  const keys = [...OPTIONS_BY_KEY.keys()]
    .filter((key) => key.startsWith(prefix))
    .map((key) => key.slice(prefix.length).split('.')[0] ?? '');
  return [...new Set(keys)];
}
