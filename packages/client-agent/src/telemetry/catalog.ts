import { CONFIG_ENTRY_KINDS, type MetricLabels } from '@lictor/protocol';

/**
 * Counters and samples start at 0. A gauge is of one of three kinds:
 *
 * - `level`: 0 is true until the first change, as for open connections.
 * - `reading`: it is NaN until it has been measured, because 0 would be a false report, as for the validity of a certificate.
 * - `leader-reading`: a reading that only a leader renews. It returns to NaN when it has not been set for the retention time.
 */
export type MetricKind = 'counter' | 'sample' | 'level' | 'reading' | 'leader-reading';

/** A metric whose series Prometheus gets before their first event. docs/reference/metrics.md describes each one. */
export interface KnownMetric {
  /** The dotted name without the prefix. */
  readonly name: string;
  readonly kind: MetricKind;
  /**
   * The labels of each series that exists from the start; empty when only an event shows their values. Series `per-peer` also begin with
   * their first event, and they expire, because peers and services come and go.
   */
  readonly series: readonly MetricLabels[] | 'per-peer';
}

const CATALOG_ROUTES = ['datacenters', 'deregister', 'gateway_services', 'node_service_list', 'node_services', 'nodes', 'register', 'service_nodes', 'services'].map((route) => `catalog_${route}`);
const SERVICE_QUERIES = ['catalog.connect', 'catalog.service', 'health.connect', 'health.ingress', 'health.service'];

/** The metrics of every agent. */
const AGENT_METRICS = [
  ...metrics('counter', [
    'acl.blocked.registration',
    'acl.token.cache_hit',
    'acl.token.cache_miss',
    'audit.failures',
    'audit.lost',
    'cache.evict_expired',
    'cache.fetch_error',
    'cache.fetch_success',
    'cache.hit',
    'cache.miss',
    'client.rpc',
    'client.rpc.exceeded',
    'client.rpc.failed',
    'leaf-certs.generated',
    'runtime.worker_answers',
    'xds.server.rejected',
    'xds.server.streamDrained',
  ]),
  ...metrics('level', ['cache.entries_count', 'runtime.worker_threads']),
  ...metrics('reading', [
    'agent.tls.cert.expiry',
    'runtime.alloc_bytes',
    'runtime.cpu_percentage',
    'runtime.event_loop_delay.max',
    'runtime.event_loop_delay.p50',
    'runtime.event_loop_delay.p99',
    'runtime.external_bytes',
    'runtime.resident_bytes',
    'runtime.sys_bytes',
    'runtime.total_gc_pause_ns',
    'xds.server.idealStreamsMax',
  ]),
  ...metrics('sample', ['acl.ResolveToken', 'dns.domain_query', 'dns.ptr_query', 'xds.server.streamStart']),
  ...metrics('counter', ['grpc.server.connection.count', 'grpc.server.request.count', 'grpc.server.stream.count'], [{ server_type: 'external' }]),
  ...metrics('level', ['grpc.server.connections', 'grpc.server.streams'], [{ server_type: 'external' }]),
  ...metrics('level', ['xds.server.streams'], [{ version: 'v3' }]),
  ...metrics('counter', ['grpc.client.connection.count', 'grpc.client.request.count'], [{ server_type: 'internal' }]),
  ...metrics('level', ['grpc.client.connections'], [{ server_type: 'internal' }]),
  ...metrics('sample', ['api.http'], []),
  ...metrics('counter', CATALOG_ROUTES.flatMap((route) => [`client.api.${route}`, `client.api.success.${route}`, `client.rpc.error.${route}`]), []),
  ...metrics('counter', ['client.api.catalog_connect_service_nodes'], []),
  ...metrics('reading', ['version'], []),
  ...metrics('reading', ['host.cpu.idle', 'host.cpu.iowait', 'host.cpu.system', 'host.cpu.total', 'host.cpu.user', 'host.disk.available', 'host.disk.inodes_percent', 'host.disk.size', 'host.disk.used', 'host.disk.used_percent', 'host.memory.available', 'host.memory.free', 'host.memory.total', 'host.memory.used', 'host.memory.used_percent', 'host.uptime'], []),
];

/** The metrics of servers, with those of Raft. */
const SERVER_METRICS = [
  ...metrics('counter', [
    'fsm.apply_fault',
    'raft.apply',
    'raft.barrier',
    'raft.leader.stalled',
    'raft.rpc.denied',
    'raft.rpc.dropped',
    'raft.rpc.rejected',
    'raft.snapshot.failed',
    'raft.state.candidate',
    'raft.state.follower',
    'raft.state.leader',
    'raft.transition.heartbeat_timeout',
    'raft.transition.leader_lease_timeout',
    'raft.verify_leader',
    'raft.wal.log_appends',
    'raft.wal.log_entries_written',
    'raft.wal.log_entry_bytes_written',
    'raft.wal.stable_sets',
    'rpc.accept_conn',
    'rpc.consistentRead',
    'rpc.cross-dc',
    'rpc.enroll',
    'rpc.forward',
    'rpc.peer.denied',
    'rpc.peer.overloaded',
    'rpc.peer.rejected',
    'rpc.peer.too_large',
    'rpc.query',
    'rpc.request',
    'rpc.request_error',
  ]),
  ...metrics('leader-reading', [
    'leader.replication.acl-policies.index',
    'leader.replication.acl-policies.status',
    'leader.replication.acl-roles.index',
    'leader.replication.acl-roles.status',
    'leader.replication.acl-tokens.index',
    'leader.replication.acl-tokens.status',
    'raft.leader.oldestLogAge',
  ]),
  ...metrics('level', [
    'raft.commitNumLogs',
    'raft.leader.dispatchNumLogs',
    'rpc.queries_blocking',
    'server.isLeader',
    'session_ttl.active',
  ]),
  ...metrics('reading', [
    'autopilot.failure_tolerance',
    'autopilot.healthy',
    'members.servers',
    'mesh.active-root-ca.expiry',
    'mesh.active-signing-ca.expiry',
    'raft.applied_index',
    'raft.fsm.lastRestoreDuration',
    'raft.last_index',
    'snapshot.scheduled.age',
    'snapshot.scheduled.failures',
    'snapshot.scheduled.interval',
    'state.billable_service_instances',
    'state.kv_entries',
    'state.nodes',
    'state.service_instances',
    'state.services',
    'state.sessions',
  ]),
  ...metrics('sample', [
    'acl.policy.delete',
    'acl.policy.upsert',
    'acl.role.delete',
    'acl.role.upsert',
    'acl.token.clone',
    'acl.token.delete',
    'acl.token.upsert',
    'catalog.deregister',
    'catalog.register',
    'config_entry.apply',
    'config_entry.delete',
    'fsm.acl.policy',
    'fsm.acl.role',
    'fsm.acl.token',
    'fsm.autopilot',
    'fsm.config_entry',
    'fsm.coordinate.batch-update',
    'fsm.deregister',
    'fsm.intention',
    'fsm.kvs',
    'fsm.persist',
    'fsm.prepared-query',
    'fsm.register',
    'fsm.session',
    'fsm.tombstone',
    'fsm.txn',
    'intention.apply',
    'kvs.apply',
    'leader.barrier',
    'leader.reconcile',
    'leader.reconcileMember',
    'prepared-query.apply',
    'prepared-query.execute',
    'prepared-query.execute_remote',
    'prepared-query.explain',
    'raft.candidate.electSelf',
    'raft.commitTime',
    'raft.fsm.apply',
    'raft.fsm.enqueue',
    'raft.fsm.restore',
    'raft.fsm.snapshot',
    'raft.leader.dispatchLog',
    'raft.leader.lastContact',
    'raft.rpc.appendEntries',
    'raft.rpc.appendEntries.processLogs',
    'raft.rpc.appendEntries.storeLogs',
    'raft.rpc.installSnapshot',
    'raft.rpc.processHeartbeat',
    'raft.rpc.requestVote',
    'raft.snapshot.create',
    'raft.snapshot.persist',
    'raft.snapshot.takeSnapshot',
    'raft.thread.fsm.saturation',
    'raft.thread.main.saturation',
    'session.apply',
    'session.renew',
    'session_ttl.invalidate',
    'snapshot.scheduled.save',
    'txn.apply',
    'txn.read',
  ]),
  ...metrics('counter', ['raft.replication.appendEntries.logs'], 'per-peer'),
  ...metrics('reading', ['peering.healthy'], 'per-peer'),
  ...metrics(
    'reading',
    ['state.config_entries'],
    CONFIG_ENTRY_KINDS.map((kind) => ({ kind })),
  ),
  ...metrics('counter', ['rpc.rate_limit.exceeded'], []),
  ...metrics('counter', SERVICE_QUERIES.flatMap((kind) => [`${kind}.not-found`, `${kind}.query`, `${kind}.query-tags`]), 'per-peer'),
  ...metrics('sample', ['fsm.acl.authmethod', 'fsm.acl.bindingrule', 'fsm.ca', 'fsm.ca.leaf', 'fsm.peering', 'fsm.system_metadata', 'rpc.server.call'], []),
  ...metrics('reading', ['members.clients', 'state.connect_instances', 'state.peerings'], []),
  ...metrics('sample', ['raft.replication.appendEntries.rpc', 'raft.replication.heartbeat'], 'per-peer'),
];

/** The metrics of each gossip pool, without the label `network`. */
const GOSSIP_METRICS = [
  ...metrics('counter', [
    'memberlist.degraded.probe',
    'memberlist.degraded.timeout',
    'memberlist.denied',
    'memberlist.dropped',
    'memberlist.foreign',
    'memberlist.malformed',
    'memberlist.msg.alive',
    'memberlist.msg.dead',
    'memberlist.msg.suspect',
    'memberlist.refused',
    'memberlist.tcp.accept',
    'memberlist.tcp.broken',
    'memberlist.tcp.connect',
    'memberlist.tcp.refused',
    'memberlist.tcp.sent',
    'memberlist.udp.failed',
    'memberlist.udp.limited',
    'memberlist.udp.received',
    'memberlist.udp.sent',
    'serf.events',
    'serf.member.conflict',
    'serf.member.failed',
    'serf.member.join',
    'serf.member.left',
    'serf.member.reap',
    'serf.member.update',
    'serf.queries',
  ]),
  ...metrics('level', ['memberlist.health.score']),
  ...metrics('sample', [
    'memberlist.gossip',
    'memberlist.probeNode',
    'memberlist.pushPullNode',
    'memberlist.queue.broadcasts',
    'serf.coordinate.adjustment-ms',
    'serf.queue.Event',
    'serf.queue.Intent',
    'serf.queue.Query',
  ]),
  ...metrics('reading', ['memberlist.node.instances'], []),
  ...metrics('reading', ['memberlist.size.local']),
];

/** The metrics of an agent with this role and these gossip pools. */
export function listKnownMetrics(isServer: boolean, networks: readonly ('lan' | 'wan')[]): KnownMetric[] {
  const ofPools = GOSSIP_METRICS.map((metric) => ({
    ...metric,
    series: metric.series.length === 0 ? [] : networks.map((network) => ({ network })),
  }));
  return [...AGENT_METRICS, ...(isServer ? SERVER_METRICS : []), ...ofPools];
}

function metrics(kind: MetricKind, names: readonly string[], series: KnownMetric['series'] = [{}]): KnownMetric[] {
  return names.map((name) => ({ name, kind, series }));
}
