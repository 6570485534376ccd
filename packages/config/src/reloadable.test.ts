import { inspect } from 'node:util';
import { Secret } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { ALL_OPTIONS, type Option } from './options/index.ts';
import { findIgnoredKeys, mergeReloaded } from './reloadable.ts';
import type { RuntimeConfig } from './runtime-config.ts';
import { loadTexts } from './testing/environment.ts';
import { formatReferenceRow } from './testing/reference.ts';

const FILES = 'ca_file = "ca" cert_file = "cert" key_file = "key"';
const SERVER = `data_dir = "/d" server = true acl { enabled = true } ${FILES}`;
const GOSSIP_KEY = Buffer.alloc(32, 7).toString('base64');

/** Values for the options that take no arbitrary one, by a pattern for their keys. */
const SAMPLES: readonly (readonly [RegExp, unknown])[] = [
  [/ipv6$/, 'fd00::9'],
  [/^(bind|client|advertise)_addr|^addresses\.|^serf_[lw]an$/, '10.0.0.9'],
  [/^recursors$|ip_san$/, ['10.0.0.9']],
  [/cidrs$|allow_write_http_from$/, ['10.0.0.0/8']],
  [/_address$|dogstatsd_addr$/, '10.0.0.9:8125'],
  [/otlp_endpoint$/, 'http://collector'],
  [/_policy$/, 'deny'],
  [/_min_port$/, 20_100],
  [/_max_port$/, 22_000],
  [/^node_id$/, '00000000-0000-4000-8000-000000000009'],
  [/^log_level$/, 'error'],
  [/^encrypt$/, GOSSIP_KEY],
  [/encrypt_to$/, ['age1zyelf3e2rc0yz7q4kxpnm0s92p2kmauj23md2ygw3s0607egudpqw5xsfr']],
  [/^unix_sockets\.mode$/, '600'],
  [/request_limits\.mode$/, 'enforcing'],
  [/recursor_strategy$/, 'random'],
  [/service_ttl$/, { web: '9s' }],
  [/dashboard_url_templates$/, { service: 'https://dashboard' }],
  [/metrics_proxy$/, { base_url: 'http://prometheus' }],
  [/^config_entries\.bootstrap$/, [{ kind: 'service-defaults', name: 'web' }]],
  [/ca_provider$/, 'vault'],
  [/ca_plugins$/, [{ name: 'acme', args: ['/opt/acme'] }]],
  [/ca_config$/, { leaf_cert_ttl: '9h' }],
  [/tls_min_version$/, 'TLSv1_3'],
  [/tls_cipher_suites$/, 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'],
];
const AUTO_CONFIG = 'server = false verify_outgoing = true auto_config { enabled = true intro_token = "jwt" server_addresses = ["a"] }';
/** What an option needs besides `SERVER` before it can be switched on. */
const PREREQUISITES: Readonly<Record<string, string>> = {
  'auto_encrypt.tls': 'server = false',
  'auto_config.enabled': 'server = false verify_outgoing = true auto_config { intro_token = "jwt" server_addresses = ["a"] }',
  'auto_config.intro_token': AUTO_CONFIG,
  'telemetry.otlp_endpoint': 'telemetry { otlp_endpoint = "http://first" }',
  'auto_config.authorization.enabled': 'auto_config { authorization { static { jwks_url = "https://issuer" } } }',
};
/** The options of snapshots need a destination, and those of its keys each other. */
const S3 = 'snapshots { aws_storage { s3_bucket = "b" access_key_id = "id" secret_access_key = "secret" } }';
const BY_TYPE: Readonly<Record<Option['type'], unknown>> = {
  string: 'other',
  bool: true,
  int: 9,
  float: 9,
  duration: '9h',
  strings: ['other'],
  stringMap: { other: 'value' },
  map: { other: 'value' },
  maps: [{ other: 'value' }],
  service: { name: 'web' },
  services: [{ name: 'web' }],
  check: { name: 'alive', ttl: '9s' },
  checks: [{ name: 'alive', ttl: '9s' }],
};

const load = (...texts: readonly string[]): RuntimeConfig =>
  loadTexts(Object.fromEntries(texts.map((text, at) => [`/${at}.${text.startsWith('{') ? 'json' : 'hcl'}`, text])), { isDevMode: false });

/** The keys that the last of several reloads ignores. Each text adds to `SERVER`, and the agent starts with the first. */
function ignoredAfter(first: string, ...later: readonly string[]): string[] {
  const loaded = later.map((text) => load(SERVER, text));
  return findIgnoredKeys(loaded.reduce(mergeReloaded, load(SERVER, first)), loaded.at(-1) ?? expect.unreachable());
}

/** Loads `SERVER`, and then `SERVER` with another value of one option. */
function change({ key, type, replacedBy }: Option): readonly [RuntimeConfig, RuntimeConfig] {
  const base = [SERVER, PREREQUISITES[key] ?? (/^snapshots\.(?!local_storage)/.test(key) ? S3 : '')];
  const running = load(...base);
  const sample = SAMPLES.find(([pattern]) => pattern.test(key))?.[1] ?? BY_TYPE[type];
  const value = type === 'bool' ? running.optionSources?.get(replacedBy ?? key) !== true : sample;
  const text = JSON.stringify(key.split('.').reduceRight((inner, name) => ({ [name]: inner }), value));
  return [running, load(...base, text)];
}

/** The settings of a configuration as a text in which secrets can be compared too. */
function settingsOf(config: RuntimeConfig): string {
  return JSON.stringify(
    { ...config, warnings: [] },
    function reveal(this: Readonly<Record<string, unknown>>, name, value: unknown) {
      const original = this[name];
      return original instanceof Secret ? original.reveal() : value;
    },
    1,
  );
}

describe('a reload after the change of one option', () => {
  // These options have no second value that can be loaded.
  const options = ALL_OPTIONS.filter(({ key, doc }) => key !== 'raft_protocol' && !doc.startsWith('This option is an error'));
  const hasEffect = ({ status }: Option): boolean => status !== 'inert' && status !== 'enterprise';

  it.each(options.map((option) => [option.key, option] as const))('does what the reference page says: %s', (key, option) => {
    const [running, loaded] = change(option);
    const merged = mergeReloaded(running, loaded);
    // The samples change the addresses of a list, and not its credentials.
    const promised = formatReferenceRow(option).split('|')[5]?.trim().replace('credentials', '');
    expect({
      hasChanged: settingsOf(merged) !== settingsOf(running),
      ignored: findIgnoredKeys(merged, loaded),
    }).toEqual({ hasChanged: promised !== '', ignored: promised === 'yes' || !hasEffect(option) ? [] : [key] });
    if (promised === 'yes') expect(settingsOf(merged)).toBe(settingsOf(loaded));
  });
});

describe('an option whose value is hidden, or whose name suggests a secret', () => {
  const hiddenIn = (value: unknown): string[] => {
    if (value instanceof Secret) return [value.reveal()];
    return typeof value === 'object' && value !== null ? Object.values(value).flatMap(hiddenIn) : [];
  };

  it('takes references', () => {
    const withTexts = ALL_OPTIONS.filter(({ type, doc }) => /^(string|map)/.test(type) && !doc.startsWith('This option is an error'));
    const secret = withTexts.filter((option) => {
      const [before, after] = change(option).map((config) => hiddenIn(config).join());
      return before !== after || /(token|secret|password|(access|private|api)_key)$/.test(option.key);
    });
    expect(secret.map(({ key }) => key)).toEqual(expect.arrayContaining(['encrypt', 'telemetry.otlp_headers']));
    expect(secret.filter(({ isSecret, secretFields }) => !isSecret && secretFields === undefined)).toEqual([]);
  });
});

describe('new credentials', () => {
  const ENTRY = '["provider=aws tag_value=TARGET secret_access_key=SECRET"]';
  const FEDERATED =
    'primary_datacenter = "other" verify_incoming = true verify_server_hostname = true connect { enable_mesh_gateway_wan_federation = true }';

  it.each([
    ['retry_join', '', `retry_join = ${ENTRY}`],
    ['retry_join_wan', '', `retry_join_wan = ${ENTRY}`],
    ['primary_gateways', FEDERATED, `primary_gateways = ${ENTRY}`],
    ['auto_config.server_addresses', AUTO_CONFIG, `auto_config { server_addresses = ${ENTRY} }`],
    ['snapshots.aws_storage.session_token', S3, 'snapshots { aws_storage { s3_endpoint = "TARGET" session_token = "SECRET" } }'],
  ])('in %s are reloaded only while their target stays the same', (key, base, text) => {
    const running = load(SERVER, base, text);
    const reload = (next: string) => {
      const loaded = load(SERVER, base, next.replace('SECRET', 'ROTATED'));
      const merged = mergeReloaded(running, loaded);
      return { isInForce: settingsOf(merged).includes('ROTATED'), isIgnored: findIgnoredKeys(merged, loaded).includes(key) };
    };
    expect(reload(text)).toEqual({ isInForce: true, isIgnored: false });
    expect(reload(text.replace('TARGET', 'other'))).toEqual({ isInForce: false, isIgnored: true });
  });
});

describe('the ignored keys', () => {
  it.each([
    ['an old name', 'start_join = ["a"] retry_join = ["b"]', 'start_join = ["c"] retry_join = ["b"]', ['start_join']],
    ['a renamed key with the same value', 'start_join = ["a"]', 'retry_join = ["a"]', []],
    ['a first collector', '', 'telemetry { otlp_endpoint = "http://collector" }', ['telemetry.otlp_endpoint']],
    ['a removed key', 'ports { http = 9 }', '', ['ports.http']],
    ['a default that is spelled out', '', 'ports { http = 8500 } retry_join = [] tls { https { verify_incoming = false } }', []],
    ['a key with many consequences', '', 'bind_addr = "10.0.0.9"', ['bind_addr']],
    [
      'a changed secret',
      'acl { tokens { master = "a" agent = "a" } }',
      'acl { tokens { master = "b" agent = "b" } }',
      ['acl.tokens.master'],
    ],
    [
      'a default that only reloaded listeners inherit',
      'tls { internal_rpc { tls_min_version = "TLSv1_2" } }',
      'tls { internal_rpc { tls_min_version = "TLSv1_2" } defaults { tls_min_version = "TLSv1_3" } }',
      [],
    ],
    ['files that would turn TLS between agents off', '', 'tls { internal_rpc { cert_file = "" } }', ['tls.internal_rpc.cert_file']],
    ['files that would turn it on', 'cert_file = "" key_file = ""', '', ['cert_file', 'key_file']],
  ])('after %s', (_case, before, after, keys) => {
    expect(ignoredAfter(before, after)).toEqual(keys);
  });

  it('are named by every reload until the change is taken back', () => {
    expect(ignoredAfter('', 'datacenter = "dc2"', 'datacenter = "dc2" log_level = "warn"')).toEqual(['datacenter']);
    expect(ignoredAfter('', 'datacenter = "dc2"', '')).toEqual([]);
  });

  it('are found from values that a printed configuration does not show', () => {
    const config = load(SERVER, `encrypt = "${GOSSIP_KEY}"`);
    expect(config.optionSources?.get('encrypt')).toBe(GOSSIP_KEY);
    expect(JSON.stringify(config) + inspect(config, { depth: null, showHidden: true })).not.toContain(GOSSIP_KEY);
  });
});
