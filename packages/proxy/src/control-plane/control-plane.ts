import type { ReportDelivery } from '@lictor/mesh/internal';
import type { AuditScope, CaRoots, CheckServiceNode, ConnectProxyConfig, Intention, IssuedCert } from '@lictor/protocol';
import type { ProxySnapshot, ProxySnapshotRequest, TrafficReport } from '@lictor/protocol/internal';

/** The result of a read that can block: when its `cursor` is passed back, the next read returns after a change, or after minutes. */
export interface Reading<T> {
  readonly value: T;
  /** An opaque position: an index, a content hash, or the content itself. */
  readonly cursor: string;
  /** The agent sent no index, so the next read returns at once. */
  readonly isUnindexed?: boolean;
}

export type Read<T> = (cursor: string | undefined, signal: AbortSignal) => Promise<Reading<T>>;

/** The proxy's own registration, as GET /v1/agent/service/:id shows it. */
export interface ProxyRegistration {
  readonly id: string;
  readonly kind: string;
  readonly address: string;
  readonly port: number;
  readonly proxy: ConnectProxyConfig;
}

export interface IntentionSet {
  /** The intentions that name the service as destination, highest precedence first. */
  readonly intentions: readonly Intention[];
  /** Whether a connection is allowed when no intention matches. */
  readonly defaultAllow: boolean;
  readonly audit?: AuditScope | undefined;
}

export interface AuthorizeReply {
  readonly authorized: boolean;
  readonly reason: string;
}

/** The service that `-register` registers for a proxy that is configured by flags. */
export interface SelfRegistration {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly destination: string;
  readonly checkId: string;
}

/**
 * What a proxy needs from its agent. Every method rejects with an Error whose message can be logged. Reads must not retry: the watch
 * that called them does.
 */
export interface ControlPlane {
  /**
   * Reads all that the proxy needs over one stream. The value is undefined when the agent has no such stream. The proxy then uses the reads
   * below, and carries TCP only.
   */
  readSnapshots?(request: ProxySnapshotRequest): Read<ProxySnapshot | undefined>;
  readRegistration(proxyId: string): Read<ProxyRegistration>;
  readRoots(): Read<CaRoots>;
  readLeaf(service: string): Read<IssuedCert>;
  readIntentions(destination: string): Read<IntentionSet>;
  /** Reads the passing instances that accept mTLS for `service`. An empty datacenter means the agent's own. */
  readInstances(service: string, datacenter: string): Read<readonly CheckServiceNode[]>;
  /** Executes a prepared query and returns the mesh instances that it finds, none if the query does not exist. It cannot block. */
  executeQuery(nameOrId: string, datacenter: string, signal: AbortSignal): Promise<readonly CheckServiceNode[]>;
  /** Asks the agent to decide, for the time until intentions have been read. */
  authorize(target: string, clientCertUri: string, clientCertSerial: string): Promise<AuthorizeReply>;
  /** Makes a Lictor agent run the proxy's checks now. Does nothing at a Consul agent. */
  reportReady(proxyId: string): Promise<void>;
  /** Tells the agent who has called. */
  reportTraffic?(report: TrafficReport, signal: AbortSignal): Promise<ReportDelivery>;
  register(registration: SelfRegistration): Promise<void>;
  passCheck(checkId: string): Promise<void>;
  deregister(serviceId: string): Promise<void>;
}
