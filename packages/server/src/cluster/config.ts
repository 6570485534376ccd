import { API_VERSION } from '@lictor/protocol/internal';
import { FEATURE_LEVEL } from '../fsm/features.ts';
import { type CallsConfig, DEFAULT_CALLS_CONFIG } from '../rpc/calls.ts';
import type { RpcTlsConfig } from '../tls/index.ts';

/** How a server describes itself to the others, and how it reaches them. Durations are in ms. */
export interface ClusterConfig extends CallsConfig {
  /** The name of this server's node, unique in its datacenter. Default: `server`. */
  readonly nodeName: string;
  /** The version of Consul's API that this server reports. Default: `API_VERSION` of `@lictor/protocol`. */
  readonly version: string;
  /**
   * The highest feature level that this server announces. Default: the highest that this version supports. Tests lower it to act as an
   * earlier version.
   */
  readonly featureLevel: number;
  /** The plain gRPC port of the agent, which the catalog's `consul` service shows. Default: 0, for none. */
  readonly grpcPort: number;
  /** The agent's gRPC port with TLS, which the catalog shows and peers dial. Default: 0, for none. */
  readonly grpcTlsPort: number;
  /** The RPC port and the settings for finding a cluster. Default: null, a single server that no other can join. */
  readonly network: NetworkConfig | null;
  /**
   * The time in ms between two heartbeats, by which servers learn the members of the cluster and whether they are alive. Raft has separate
   * heartbeats. Default: 1,000.
   */
  readonly serverHeartbeatIntervalMs: number;
  /** The time in ms for which a leaving server still answers calls, so that clients can move to another one. Default: 5,000. */
  readonly leaveDrainMs: number;
}

export const DEFAULT_CLUSTER_CONFIG: ClusterConfig = {
  ...DEFAULT_CALLS_CONFIG,
  nodeName: 'server',
  version: API_VERSION,
  featureLevel: FEATURE_LEVEL,
  grpcPort: 0,
  grpcTlsPort: 0,
  network: null,
  serverHeartbeatIntervalMs: 1000,
  leaveDrainMs: 5000,
};

/** The network of a server: its RPC port, and how it finds its cluster. */
export interface NetworkConfig {
  /** The IP address to which the RPC port is bound. The port carries Raft, heartbeats and calls. */
  readonly rpcHost: string;
  /** The TCP port to bind. */
  readonly rpcPort: number;
  /**
   * The number of servers that must be alive before they bootstrap a cluster (`bootstrap_expect`). With 0 and `isBootstrap: false`, the
   * server only joins an existing cluster.
   */
  readonly bootstrapExpect: number;
  /**
   * The limits of the RPC port, where 0 means no limit: the time in ms until a new connection must send its first byte (default: 5,000),
   * and the number of connections from one address (default: 100).
   */
  readonly limits?: { readonly handshakeTimeoutMs: number; readonly maxConnectionsPerClient: number };
  /** The certificates and the rules of verification for the RPC port; null for plain text. */
  readonly tls: RpcTlsConfig | null;
}
