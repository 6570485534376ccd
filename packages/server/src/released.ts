// The public forms of the server's types and factories. They accept what programs for earlier releases pass, and complete it once.
import type { Authorizer } from '@lictor/mesh/internal';
import type { Secret } from '@lictor/protocol/internal';
import { createMember, type MemberPool, type NodeMember } from './cluster/directory.ts';
import * as config from './config.ts';
import type * as consensus from './consensus/index.ts';
import * as server from './server.ts';

type Optional<Type, Key extends keyof Type> = Omit<Type, Key> & Partial<Pick<Type, Key>>;

/** The options that the releases require. This list never grows, so every later option is optional. */
type RequiredOption =
  | 'autoEncryptAllowTls'
  | 'autopilot'
  | 'bootstrapConfigEntries'
  | 'caConfig'
  | 'connectEnabled'
  | 'coordinatePeriodMs'
  | 'dataDir'
  | 'datacenter'
  | 'defaultIntentionPolicy'
  | 'defaultQueryTimeMs'
  | 'grpcPort'
  | 'grpcTlsPort'
  | 'isBootstrap'
  | 'leaveDrainMs'
  | 'maxQueryTimeMs'
  | 'network'
  | 'nodeId'
  | 'nodeName'
  | 'raftTiming'
  | 'rejoinAgeMaxMs'
  | 'rpcAddress'
  | 'rpcHoldMs'
  | 'serverHeartbeatIntervalMs'
  | 'sessionTtlMinMs'
  | 'snapshotIntervalMs'
  | 'snapshotThreshold'
  | 'tombstoneGranularityMs'
  | 'tombstoneTtlMs'
  | 'trailingLogs'
  | 'version';

/** The frozen configuration of a server. Durations are in ms. */
export interface ServerConfig extends Optional<config.ServerConfig, Exclude<keyof config.ServerConfig, RequiredOption>> {}

export interface ServerConfigOverrides extends Partial<ServerConfig> {
  /** @deprecated Use `serverHeartbeatIntervalMs`. */
  readonly greetEveryMs?: number;
}

/** The replicated log as the server sees it. */
export interface Consensus extends Optional<consensus.Consensus, 'isApplying' | 'isCatchingUp' | 'isOutdated' | 'logFault'> {}

/** One server of a cluster: its replicated state, its RPC endpoints and its leader tasks. */
export interface Server extends Optional<Omit<server.Server, 'consensus'>, 'setRequestLimits' | 'vitals'> {
  /** The replicated log, which also tells who leads. */
  readonly consensus: Consensus;
}

/** The ports of a server, and optional replacements for its connections to the outside. */
export interface ServerDeps extends server.ServerDeps {
  /** @deprecated Use `pool`. */
  readonly nodes?: NodeDirectory;
  /** @deprecated Use `tokens`, whose changes also reach blocked queries. */
  readonly resolveToken?: (token: Secret) => Authorizer;
}

/** @deprecated Use `MemberPool`. */
export interface NodeDirectory {
  members(): readonly NodeMember[];
  onChange(listener: (removed?: string) => void): () => void;
}

/** Consul's defaults. */
export const DEFAULT_SERVER_CONFIG: ServerConfig = config.DEFAULT_SERVER_CONFIG;

/** Completes a configuration with the defaults. Unknown keys are left out, so a caller may pass all settings of an agent. */
export const createServerConfig: (overrides?: ServerConfigOverrides) => ServerConfig = completeOverrides;

export function completeOverrides({ greetEveryMs, ...overrides }: ServerConfigOverrides = {}): config.ServerConfig {
  return config.createServerConfig({ ...(greetEveryMs !== undefined && { serverHeartbeatIntervalMs: greetEveryMs }), ...overrides });
}

/**
 * Creates a server, which does nothing before `start`.
 * @throws LictorError `invalid-argument` for invalid dependencies, such as a CA provider named `consul`
 */
export function createServer(settings: ServerConfig, deps: ServerDeps): Server {
  const { nodes, resolveToken } = deps;
  const pool = deps.pool ?? (nodes && poolOfNodes(nodes));
  // The ACL system takes precedence over `resolveToken`, but not over `tokens`.
  const tokens = deps.tokens ?? (resolveToken && !settings.acl ? { resolve: resolveToken } : undefined);
  const adapted = pool === deps.pool && tokens === deps.tokens ? deps : { ...deps, ...(pool && { pool }), ...(tokens && { tokens }) };
  return server.createServer(config.createServerConfig(settings), adapted);
}

/** Turns a deprecated directory into a pool. */
export function poolOfNodes(nodes: NodeDirectory): MemberPool {
  return { members: () => nodes.members().map(createMember), onChange: (listener) => nodes.onChange(listener) };
}
