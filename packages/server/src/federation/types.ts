/** A server of another datacenter. Without `node` it means any server of that datacenter. */
export interface FederatedServer {
  readonly datacenter: string;
  readonly node?: string;
}

/** A message of WAN gossip. Only a stream has an answer. */
export interface GossipMessage {
  readonly kind: 'packet' | 'stream';
  /** The sender's `ip:port` in the WAN pool. The connection shows only the address of the mesh gateway. */
  readonly from: string;
  readonly bytes: Uint8Array;
}

/** Sends a gossip message through a mesh gateway, and resolves with the reply to a stream. @throws LictorError */
export type SendGossip = (to: FederatedServer, message: GossipMessage, signal: AbortSignal) => Promise<Uint8Array | undefined>;

/** The WAN pool of a server that reaches other datacenters through their mesh gateways. Gateways are written as `host:port`. */
export interface GatewayFederation {
  /** Returns the mesh gateways through which the servers of a datacenter are reached. */
  gatewaysOf(datacenter: string): readonly string[];
  /** Tells the other datacenters about the gateways of this one. */
  announce(gateways: readonly string[]): void;
  /**
   * Gives the pool the function that sends to other datacenters. It comes late because the pool starts before the server, which owns the
   * connections.
   */
  attach(send: SendGossip): void;
  /** Delivers a message from another datacenter to the pool, and resolves with the reply to a stream. */
  receive(message: GossipMessage): Promise<Uint8Array | undefined>;
}
