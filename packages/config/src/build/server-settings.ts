import { joinHostPort } from '@lictor/base';
import { parseWrittenConfigEntry } from '@lictor/mesh/internal';
import {
  type ConfigEntry,
  DEFAULT_AUTOPILOT,
  DEV_RAFT_TIMING,
  type InputPlace,
  raftTiming,
  REQUEST_LIMIT_MODES,
  type RequestLimits,
} from '@lictor/protocol/internal';
import type { BuiltConfig, FirstReleaseSettings, ServerSettings } from '../built-config.ts';
import { hasPlaceholder } from '../source/references.ts';
import type { Origins, RawReader } from '../source/index.ts';
import { enforcedDefaultPolicy } from './acl.ts';
import { buildAutoConfigAuthorization } from './auto-config.ts';
import { buildCaConfig } from './connect-ca.ts';

/** How long a leader collects network coordinates. The short period of `-dev` lets `rtt` and `?near=` work soon after the start. */
const COORDINATE_PERIOD_MS = 5000;
const DEV_COORDINATE_PERIOD_MS = 100;

/** The settings that all agents have. */
export type CommonSettings = Omit<BuiltConfig, 'serverSettings' | keyof FirstReleaseSettings>;

/** Builds the settings that only a server has. `config` has those that all agents have. @throws InputError */
export function buildServerSettings(raw: RawReader, origins: Origins, config: CommonSettings, warnings: string[]): ServerSettings {
  const { devMode, advertiseAddress, bindAddress, ports, limits, datacenter, primaryDatacenter } = config;
  return {
    rpcAddress: joinHostPort(advertiseAddress, ports.server),
    grpcPort: Math.max(0, ports.grpc),
    grpcTlsPort: Math.max(0, ports.grpcTls),
    network: {
      rpcHost: bindAddress,
      rpcPort: ports.server,
      bootstrapExpect: config.bootstrapExpect,
      limits: { handshakeTimeoutMs: limits.rpcHandshakeTimeoutMs, maxConnectionsPerClient: limits.rpcMaxConnectionsPerClient },
    },
    isBootstrap: devMode || config.bootstrap,
    isReadReplica: isReadReplica(raw, config, warnings),
    raftTiming: devMode ? DEV_RAFT_TIMING : raftTiming(raw.integer('performance.raft_multiplier')),
    snapshotThreshold: raw.integer('raft_snapshot_threshold'),
    snapshotIntervalMs: raw.durationMs('raft_snapshot_interval'),
    trailingLogs: raw.integer('raft_trailing_logs'),
    rejoinAgeMaxMs: raw.durationMs('server_rejoin_age_max'),
    autopilot: {
      ...DEFAULT_AUTOPILOT,
      CleanupDeadServers: raw.boolean('autopilot.cleanup_dead_servers'),
      LastContactThreshold: raw.durationMs('autopilot.last_contact_threshold'),
      MaxTrailingLogs: raw.integer('autopilot.max_trailing_logs'),
      MinQuorum: raw.integer('autopilot.min_quorum'),
      ServerStabilizationTime: raw.durationMs('autopilot.server_stabilization_time'),
    },
    connectEnabled: config.connect.enabled,
    peeringEnabled: raw.boolean('peering.enabled'),
    autoEncryptAllowTls: config.autoEncrypt.allowTls,
    ...buildAutoConfigAuthorization(raw),
    caConfig: buildCaConfig(config.connect),
    defaultIntentionPolicy: config.defaultIntentionPolicy || enforcedDefaultPolicy(config),
    bootstrapConfigEntries: readBootstrapEntries(raw, origins),
    ...(raw.boolean('config_entries.replicate') && primaryDatacenter !== datacenter && { configEntrySource: primaryDatacenter }),
    coordinatePeriodMs: devMode ? DEV_COORDINATE_PERIOD_MS : COORDINATE_PERIOD_MS,
    requestLimits: readRequestLimits(raw, warnings),
  };
}

function isReadReplica(raw: RawReader, { server, devMode, bootstrap, bootstrapExpect }: CommonSettings, warnings: string[]): boolean {
  if (!raw.boolean('read_replica') && !raw.boolean('non_voting_server')) return false;
  const onlyJoins = server && !devMode && !bootstrap && bootstrapExpect === 0;
  if (!onlyJoins) warnings.push('read_replica has no effect: it needs a server without bootstrap and bootstrap_expect');
  return onlyJoins;
}

function readRequestLimits(raw: RawReader, warnings: string[]): RequestLimits {
  const key = 'limits.request_limits.mode';
  const written = raw.string(key) || 'disabled';
  const mode = REQUEST_LIMIT_MODES.find((known) => known === written) ?? 'disabled';
  if (mode !== written)
    warnings.push(`request limits are off: ${key} is ${JSON.stringify(written)}, and must be one of ${REQUEST_LIMIT_MODES.join(', ')}`);
  return { mode, readRate: raw.float('limits.request_limits.read_rate'), writeRate: raw.float('limits.request_limits.write_rate') };
}

const BOOTSTRAP = 'config_entries.bootstrap';

/** Reads `config_entries.bootstrap`, the entries that the leader writes when they are missing. @throws InputError */
function readBootstrapEntries(raw: RawReader, origins: Origins): readonly ConfigEntry[] {
  return raw.maps(BOOTSTRAP).flatMap((entry) => {
    if (hasPlaceholder(entry)) return [];
    const origin = origins.ofBlock(entry);
    return parseWrittenConfigEntry(entry, {
      placeOf: (steps): InputPlace => origin?.placeOf(steps) ?? { key: [BOOTSTRAP, ...steps].join('.') },
      literalOf: (steps) => origin?.literalOf(steps),
    });
  });
}

/** Builds the deprecated fields under which the first release exposed the server's settings. */
export function buildFirstReleaseSettings(raw: RawReader, settings: ServerSettings): FirstReleaseSettings {
  const { snapshotThreshold, snapshotIntervalMs, trailingLogs, rejoinAgeMaxMs, autopilot, bootstrapConfigEntries } = settings;
  return {
    raftMultiplier: raw.integer('performance.raft_multiplier'),
    raftSnapshots: { threshold: snapshotThreshold, intervalMs: snapshotIntervalMs, trailingLogs },
    serverRejoinAgeMaxMs: rejoinAgeMaxMs,
    autopilot: {
      cleanupDeadServers: autopilot.CleanupDeadServers,
      lastContactThresholdMs: autopilot.LastContactThreshold,
      maxTrailingLogs: autopilot.MaxTrailingLogs,
      minQuorum: autopilot.MinQuorum,
      serverStabilizationTimeMs: autopilot.ServerStabilizationTime,
    },
    configEntriesBootstrap: bootstrapConfigEntries,
  };
}
