import { API_VERSION, DEFAULT_AUTOPILOT, raftTiming } from '@lictor/protocol/internal';
import type { ClusterConfig } from './cluster/config.ts';
import type { RaftConsensusConfig } from './consensus/index.ts';
import { FEATURE_LEVEL } from './fsm/features.ts';
import type { LeaderConfig } from './leader/leader.ts';
import type { CallsConfig } from './rpc/calls.ts';
import { NO_REQUEST_LIMITS } from './rpc/request-limiter.ts';

/** The complete, frozen configuration of a server. Durations are in ms. */
export interface ServerConfig extends ClusterConfig, RaftConsensusConfig, LeaderConfig, CallsConfig {
  /** The folder for the Raft log and snapshots. Default: null, which keeps everything in memory, as `-dev` does. */
  readonly dataDir: string | null;
}

/** Consul's defaults. */
export const DEFAULT_SERVER_CONFIG: ServerConfig = {
  datacenter: 'dc1',
  domain: 'consul.',
  altDomain: '',
  nodeName: 'server',
  nodeId: '',
  rpcAddress: '127.0.0.1:8300',
  version: API_VERSION,
  featureLevel: FEATURE_LEVEL,
  grpcPort: 0,
  grpcTlsPort: 0,
  dataDir: null,
  network: null,
  isBootstrap: true,
  isReadReplica: false,
  serverHeartbeatIntervalMs: 1000,
  raftTiming: raftTiming(5),
  rpcHoldMs: 7000,
  leaveDrainMs: 5000,
  rejoinAgeMaxMs: 7 * 24 * 3_600_000,
  autopilot: DEFAULT_AUTOPILOT,
  connectEnabled: true,
  peeringEnabled: true,
  autoEncryptAllowTls: false,
  autoConfigAuthorization: null,
  acl: null,
  requestLimits: NO_REQUEST_LIMITS,
  caConfig: null,
  defaultIntentionPolicy: 'allow',
  bootstrapConfigEntries: [],
  configEntrySource: '',
  sessionTtlMinMs: 10_000,
  coordinatePeriodMs: 5000,
  tombstoneTtlMs: 15 * 60_000,
  tombstoneGranularityMs: 30_000,
  defaultQueryTimeMs: 300_000,
  maxQueryTimeMs: 600_000,
  snapshotThreshold: 16_384,
  snapshotIntervalMs: 30_000,
  trailingLogs: 10_240,
};

export interface ServerConfigOverrides extends Partial<ServerConfig> {
  /** @deprecated Use `serverHeartbeatIntervalMs`. */
  readonly greetEveryMs?: number;
}

/** Completes a configuration with the defaults. Unknown keys are left out, so a caller may pass all settings of an agent. */
export function createServerConfig({ greetEveryMs, ...overrides }: ServerConfigOverrides = {}): ServerConfig {
  const renamed = greetEveryMs === undefined ? {} : { serverHeartbeatIntervalMs: greetEveryMs };
  const own = Object.fromEntries(Object.entries(overrides).filter(([name]) => name in DEFAULT_SERVER_CONFIG));
  return Object.freeze({ ...DEFAULT_SERVER_CONFIG, ...renamed, ...own });
}
