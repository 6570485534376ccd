import { enterpriseOption, ignoredBecause, oldName, option, secretItems } from './types.ts';

const gossipTiming = [
  ['gossip_nodes', 'int', 'Send each gossip message to this many members at a time'],
  ['gossip_interval', 'duration', 'Wait this long between two gossip messages'],
  ['probe_interval', 'duration', 'Wait this long between two probes'],
  ['probe_timeout', 'duration', 'Wait this long for the answer to a probe before other members probe as well'],
  ['suspicion_mult', 'int', 'Multiply the time that a suspected member has to refute its failure by this factor'],
  ['retransmit_mult', 'int', 'Multiply the number of times that a message is sent by this factor'],
] as const;

/** Joining, gossip, Raft, and limits between nodes. */
export const clusterOptions = [
  option('retry_join', 'strings', 'Join the cluster through these agents. The agent tries the addresses until one answers.', {
    flag: 'retry-join',
    ...secretItems,
  }),
  option('retry_interval', 'duration', 'Wait this long between two attempts to join.', { flag: 'retry-interval', default: '30s' }),
  option('retry_max', 'int', 'Stop after this number of attempts to join; 0 means no limit.', { flag: 'retry-max', default: 0 }),
  option('retry_join_wan', 'strings', 'Join servers in other datacenters at these addresses.', { flag: 'retry-join-wan', ...secretItems }),
  option('retry_interval_wan', 'duration', 'Wait this long between two attempts to join other datacenters.', {
    flag: 'retry-interval-wan',
    default: '30s',
  }),
  option('retry_max_wan', 'int', 'Stop after this number of attempts to join other datacenters; 0 means no limit.', {
    flag: 'retry-max-wan',
    default: 0,
  }),
  oldName('start_join', 'strings', 'retry_join', { flag: 'join', ...secretItems }),
  oldName('start_join_wan', 'strings', 'retry_join_wan', { flag: 'join-wan', ...secretItems }),
  option('rejoin_after_leave', 'bool', 'Join the previously known members at the next start even after the agent has left.', {
    flag: 'rejoin',
    default: false,
  }),
  option('encrypt', 'string', 'Encrypt gossip with this base64 key.', { flag: 'encrypt', isSecret: true }),
  option('encrypt_verify_incoming', 'bool', 'Refuse gossip that is not encrypted.', { default: true }),
  option('encrypt_verify_outgoing', 'bool', 'Encrypt outgoing gossip.', { default: true }),
  option('disable_keyring_file', 'bool', 'Keep gossip keys in memory only.', {
    flag: 'disable-keyring-file',
    default: false,
    dev: true,
  }),
  option('serf_lan_allowed_cidrs', 'strings', 'Let nodes join only from these networks. Default: all.', { flag: 'serf-lan-allowed-cidrs' }),
  option('serf_wan_allowed_cidrs', 'strings', 'Let servers of other datacenters join only from these networks. Default: all.', {
    flag: 'serf-wan-allowed-cidrs',
  }),
  option('reconnect_timeout', 'duration', 'Remove (reap) failed nodes after this time. Default: 72h. Less than 8h is not advisable.'),
  option(
    'reconnect_timeout_wan',
    'duration',
    'Remove (reap) failed servers of other datacenters after this time. Default: 72h. Less than 8h is not advisable.',
  ),
  option('advertise_reconnect_timeout', 'duration', 'Ask other nodes to remove this client agent once it is unreachable for this long.'),
  option('disable_coordinates', 'bool', 'Disable network coordinates.', { default: false }),
  option(
    'server_name',
    'string',
    'Expect this name in server certificates.',
    ignoredBecause('that name is `server.DATACENTER.DOMAIN`, and Consul 1.21 ignores the option too'),
  ),
  option('server_rejoin_age_max', 'duration', 'Refuse to start a server that was stopped for longer than this. At least 6h.', {
    flag: 'server-rejoin-age-max',
    default: '168h',
  }),
  option('primary_gateways', 'strings', 'Use these mesh gateways of the primary datacenter.', { flag: 'primary-gateway', ...secretItems }),
  option('primary_gateways_interval', 'duration', 'Wait this long between two attempts to reach a primary gateway.', { default: '30s' }),
  option('raft_protocol', 'int', 'Set the version of the Raft protocol. Only 3 is supported.', { flag: 'raft-protocol', default: 3 }),
  option('raft_snapshot_threshold', 'int', 'Take a snapshot after this number of log entries.', {
    default: 16384,
    reloads: ['serverSettings.snapshotThreshold', 'raftSnapshots'],
  }),
  option('raft_snapshot_interval', 'duration', 'Check this often whether a snapshot is due.', {
    default: '30s',
    reloads: ['serverSettings.snapshotIntervalMs', 'raftSnapshots'],
  }),
  option('raft_trailing_logs', 'int', 'Keep this many log entries when the log is compacted after a snapshot.', {
    default: 10240,
    reloads: ['serverSettings.trailingLogs', 'raftSnapshots'],
  }),
  option('raft_prevote_disabled', 'bool', 'Disable the pre-vote of Raft.', {
    default: false,
    ...ignoredBecause('Raft always holds a pre-vote'),
  }),
  option('raft_logstore', 'map', "Configure Consul's log store.", ignoredBecause('the Raft log is always kept in LevelDB')),
  option('raft_boltdb', 'map', "Configure Consul's older log store.", ignoredBecause('the Raft log is always kept in LevelDB')),
  option('performance.leave_drain_time', 'duration', 'Keep serving requests for this long after the server leaves.', { default: '5s' }),
  option(
    'performance.raft_multiplier',
    'int',
    'Multiply all Raft timeouts by this factor, from 1 to 10. Lower values detect failed leaders sooner.',
    {
      default: 5,
      dev: 1,
    },
  ),
  option('performance.rpc_hold_timeout', 'duration', 'Let a request wait for a leader for at most this long.', { default: '7s' }),
  option('performance.grpc_keepalive_interval', 'duration', 'Send gRPC keepalives this often.', { default: '30s' }),
  option('performance.grpc_keepalive_timeout', 'duration', 'Wait this long for the answer to a gRPC keepalive.', { default: '20s' }),
  option('autopilot.cleanup_dead_servers', 'bool', 'Remove failed servers from the cluster.', { default: true }),
  option('autopilot.last_contact_threshold', 'duration', 'Treat a server as unhealthy if it has not heard from the leader for this long.', {
    default: '200ms',
  }),
  option('autopilot.max_trailing_logs', 'int', 'Treat a server as unhealthy if it is more than this many log entries behind the leader.', {
    default: 250,
  }),
  option('autopilot.min_quorum', 'int', 'Do not remove failed servers if fewer voters than this would remain.', { default: 0 }),
  option('autopilot.server_stabilization_time', 'duration', 'Promote a new server to voter after it has been healthy for this long.', {
    default: '10s',
  }),
  enterpriseOption('autopilot.disable_upgrade_migration', 'bool'),
  enterpriseOption('autopilot.redundancy_zone_tag', 'string'),
  enterpriseOption('autopilot.upgrade_version_tag', 'string'),
  ...gossipTiming.flatMap(([name, type, doc]) => [
    option(`gossip_lan.${name}`, type, `${doc}, in the datacenter.`),
    option(`gossip_wan.${name}`, type, `${doc}, between datacenters.`),
  ]),
  option('limits.http_max_conns_per_client', 'int', 'Allow at most this many HTTP connections from one address.', {
    default: 200,
    reloads: ['http.maxConnectionsPerClient'],
  }),
  option('limits.https_handshake_timeout', 'duration', 'Set the TLS handshake timeout for HTTPS.', { default: '5s' }),
  option(
    'limits.rpc_handshake_timeout',
    'duration',
    'Set the timeout for the first byte and the TLS handshake on ports.server; 0 means no limit.',
    { default: '5s' },
  ),
  option(
    'limits.rpc_client_timeout',
    'duration',
    "Set the timeout for a client agent's RPCs, on top of a blocking query's wait time; 0 means no limit.",
    {
      default: '60s',
      reloads: ['limits.rpcClientTimeoutMs'],
    },
  ),
  option(
    'limits.rpc_max_conns_per_client',
    'int',
    'Allow at most this many connections to ports.server from one address; 0 means no limit.',
    {
      default: 100,
    },
  ),
  option('limits.rpc_rate', 'float', "Rate limit a client agent's RPCs to the servers, in requests per second; -1 means no limit.", {
    default: -1,
    reloads: ['limits.rpcRate'],
  }),
  option('limits.rpc_max_burst', 'int', 'Set the burst size for limits.rpc_rate.', {
    default: 1000,
    reloads: ['limits.rpcMaxBurst'],
  }),
  option('limits.kv_max_value_size', 'int', 'Allow KV values of at most this many bytes.', { default: 524_288 }),
  option('limits.txn_max_req_len', 'int', 'Allow transactions of at most this many bytes.', { default: 524_288 }),
  option('limits.request_limits.mode', 'string', "Set the server's rate limiting mode: `disabled`, `permissive` or `enforcing`.", {
    default: 'disabled',
    reloads: ['serverSettings.requestLimits'],
  }),
  option('limits.request_limits.read_rate', 'float', 'Limit each server to this many reads per second; -1 means no limit.', {
    default: -1,
    reloads: ['serverSettings.requestLimits'],
  }),
  option('limits.request_limits.write_rate', 'float', 'Limit each server to this many writes per second; -1 means no limit.', {
    default: -1,
    reloads: ['serverSettings.requestLimits'],
  }),
  option('read_replica', 'bool', 'Join a new server as a non-voter that serves reads, watches and proxies.', { flag: 'read-replica' }),
  option('non_voting_server', 'bool', 'This is an alias of read_replica.', { flag: 'non-voting-server' }),
  enterpriseOption('segment', 'string', { flag: 'segment' }),
  enterpriseOption('segments', 'maps'),
  enterpriseOption('segment_limit', 'int', { default: 64 }),
  enterpriseOption('partition', 'string'),
  option('audit', 'map', 'Record API calls in an [audit log](audit-log.md).'),
  enterpriseOption('license_path', 'string'),
  enterpriseOption('reporting.license.enabled', 'bool'),
  enterpriseOption('snapshot_agent', 'map'),
  option('cloud', 'map', "This option configures HashiCorp's cloud.", { status: 'enterprise' }),
] as const;
