import { joinHostPort, parseHostPortOr } from '@lictor/base';
import type { Member, MemberStatus } from '@lictor/protocol/internal';

/** A server of this datacenter, as the servers' heartbeats describe it. */
export interface ServerMember {
  /** The node id, a UUID that never changes. Raft identifies the server by it. */
  readonly id: string;
  readonly name: string;
  readonly datacenter: string;
  /** The `ip:port` of the server's RPC port, for Raft and forwarded calls. */
  readonly rpcAddress: string;
  /** The number of servers that this server waits for before it bootstraps a cluster; 0 when it only joins an existing one. */
  readonly bootstrapExpect: number;
  /** Whether the server was started with `-bootstrap`. */
  readonly isBootstrap: boolean;
  /** The version of Consul's API that the server reports, for example `1.21.0`. */
  readonly version: string;
  /** xDS ports, as the catalog shows them; 0 when off. */
  readonly grpcPort: number;
  readonly grpcTlsPort: number;
  /**
   * The highest feature level that the server supports (`fsm/features.ts`). The first release does not send the field, which means level 0.
   */
  readonly featureLevel?: number;
  /** The id of the cluster whose Raft log the server holds; empty while it has no log. */
  readonly clusterId: string;
  readonly status: ServerStatus;
}

/** The status of a server. There is no `leaving`: a server counts as `left` as soon as its heartbeats announce that it leaves. */
export type ServerStatus = Exclude<MemberStatus, 'leaving'>;

/** The servers of this datacenter. */
export interface ServerDirectory {
  /** All servers, including this one, sorted by id. */
  members(): readonly ServerMember[];
  /** Calls the listener after each change of the members. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
  /** Marks a failed server as left, for an operator's `force-leave`. False when no server has the name. */
  forceLeave(name: string): boolean;
}

/** The gossip pool of this datacenter, with servers and clients. `GossipPool` of `@lictor/gossip` is one. */
export interface MemberPool {
  /** All members, including this one. */
  members(): readonly Member[];
  /** Calls the listener after each change, with the member's name when one was pruned or reaped. Returns a function that unsubscribes. */
  onChange(listener: (removed?: string) => void): () => void;
  /** Whether the node was a living member when this server last stopped. Default: false. */
  wasMember?(name: string): boolean;
}

/** The pool of a server without gossip: the servers are its only members. */
export function poolOfServers(directory: ServerDirectory): MemberPool {
  return { members: () => directory.members().map(toMember), onChange: (listener) => directory.onChange(listener) };
}

function toMember({ id, name, datacenter, rpcAddress, version, status, grpcPort, grpcTlsPort }: ServerMember): Member {
  const { host, port } = parseHostPortOr(rpcAddress, 0);
  return createMember({ id, name, datacenter, address: host, version, status, server: { rpcPort: port, grpcPort, grpcTlsPort } });
}

/** What is known of a member that does not gossip. */
export interface NodeMember {
  readonly id: string;
  readonly name: string;
  readonly datacenter: string;
  /** IP address. */
  readonly address: string;
  readonly version: string;
  readonly status: ServerStatus;
  /** Null for a client. Ports are 0 when off. */
  readonly server: { readonly rpcPort: number; readonly grpcPort: number; readonly grpcTlsPort: number } | null;
}

export function createMember({ id, name, datacenter, address, version, status, server }: NodeMember): Member {
  const ports = server && { port: `${server.rpcPort}`, grpc_port: `${server.grpcPort}`, grpc_tls_port: `${server.grpcTlsPort}` };
  const tags = { role: server === null ? 'node' : 'consul', dc: datacenter, build: `${version}:`, ...ports };
  // A member that does not gossip has no gossip port and no gossip protocol version, so both are 0.
  return { id, name, address: joinHostPort(address, 0), tags, status, protocolVersion: 0 };
}
