import { ignoredBecause, option } from './types.ts';

/** The agent's identity, data folder, logs and shutdown. */
export const agentOptions = [
  option('node_name', 'string', 'Set the name of the node, which must be unique in the cluster. Default: the host name.', { flag: 'node' }),
  option('node_id', 'string', 'Set the UUID of the node. Default: the agent creates one at its first start and stores it in data_dir.', {
    flag: 'node-id',
  }),
  option('node_meta', 'stringMap', 'Add these key/value pairs to the metadata of the node, at most 64.', {
    flag: 'node-meta',
    reloads: ['nodeMeta'],
  }),
  option('datacenter', 'string', 'Set the name of the datacenter.', { flag: 'datacenter', default: 'dc1' }),
  option(
    'primary_datacenter',
    'string',
    'Set the datacenter that manages ACLs. Its CA and intentions are not shared, and its other config entries only with `config_entries.replicate`. Default: this datacenter.',
  ),
  option('data_dir', 'string', 'Store data that must survive a restart in this directory. Required unless -dev is set.', {
    flag: 'data-dir',
  }),
  option('server', 'bool', 'Run the agent as a server.', { flag: 'server', default: false, dev: true }),
  option('bootstrap', 'bool', 'Start a new cluster with this server as its only member.', { flag: 'bootstrap', default: false }),
  option('bootstrap_expect', 'int', 'Wait for this number of servers before the first election.', { flag: 'bootstrap-expect', default: 0 }),
  option('log_level', 'string', 'Set the log level: trace, debug, info, warn or error.', {
    flag: 'log-level',
    default: 'INFO',
    dev: 'DEBUG',
    reloads: ['log.level'],
  }),
  option('log_json', 'bool', 'Write the log as JSON lines.', { flag: 'log-json', default: false }),
  option('log_file', 'string', 'Write the log to this file as well.', { flag: 'log-file' }),
  option('log_rotate_bytes', 'int', 'Rotate the log file after this many bytes; 0 means no limit.', {
    flag: 'log-rotate-bytes',
    default: 0,
  }),
  option('log_rotate_duration', 'duration', 'Rotate the log file after this long.', { flag: 'log-rotate-duration', default: '24h' }),
  option('log_rotate_max_files', 'int', 'Keep this number of old log files; 0 keeps all, -1 none.', {
    flag: 'log-rotate-max-files',
    default: 0,
  }),
  option('enable_syslog', 'bool', 'Write the log to syslog as well.', { flag: 'syslog', default: false }),
  option('syslog_facility', 'string', 'Set the facility of syslog messages.', { default: 'LOCAL0' }),
  option('pid_file', 'string', 'Write the process ID to this file.', { flag: 'pid-file' }),
  option('leave_on_terminate', 'bool', 'Leave gracefully on SIGTERM. Default: true on clients, false on servers.'),
  option('skip_leave_on_interrupt', 'bool', 'Do not leave on SIGINT. Default: false on clients, true on servers.'),
  option('auto_reload_config', 'bool', 'Reload when a configuration file, the file of a secret, a certificate or its key changes.', {
    flag: 'auto-reload-config',
    default: false,
  }),
  option('enable_debug', 'bool', 'Serve the debugging endpoints.', { default: false, dev: true, reloads: ['enableDebug'] }),
  option('disable_host_node_id', 'bool', 'Create a random node ID instead of deriving it from the host.', {
    flag: 'disable-host-node-id',
    default: true,
  }),
  option('disable_update_check', 'bool', 'Disable the check for updates.', ignoredBecause('the agent never checks for updates')),
  option('disable_anonymous_signature', 'bool', 'Send no signature with the check for updates.', {
    dev: true,
    ...ignoredBecause('the agent never checks for updates'),
  }),
  option('disable_remote_exec', 'bool', 'Disable remote execution with [`exec`](exec.md).', { default: true }),
  option(
    'version',
    'string',
    'Report this version. Test suites of clients set it.',
    ignoredBecause("the agent always reports the version of Consul's API that it implements"),
  ),
  option('experiments', 'strings', 'Enable these experiments.', ignoredBecause('Lictor has no experiments')),
  option('protocol', 'int', 'Set the version of the gossip protocol.', {
    flag: 'protocol',
    default: 2,
    ...ignoredBecause('Lictor has a gossip protocol of its own'),
  }),
  option('default_query_time', 'duration', 'Set the timeout for blocking queries that do not specify `wait`.', {
    flag: 'default-query-time',
    default: '300s',
  }),
  option('max_query_time', 'duration', 'Set the maximum timeout for blocking queries.', { flag: 'max-query-time', default: '600s' }),
  option(
    'discovery_max_stale',
    'duration',
    'Allow stale reads up to this age for catalog and health requests that specify no consistency mode.',
    {
      default: '0s',
    },
  ),
  option('session_ttl_min', 'duration', 'Set the shortest allowed TTL of a session.', { default: '10s' }),
  option('translate_wan_addrs', 'bool', 'Return WAN addresses for nodes and services in other datacenters.', { default: false }),
  option('locality', 'map', 'Set the region and zone of the agent, for locality-aware routing.'),
  option('syslog_socket', 'string', 'Reach the syslog daemon at this Unix socket. Default: /dev/log, /var/run/syslog or /var/run/log.'),
] as const;
