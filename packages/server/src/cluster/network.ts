import type { CallOptions } from '@lictor/protocol/internal';
import type { Transport } from '@lictor/raft/internal';
import type { RemoteCalls } from '../forward/forwarder.ts';
import type { MeshTrust, RpcTlsMaterial } from '../tls/index.ts';
import type { ServerDiscovery } from './discovery.ts';

/** Serves one call that arrived over the network, and resolves with the whole reply. */
export type ServedCall = (call: { readonly method: string; readonly request: unknown; readonly options: CallOptions }) => Promise<unknown>;

/** Maps a server's address (`host:port`) to the one to connect to. Tests put relays there that cut or slow the link. */
export type RouteTo = (address: string) => string;

export interface CallHandlers {
  /** Calls of other servers, which this server answers itself or refuses. */
  readonly ofServers: ServedCall;
  /** Calls of client agents, which may be forwarded to the leader. */
  readonly ofAgents: ServedCall;
  /** Calls of agents without a client certificate. */
  readonly ofUnauthenticated: ServedCall;
}

/** The TLS settings of the RPC port that concern agents with certificates from `auto_encrypt`. */
export interface AgentAdmission {
  readonly verifiesServerHostname: boolean;
  /** PEM of the CAs that issued the servers' own certificates. */
  readonly caPems: readonly string[];
  /** Accepts client agents with certificates of the mesh's CA on new connections. @throws LictorError */
  trustMesh(mesh: MeshTrust): void;
}

/** A server's listeners and connections to the other servers: gRPC in production, virtual in simulations. */
export interface ClusterNetwork {
  readonly discovery: ServerDiscovery;
  readonly remote: RemoteCalls;
  /** Absent without TLS. */
  readonly admission?: AgentAdmission;
  /** Calls to servers of another datacenter, which answer them like the calls of their agents. */
  readonly toDatacenter: (datacenter: string) => RemoteCalls;
  /** The Raft transport to the other servers of a cluster. */
  createTransport(clusterId: string): Transport;
  /** Sets the handlers of incoming calls; has to be called before `listen`. */
  serve(handlers: CallHandlers): void;
  /** @throws LictorError when a port is taken */
  listen(): Promise<void>;
  /**
   * Uses other certificates and CAs for new connections. Without `material` the files are read again.
   * @throws LictorError when the new certificates cannot be used; the old ones then stay in use
   */
  reloadTls(material?: RpcTlsMaterial): void;
  /** Refuses new calls; resolves when the calls in progress have ended, or after a time limit. */
  drain(): Promise<void>;
  stop(): Promise<void>;
}
