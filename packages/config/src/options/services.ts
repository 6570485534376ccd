import { SECRET_LOGIN_PARAMS } from '@lictor/pki/internal';
import { ignoredBecause, option } from './types.ts';

const within = (block: string, fields: readonly string[]): string[] => fields.map((field) => `${block}.${field}`);

const CHECK_SECRETS = ['token', 'header.*.[]', 'http', 'body'];
const SERVICE_SECRETS = ['token', ...within('check', CHECK_SECRETS), ...within('checks', CHECK_SECRETS)];
const ofChecks = { reloads: ['checks'], secretFields: CHECK_SECRETS } as const;
const ofServices = {
  reloads: ['services'],
  secretFields: [...SERVICE_SECRETS, ...within('connect.sidecar_service', SERVICE_SECRETS)],
} as const;

/** The secret fields are those of the built-in CA and of Vault. A plug-in declares its own. */
export const CA_CONFIG = option('connect.ca_config', 'map', 'Configure the CA provider. This applies only while the cluster has no CA.', {
  secretFields: ['private_key', 'token', 'address', ...within('auth_method.params', SECRET_LOGIN_PARAMS)],
});

/** Services, checks, watches, and the service mesh with its config entries, CA and node proxy. */
export const serviceOptions = [
  option('service', 'service', 'Register this service.', ofServices),
  option('services', 'services', 'Register these services.', ofServices),
  option('check', 'check', 'Register this node health check.', ofChecks),
  option('checks', 'checks', 'Register these health checks for the node, or for a service given by `service_id`.', ofChecks),
  option(
    'watches',
    'maps',
    'Run a handler when the result of a query changes. Each watch has a `type`, its arguments, and `args` or `handler_type = "http"`.',
    { reloads: ['watches'], secretFields: ['token', ...within('http_handler_config', ['path', 'header.*'])] },
  ),
  option('enable_script_checks', 'bool', 'Allow script checks from files and from the API.', {
    flag: 'enable-script-checks',
    default: false,
  }),
  option('enable_local_script_checks', 'bool', 'Allow script checks from files only.', {
    flag: 'enable-local-script-checks',
    default: false,
  }),
  option('check_update_interval', 'duration', "Delay catalog updates by up to this long when only a check's output has changed.", {
    default: '5m',
  }),
  option('check_output_max_size', 'int', 'Store at most this many bytes of the output of a check.', {
    flag: 'check_output_max_size',
    default: 4096,
  }),
  option('discard_check_output', 'bool', 'Do not store the output of checks in the catalog.', {
    default: false,
    reloads: ['discardCheckOutput'],
  }),
  option(
    'check_refuse_link_local',
    'bool',
    'Never connect to link-local addresses in HTTP and TCP checks. Consul does not have this option.',
    { default: false },
  ),
  option('enable_agent_tls_for_checks', 'bool', 'Use the certificate of `tls.internal_rpc` for checks over TLS, and trust only its CA.', {
    default: false,
  }),
  option('enable_central_service_config', 'bool', 'Merge proxy-defaults and service-defaults into registrations.', {
    default: true,
    reloads: ['enableCentralServiceConfig'],
  }),
  option('config_entries.bootstrap', 'maps', 'Let the leader write these config entries if they do not exist.', {
    secretFields: ['private_key'],
  }),
  option('connect.enabled', 'bool', 'Enable the service mesh.', { default: true }),
  option(
    'connect.ca_provider',
    'string',
    'Set the provider of the certificate authority: `consul`, `vault`, or the name of a plug-in. See [CA providers](ca-providers.md).',
    { default: '' },
  ),
  CA_CONFIG,
  option('connect.enable_mesh_gateway_wan_federation', 'bool', 'Enable WAN federation through mesh gateways.', { default: false }),
  option(
    'connect.test_ca_leaf_root_change_spread',
    'duration',
    'Renew all leaf certificates within this time after a root CA rotation; 0 means 30s.',
    { default: '0s' },
  ),
  option('peering.enabled', 'bool', 'Enable cluster peering.', { default: true }),
  option('peering.test_allow_peer_registrations', 'bool', 'Allow peer registrations in tests.', {
    default: false,
    ...ignoredBecause("it serves only Consul's own tests"),
  }),
  option('cache.entry_fetch_rate', 'float', 'Fetch each entry of the cache at most this many times per second. Default: no limit.', {
    reloads: ['cacheFetchRate'],
  }),
  option('cache.entry_fetch_max_burst', 'int', 'Set the burst size for cache.entry_fetch_rate.', {
    default: 2,
    reloads: ['cacheFetchRate'],
  }),
  option(
    'config_entries.replicate',
    'bool',
    'On the servers of a secondary datacenter, [replace the config entries](config-replication.md) with those of the primary, except intentions.',
    { default: false },
  ),
  option('connect.ca_plugins', 'maps', 'Register these modules or commands as CA providers. See [Plug-ins](ca-providers.md#plug-ins).'),
  option('connect.ca_credential_dirs', 'strings', 'Let a [Vault login](ca-providers.md#logins) read files in these directories.', {
    field: 'connect.caCredentialDirs',
  }),
  option('node_proxy.enabled', 'bool', 'Serve the registered sidecars and gateways inside the agent.', { default: false }),
  option('node_proxy.except', 'strings', 'Exclude these service names and proxy IDs from the node proxy.'),
  option('node_proxy.admin_addr', 'string', 'Serve `/metrics`, `/ready` and `/status` of the node proxy at this `host:port`.'),
] as const;
