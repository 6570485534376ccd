/** A server of another datacenter, or any of them without `node`. */
export interface FederatedServer {
  readonly datacenter: string;
  readonly node?: string;
}

/** A message of WAN gossip. Only a stream has an answer. */
export interface GossipMessage {
  readonly kind: 'packet' | 'stream';
  /** The sender's `ip:port` in the pool, since the connection shows only the gateway's. */
  readonly from: string;
  readonly bytes: Uint8Array;
}

/** @throws LictorError */
export type SendGossip = (to: FederatedServer, message: GossipMessage, signal: AbortSignal) => Promise<Uint8Array | undefined>;

/** The WAN pool of a server that reaches other datacenters through their mesh gateways. Gateways are written as `host:port`. */
export interface GatewayFederation {
  gatewaysOf(datacenter: string): readonly string[];
  /** Tells the other datacenters about the gateways of this one. */
  announce(gateways: readonly string[]): void;
  /** Gives the pool its way to other datacenters. The pool starts before the server, which owns the connections. */
  attach(send: SendGossip): void;
  receive(message: GossipMessage): Promise<Uint8Array | undefined>;
}
