/** One item of GET /v1/agent/lictor/proxies: what an agent knows about the configuration of a proxy, a gateway or a native program. */
export interface ProxyReport {
  /** Empty for a program without a registered proxy. */
  readonly ProxyID: string;
  /** The node on which it is registered. */
  readonly Node: string;
  readonly Service: string;
  /**
   * - `current`: it has the newest configuration
   * - `pending`: the agent waits for the servers, or for the proxy's answer
   * - `rejected`: it has refused some resources
   * - `failed`: the newest configuration cannot be built, and it keeps the one before
   * - `disconnected`: it is registered with this agent, and has no stream
   */
  readonly State: 'current' | 'pending' | 'rejected' | 'failed' | 'disconnected';
  readonly Stream: ProxyStream | null;
  /**
   * When the proxy's configuration last changed, and when the proxy last caught up with it (RFC 3339). Each is empty before the first time.
   */
  readonly ChangedAt: string;
  readonly SyncedAt: string;
  readonly Resources: readonly ProxyResources[];
  readonly Rejections: readonly ProxyRejection[];
  /** Why the configuration cannot be built, or empty. */
  readonly Error: string;
  readonly Warnings: readonly string[];
}

export interface ProxyStream {
  /** The two variants of ADS, or the stream of snapshots that the built-in proxy and the SDK use. */
  readonly Protocol: 'delta' | 'sotw' | 'snapshot';
  /** The name and version that the proxy reports. */
  readonly Software: string;
  readonly Address: string;
  readonly ConnectedAt: string;
}

/** The resources of one kind, such as `clusters`, that an Envoy has accepted. */
export interface ProxyResources {
  readonly Kind: string;
  readonly Count: number;
  /** A hash of their contents, which is the same on every agent. */
  readonly Version: string;
  /** The time of the last ACK on this stream, or empty. */
  readonly AcknowledgedAt: string;
}

/** A NACK that is still in force. */
export interface ProxyRejection {
  readonly Kind: string;
  readonly Names: readonly string[];
  /** Envoy's error message. */
  readonly Detail: string;
  /** The config entries and fields to which the message points. */
  readonly Causes: readonly string[];
}
