import type { Random } from '@lictor/base';
import type { Message, TransportHandler } from '@lictor/raft/internal';
import type { ServedCall, ServerHeartbeat } from '@lictor/server/internal';
import type { Owner, Scheduler } from '../time/scheduler.ts';
import type { Links } from './links.ts';

/** A server process and its listeners. */
export interface Host {
  /** The number of its machine. */
  readonly slot: number;
  readonly nodeId: string;
  readonly owner: Owner;
  serve: ServedCall | undefined;
  /** Answers client agents, whose calls a server also forwards. */
  serveAgents?: ServedCall;
  /** Whether this is the host of a client agent. */
  isAgent?: boolean;
  /** When the last answer to one of its calls has arrived. */
  answeredMs?: number;
  answerHeartbeat: ((heartbeat: ServerHeartbeat) => ServerHeartbeat) | undefined;
  raft: { readonly clusterId: string; readonly handler: TransportHandler } | undefined;
  /** Called when the process ends, so that calls to it fail. */
  readonly onGone: Set<() => void>;
}

export interface MessageObserver {
  sent(host: Host, message: Message): void;
  received(host: Host, message: Message): void;
  /** A server has accepted a heartbeat, and its answer has arrived. */
  answered(heartbeat: ServerHeartbeat, answer: ServerHeartbeat): void;
  /** The server has joined this cluster. */
  joined(host: Host, clusterId: string): void;
}

/** The network that all hosts share. */
export interface VirtualNetwork {
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly links: Links;
  readonly observer: MessageObserver;
  /** The addresses at which every server first looks for others. */
  readonly seeds: readonly string[];
  /** The hosts by `ip:port`. */
  readonly hosts: Map<string, Host>;
}

export function createHost(slot: number, nodeId: string, owner: Owner): Host {
  return { slot, nodeId, owner, serve: undefined, answerHeartbeat: undefined, raft: undefined, onGone: new Set() };
}

export function rpcAddressOf(slot: number): string {
  return `10.0.0.${slot}:8300`;
}

/** Returns the host that now listens at this address, if any. */
export function hostAt(network: VirtualNetwork, address: string): Host | undefined {
  const host = network.hosts.get(address);
  return host?.owner.isDead === false ? host : undefined;
}

/** Returns the machine number of an address `10.0.0.<slot>:<port>`. */
export function slotOf(address: string): number {
  return Number(address.slice(address.lastIndexOf('.') + 1, address.indexOf(':')));
}

/** Removes the host of an ended process. */
export function detach(network: VirtualNetwork, host: Host): void {
  host.raft = undefined;
  for (const [address, listening] of network.hosts) if (listening === host) network.hosts.delete(address);
  for (const gone of host.onGone) gone();
  host.onGone.clear();
}
