import { joinHostPort, parseHostPortOr } from '@lictor/base';
import type { Member, MemberStatus } from '@lictor/protocol';

/** A server of this datacenter, as the servers' heartbeats describe it. */
export interface ServerMember {
  /** The node id, a UUID that never changes. Raft identifies the server by it. */
  readonly id: string;
  readonly name: string;
  readonly datacenter: string;
  /** `ip:port` of its RPC port, for Raft and forwarded calls. */
  readonly rpcAddress: string;
  /** How many servers it waits for before it bootstraps a cluster; 0: it never does. */
  readonly bootstrapExpect: number;
  /** Started with `-bootstrap`. */
  readonly isBootstrap: boolean;
  /** The API level that it reports: `1.21.0`. */
  readonly version: string;
  /** xDS ports, as the catalog shows them; 0 when off. */
  readonly grpcPort: number;
  readonly grpcTlsPort: number;
  /** The highest level of replicated features that it knows (`fsm/features.ts`). The first release does not send it, which means 0. */
  readonly featureLevel?: number;
  /** The cluster whose Raft log it holds; empty while it has no log. */
  readonly clusterId: string;
  readonly status: ServerStatus;
}

/** A server that leaves has left as soon as its heartbeats say so. */
export type ServerStatus = Exclude<MemberStatus, 'leaving'>;

/** The servers of this datacenter. */
export interface ServerDirectory {
  /** All servers, including this one, sorted by id. */
  members(): readonly ServerMember[];
  /** Called after each change; returns the unsubscriber. */
  onChange(listener: () => void): () => void;
  /** Marks a failed server as left, for an operator's `force-leave`. False when no server has the name. */
  forceLeave(name: string): boolean;
}

/** The gossip pool of this datacenter, with servers and clients. `GossipPool` of `@lictor/gossip` is one. */
export interface MemberPool {
  /** All members, including this one. */
  members(): readonly Member[];
  /** Called after each change, with the name of a member that was pruned or reaped; returns the unsubscriber. */
  onChange(listener: (removed?: string) => void): () => void;
}

/** The pool of a server without gossip: the servers are its only members. */
export function poolOfServers(directory: ServerDirectory): MemberPool {
  return { members: () => directory.members().map(toMember), onChange: (listener) => directory.onChange(listener) };
}

function toMember({ id, name, datacenter, rpcAddress, version, status, grpcPort, grpcTlsPort }: ServerMember): Member {
  const { host, port } = parseHostPortOr(rpcAddress, 0);
  return createMember({ id, name, datacenter, address: host, version, status, server: { rpcPort: port, grpcPort, grpcTlsPort } });
}

/** @deprecated Use `Member` of `@lictor/protocol`. */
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

/** @deprecated Use `MemberPool`. */
export interface NodeDirectory {
  members(): readonly NodeMember[];
  onChange(listener: (removed?: string) => void): () => void;
}

/** Turns a deprecated directory into a pool. */
export function poolOfNodes(nodes: NodeDirectory): MemberPool {
  return { members: () => nodes.members().map(createMember), onChange: (listener) => nodes.onChange(listener) };
}

function createMember({ id, name, datacenter, address, version, status, server }: NodeMember): Member {
  const ports = server && { port: `${server.rpcPort}`, grpc_port: `${server.grpcPort}`, grpc_tls_port: `${server.grpcTlsPort}` };
  const tags = { role: server === null ? 'node' : 'consul', dc: datacenter, build: `${version}:`, ...ports };
  // Without gossip there is neither a port nor a protocol version of it.
  return { id, name, address: joinHostPort(address, 0), tags, status, protocolVersion: 0 };
}
