import type { AgentStats, HttpsIdentity, SniService } from '@lictor/api/internal';
import type { Metrics } from '@lictor/base';
import type { RuntimeConfig } from '@lictor/config/internal';
import type { GossipPool } from '@lictor/gossip';
import type { CaProviderFactory } from '@lictor/pki/internal';
import type { TlsMaterial } from '@lictor/pki/tls';
import type { Secret, ServerRpc, ServerVitals } from '@lictor/protocol/internal';
import type {
  Consensus,
  DatacenterDirectory,
  GatewayFederation,
  GossipKeyrings,
  ServerConfig,
  ServerConfigOverrides,
} from '@lictor/server/internal';
import type { CommonDeps } from '../deps.ts';
import type { StoredSettings } from '../settings/resolve-config.ts';
import type { SystemAdapters } from '../system-adapters.ts';

/** How fast servers find each other and elect a leader. */
export type ServerTiming = Pick<ServerConfig, 'raftTiming'> & Pick<ServerConfigOverrides, 'serverHeartbeatIntervalMs' | 'greetEveryMs'>;

export interface RoleDeps extends CommonDeps {
  readonly metrics: Metrics;
  /** Undefined for a development server without gossip. */
  readonly lan: GossipPool | undefined;
  /** Whether the node was a living member of the LAN pool when this agent last ran. */
  readonly wasMember?: ((name: string) => boolean) | undefined;
  /** Undefined without a WAN pool. */
  readonly datacenters: DatacenterDirectory | undefined;
  /** Present when other datacenters are reached through their mesh gateways. */
  readonly federation?: GatewayFederation | undefined;
  readonly keyrings: GossipKeyrings | undefined;
  /** Returns the configuration after the last reload, which may have new credentials. */
  readonly currentConfig: () => RuntimeConfig;
  /** Returns the token for the agent's own calls. */
  readonly agentToken: () => Secret;
  /** Reads the configured tokens again, for a client that waits for its first certificate and so cannot reload yet. */
  readonly rereadTokens?: (() => void) | undefined;
  /** Returns the token with which a server reads from the primary datacenter. */
  readonly replicationToken: () => Secret;
  /** The settings that this agent has fetched, and the way to put a renewed token among them into use. */
  readonly fetched?: { readonly stored: StoredSettings; readonly useAgentToken: (token: Secret) => void } | undefined;
  /** Undefined keeps the timing of the configuration. */
  readonly serverTiming: ServerTiming | undefined;
  /** A server's CA providers besides the built-in one. */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
  readonly machine: SystemAdapters;
  /** The contents of the TLS files for calls between agents. */
  readonly rpcTls: TlsMaterial;
}

/** The part of an agent that differs between a server and a client of the servers. */
export interface NodeRole {
  /** Carries the agent's calls to the servers. */
  readonly rpc: ServerRpc;
  /** The number of sidecars and gateways in a server's catalog. */
  readonly countProxies?: () => number;
  /** The current leader and its changes. Only servers have this member. */
  readonly leader?: Pick<Consensus, 'leaderAddress' | 'onLeaderChange'>;
  /** The certificate for HTTPS, when a client gets it from the servers. */
  readonly httpsIdentity?: HttpsIdentity;
  /** A service of the role that shares `ports.grpc_tls`. */
  readonly sniService?: SniService;
  /** Resolves with the reason when a server cannot go on. */
  readonly failed?: Promise<Error>;
  /** What a server knows of its disk and memory. */
  readonly vitals?: () => ServerVitals | undefined;
  /** Starts the role. @throws LictorError `cancelled` when `signal` aborts while a client waits for its first certificate */
  start(signal?: AbortSignal): Promise<void>;
  /** Leaves the cluster for good. */
  leave(): Promise<void>;
  stop(): Promise<void>;
  /** Applies a new configuration and its certificates. @throws LictorError for certificates that cannot be used */
  reload(config: RuntimeConfig, rpcTls: TlsMaterial): void;
  /** Calls `listener` when new servers are found. Returns the function that unsubscribes it. */
  onServersFound(listener: () => void): () => void;
  /** Returns the role's sections of the output of `lictor info`. */
  stats(): AgentStats;
}
