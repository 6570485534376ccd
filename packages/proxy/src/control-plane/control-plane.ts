import type { ReportDelivery } from '@lictor/mesh/internal';
import type {
  AuditScope,
  CaRoots,
  CheckServiceNode,
  ConnectProxyConfig,
  Intention,
  IssuedCert,
  ProxySnapshot,
  ProxySnapshotRequest,
  StrictService,
  TrafficReport,
} from '@lictor/protocol/internal';

/**
 * The result of a blocking read. When its `cursor` is passed back, the next read returns after a change, or after some minutes without one.
 */
export interface Reading<T> {
  readonly value: T;
  /** An opaque position: an index, a content hash, or the content itself. */
  readonly cursor: string;
  /** The agent sent no index, so the next read returns at once. */
  readonly isUnindexed?: boolean;
}

/** One round of a blocking query. It returns at once without a cursor, and otherwise waits for a change since that cursor. */
export type Read<T> = (cursor: string | undefined, signal: AbortSignal) => Promise<Reading<T>>;

/** The proxy's own registration, as GET /v1/agent/service/:id shows it. */
export interface ProxyRegistration {
  /** The service ID of the proxy. */
  readonly id: string;
  /** The service kind, which is `connect-proxy` for a sidecar. */
  readonly kind: string;
  /** The address that callers dial. Empty means the node's address. */
  readonly address: string;
  /** The port that callers dial. */
  readonly port: number;
  /** The `Proxy` block, with the destination service, the upstreams and the settings. */
  readonly proxy: ConnectProxyConfig;
}

export interface IntentionSet {
  /** The intentions that name the service as destination, highest precedence first. */
  readonly intentions: readonly Intention[];
  /** Whether a connection is allowed when no intention matches. */
  readonly defaultAllow: boolean;
  /**
   * Set in audit mode, where denials are only reported. It names the config entry that turned the mode on. Default: denials are enforced.
   */
  readonly audit?: AuditScope | undefined;
}

/** The agent's verdict on one caller, with the rule that decided it. */
export interface AuthorizeReply {
  readonly authorized: boolean;
  readonly reason: string;
}

/** The service that `-register` registers for a proxy that is configured by flags. */
export interface SelfRegistration {
  /** The service ID to register the proxy under. */
  readonly id: string;
  /** The service name of the proxy itself, such as `web-proxy`. */
  readonly name: string;
  /** The address at which callers reach the public listener. Empty means the node's address. */
  readonly address: string;
  /** The port at which callers reach the public listener. */
  readonly port: number;
  /** The name of the service that the proxy represents. */
  readonly destination: string;
  /** The ID of the 30-second TTL check that the proxy keeps passing. */
  readonly checkId: string;
}

/**
 * What a proxy needs from its agent. Every method rejects with an Error whose message can be logged. Reads must not retry: the watch
 * that called them does.
 */
export interface ControlPlane {
  /**
   * Reads the proxy's whole configuration as a stream of snapshots. When this method is absent, or its value is undefined because the agent
   * has no such stream, the proxy uses the separate reads below and carries TCP only.
   */
  readSnapshots?(request: ProxySnapshotRequest): Read<ProxySnapshot | undefined>;
  /** Returns the reason when an error of `readSnapshots` means that the token is refused. Default: the HTTP API's refusals are recognised. */
  refusalOf?(error: unknown): string | undefined;
  /** Reads the proxy's own registration. */
  readRegistration(proxyId: string): Read<ProxyRegistration>;
  /** Reads the CA roots that the mesh trusts. */
  readRoots(): Read<CaRoots>;
  /** Reads the service's leaf certificate with its private key. */
  readLeaf(service: string): Read<IssuedCert>;
  /** Reads the intentions that apply to calls to the destination. */
  readIntentions(destination: string): Read<IntentionSet>;
  /** Reads the passing instances that accept mTLS for `service`. An empty datacenter means the agent's own. */
  readInstances(service: string, datacenter: string): Read<readonly CheckServiceNode[]>;
  /** Executes a prepared query and returns the mesh instances that it finds, none if the query does not exist. It cannot block. */
  executeQuery(nameOrId: string, datacenter: string, signal: AbortSignal): Promise<readonly CheckServiceNode[]>;
  /** Returns the services that accept only mutual TLS at a port of an instance. Without this method a denied call to it leaves unchanged. */
  lookUpInstance?(host: string, port: number, signal: AbortSignal): Promise<readonly StrictService[]>;
  /** Asks the agent whether a caller may connect. The proxy uses this while it does not know the intentions. */
  authorize(target: string, clientCertUri: string, clientCertSerial: string): Promise<AuthorizeReply>;
  /** Makes a Lictor agent run the proxy's checks now. Does nothing at a Consul agent. */
  reportReady(proxyId: string): Promise<void>;
  /** Reports which services have called and what the intentions decided. Without this method no traffic is reported. */
  reportTraffic?(report: TrafficReport, signal: AbortSignal): Promise<ReportDelivery>;
  /** Registers a proxy that is configured by flags, with its TTL check. */
  register(registration: SelfRegistration): Promise<void>;
  /** Marks that TTL check as passing. */
  passCheck(checkId: string): Promise<void>;
  /** Removes the service that `register` registered. */
  deregister(serviceId: string): Promise<void>;
}
