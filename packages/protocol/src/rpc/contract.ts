import type {
  AutopilotConfiguration,
  AutopilotFields,
  AutopilotState,
  CaConfiguration,
  CaConfigurationRequest,
  CaRoots,
  ChainOverrides,
  CheckServiceNode,
  CheckStatus,
  ConfigEntry,
  ConfigEntryChange,
  Coordinate,
  CoordinateUpdateRequest,
  DeregisterRequest,
  DiscoveryChain,
  EdgeConfig,
  EdgeKind,
  FiredEvent,
  GatewayService,
  HealthCheck,
  Intention,
  IntentionRequest,
  MatchedIntention,
  IssuedCert,
  KeyringOperation,
  KeyringReport,
  KvEntry,
  KvOperation,
  KvWrite,
  Node,
  NodeCoordinate,
  NodeService,
  NodeServices,
  PreparedQuery,
  PreparedQueryDefinition,
  PreparedQueryExecuteRequest,
  PreparedQueryRemoteRequest,
  PreparedQueryResult,
  RaftStats,
  RegisterRequest,
  Session,
  SessionCreateRequest,
  SignedAgentCert,
  TxnOperation,
  TxnReply,
  ObservedTraffic,
  TapOrder,
  TapPage,
  TapQuery,
  TrafficQuery,
  TrafficReport,
} from '../api/index.ts';
import type { AllowedUpstream, StrictService } from '../api/sidecar-snapshot.ts';
import type { AclContract } from './acl-contract.ts';
import type { AutoConfigContract } from './auto-config-contract.ts';
import type { DoctorContract } from './doctor-contract.ts';
import type { FederationContract } from './federation-contract.ts';
import type { InternalContract } from './internal-contract.ts';
import type { PeeringContract } from './peering-contract.ts';
import type { CallOptions } from './query.ts';
import type { Idempotent, Read, Write } from './reply.ts';
import type { Transfer } from './transfer.ts';

/** Arguments shared by lists of nodes and instances. `filter` runs after ACL filtering. */
export interface CatalogFilter {
  /** A filter expression (`Meta.env == prod`). */
  readonly filter?: string;
  readonly nodeMeta?: Readonly<Record<string, string>>;
  /** Sort by round-trip time from this node; `_agent` is resolved by the agent before the call. */
  readonly near?: string;
  /** Reads what this peer exports instead of the local catalog. */
  readonly peer?: string;
}

export interface ServiceQuery extends CatalogFilter {
  readonly service: string;
  /** Tags that an instance must have. Case is ignored. */
  readonly tags?: readonly string[];
  /** Returns the proxies and Connect-native instances of the service. */
  readonly connect?: boolean;
  /** Returns the ingress gateways that expose the service. */
  readonly ingress?: boolean;
  /** Merges central configuration (proxy-defaults, service-defaults) into the instances. */
  readonly mergeCentralConfig?: boolean;
  /** For health reads: excludes instances with a check that is not passing. */
  readonly passingOnly?: boolean;
}

/** A service instance with its node, as /v1/catalog/service/:name shows it. */
export interface ServiceInstance {
  readonly node: Node;
  readonly service: NodeService;
}

export interface ManualIpsReply {
  /** False when the service has no virtual IP. Nothing was changed then. */
  readonly found: boolean;
  /** Services that lost one of the addresses. */
  readonly unassignedFrom: readonly string[];
}

export interface AddressOwner {
  readonly kind: 'node' | 'service';
  readonly name: string;
}

/** The effective central configuration of one service. */
export interface ResolvedServiceConfig {
  readonly proxyConfig: Readonly<Record<string, unknown>>;
  /** By upstream name. */
  readonly upstreamConfigs: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  readonly meshGateway: { readonly Mode: string };
  readonly expose: NodeService['Proxy']['Expose'];
  readonly mode: string;
  readonly transparentProxy: NodeService['Proxy']['TransparentProxy'];
  readonly mutualTlsMode: string;
  readonly accessLogs?: NodeService['Proxy']['AccessLogs'];
  readonly envoyExtensions?: NodeService['Proxy']['EnvoyExtensions'];
}

export interface IntentionCheckReply {
  readonly allowed: boolean;
  /** True when the connection passes only because of audit mode. */
  readonly audited?: true;
}

/**
 * The RPC methods of the servers with their types. `read` methods can block and return a `QueryMeta`; `write` methods go through Raft and
 * return the applied index. In-process servers, connections to other servers and test doubles implement `ServerRpc` with them. `METHODS` says
 * who may call each method, and where it runs.
 */
export interface RpcContract
  extends AclContract,
    AutoConfigContract,
    DoctorContract,
    FederationContract,
    InternalContract,
    PeeringContract {
  // catalog
  'Catalog.Register': Write<RegisterRequest, void>;
  'Catalog.Deregister': Write<DeregisterRequest, void>;
  'Catalog.ListDatacenters': Read<object, readonly string[]>;
  'Catalog.ListNodes': Read<CatalogFilter, readonly Node[]>;
  /** Service name to the union of its tags. */
  'Catalog.ListServices': Read<CatalogFilter, Readonly<Record<string, readonly string[]>>>;
  'Catalog.ServiceNodes': Read<ServiceQuery, readonly ServiceInstance[]>;
  /** Null when the node is unknown. With `serviceId` only that instance is read. */
  'Catalog.NodeServices': Read<
    CatalogFilter & { readonly node: string; readonly serviceId?: string; readonly mergeCentralConfig?: boolean },
    NodeServices | null
  >;
  /** By service, then port. */
  'Catalog.GatewayServices': Read<{ readonly gateway: string }, readonly GatewayService[]>;
  /** The virtual IP of a service in the mesh; empty for one without. */
  'Catalog.VirtualIp': Read<{ readonly service: string }, string>;
  /** The answer does not depend on who calls these services, so proxies can share it. */
  'Catalog.StrictServices': Read<
    { readonly at?: { readonly address: string; readonly port: number } | undefined },
    readonly StrictService[]
  >;
  /** Assigns further virtual IPs, chosen by the operator, to a service. Services that had them lose them. */
  'Catalog.AssignManualIps': Write<{ readonly service: string; readonly addresses: readonly string[] }, ManualIpsReply>;
  /** The node with that IP address, or else the service with an instance at it. */
  'Catalog.AddressOwner': Read<{ readonly address: string }, AddressOwner | null>;

  // health
  'Health.NodeChecks': Read<CatalogFilter & { readonly node: string }, readonly HealthCheck[]>;
  'Health.ServiceChecks': Read<CatalogFilter & { readonly service: string }, readonly HealthCheck[]>;
  'Health.ChecksInState': Read<CatalogFilter & { readonly state: CheckStatus | 'any' }, readonly HealthCheck[]>;
  'Health.ServiceNodes': Read<ServiceQuery, readonly CheckServiceNode[]>;

  // kv, sessions, transactions
  'KVS.Get': Read<{ readonly key: string }, KvEntry | null>;
  'KVS.List': Read<{ readonly prefix: string }, readonly KvEntry[]>;
  /** Keys under a prefix, cut after the first separator that follows it. */
  'KVS.ListKeys': Read<{ readonly prefix: string; readonly separator: string }, readonly string[]>;
  /** False when a compare-and-set, lock or unlock did not apply. */
  'KVS.Apply': Write<{ readonly operation: KvOperation; readonly entry: KvWrite }, boolean>;
  'Session.Create': Write<SessionCreateRequest, string>;
  'Session.Destroy': Write<{ readonly id: string }, void>;
  /** Null when the session is unknown. */
  'Session.Renew': Write<{ readonly id: string }, Session | null>;
  'Session.Get': Read<{ readonly id: string }, Session | null>;
  'Session.List': Read<object, readonly Session[]>;
  'Session.NodeSessions': Read<{ readonly node: string }, readonly Session[]>;
  'Txn.Apply': Write<{ readonly operations: readonly TxnOperation[] }, TxnReply>;
  'Txn.Read': Read<{ readonly operations: readonly TxnOperation[] }, TxnReply>;

  // coordinates
  'Coordinate.Update': Write<CoordinateUpdateRequest, void>;
  'Coordinate.ListNodes': Read<object, readonly NodeCoordinate[]>;
  'Coordinate.Node': Read<{ readonly node: string }, readonly NodeCoordinate[]>;
  'Coordinate.ListDatacenters': Read<
    object,
    readonly {
      readonly Datacenter: string;
      readonly AreaID: string;
      readonly Coordinates: readonly { readonly Node: string; readonly Coord: Coordinate }[];
    }[]
  >;

  // user events
  /** Sends a user event to all agents of the datacenter. Any server can do it. Agents ignore duplicates. */
  'Event.Fire': Idempotent<FiredEvent, null>;

  // config entries and intentions
  /** `entry` is the decoded JSON or HCL; the server normalises and validates it. Returns false when a compare-and-set did not apply. */
  'ConfigEntry.Apply': Write<{ readonly entry: Readonly<Record<string, unknown>>; readonly cas?: number }, boolean>;
  /** Writes all entries or none. With `isPlan` it only returns the changes that it would make. */
  'ConfigEntry.ApplyBatch': Write<
    { readonly entries: readonly Readonly<Record<string, unknown>>[]; readonly isPlan: boolean },
    readonly ConfigEntryChange[]
  >;
  'ConfigEntry.Delete': Write<{ readonly kind: string; readonly name: string; readonly cas?: number }, boolean>;
  'ConfigEntry.Get': Read<{ readonly kind: string; readonly name: string }, ConfigEntry | null>;
  'ConfigEntry.List': Read<{ readonly kind: string; readonly filter?: string }, readonly ConfigEntry[]>;
  'ConfigEntry.ResolveServiceConfig': Read<
    { readonly service: string; readonly upstreams: readonly string[]; readonly mode?: string },
    ResolvedServiceConfig
  >;
  'ConfigEntry.ResolveEdgeGateway': Read<{ readonly kind: EdgeKind; readonly name: string }, EdgeConfig>;
  /** `compileDatacenter` is the datacenter of the proxies that use the chain; empty for the datacenter that answers. */
  'DiscoveryChain.Get': Read<
    { readonly service: string; readonly compileDatacenter: string; readonly overrides?: ChainOverrides },
    DiscoveryChain
  >;
  /** The deprecated API by id. Returns the id of the new intention. */
  'Intention.Create': Write<IntentionRequest, string>;
  'Intention.Update': Write<{ readonly id: string; readonly intention: IntentionRequest }, void>;
  'Intention.Delete': Write<{ readonly id: string }, void>;
  'Intention.UpsertExact': Write<{ readonly source: string; readonly destination: string; readonly intention: IntentionRequest }, void>;
  'Intention.DeleteExact': Write<{ readonly source: string; readonly destination: string }, void>;
  'Intention.List': Read<{ readonly filter?: string }, readonly Intention[]>;
  'Intention.Get': Read<{ readonly id: string }, Intention | null>;
  'Intention.GetExact': Read<{ readonly source: string; readonly destination: string }, Intention | null>;
  /**
   * One list per name, highest precedence first. With `withDefault`, a destination's list ends with a rule of precedence 0, which has the servers'
   * default policy and the audit mode. Servers of earlier versions add none.
   */
  'Intention.Match': Read<
    { readonly by: 'source' | 'destination'; readonly names: readonly string[]; readonly withDefault?: boolean },
    readonly (readonly MatchedIntention[])[]
  >;
  'Intention.Upstreams': Read<{ readonly service: string }, readonly AllowedUpstream[]>;
  'Intention.Check': Read<{ readonly source: string; readonly destination: string; readonly sourceType?: string }, IntentionCheckReply>;

  // prepared queries
  /** Returns the id of the new query. */
  'PreparedQuery.Create': Write<PreparedQueryDefinition, string>;
  /** `ID` selects the query. */
  'PreparedQuery.Update': Write<PreparedQueryDefinition, void>;
  'PreparedQuery.Delete': Write<{ readonly id: string }, void>;
  /** @throws LictorError `not-found` */
  'PreparedQuery.Get': Read<{ readonly id: string }, PreparedQuery>;
  'PreparedQuery.List': Read<object, readonly PreparedQuery[]>;
  /** Returns the query that would be executed, rendered if it is a template. It does not block. @throws LictorError `not-found` */
  'PreparedQuery.Explain': Read<PreparedQueryExecuteRequest, PreparedQuery>;
  /** It does not block. @throws LictorError `not-found` */
  'PreparedQuery.Execute': Read<PreparedQueryExecuteRequest, PreparedQueryResult>;
  /** Executes a query for another datacenter, without failover. */
  'PreparedQuery.ExecuteRemote': Read<PreparedQueryRemoteRequest, PreparedQueryResult>;

  // connect CA
  'ConnectCA.Roots': Read<object, CaRoots>;
  'ConnectCA.ConfigurationGet': Read<object, CaConfiguration>;
  'ConnectCA.ConfigurationSet': Write<CaConfigurationRequest, void>;
  /** Signs a PEM certificate request; the reply has no private key. */
  'ConnectCA.Sign': Write<{ readonly csr: string }, IssuedCert>;

  /**
   * Signs the certificate of a client agent that has no valid one. Servers accept it from callers without a certificate.
   */
  'AutoEncrypt.Sign': Write<{ readonly csr: string; readonly datacenter: string }, SignedAgentCert>;

  // observed traffic
  /** A report that is repeated counts twice, which does less harm than a missing edge. */
  'Traffic.Report': Idempotent<TrafficReport, null>;
  /** Returns the observed traffic. This read does not block. */
  'Traffic.List': Read<TrafficQuery, ObservedTraffic>;
  /** Returns the new records of a tap, which it begins or keeps alive. This read does not block. */
  'Tap.Read': Read<TapQuery, TapPage>;
  /** Returns a hash of the name of each tapped service. This read and the next block while their index, a hash, equals `minIndex`. */
  'Tap.Marks': Read<object, readonly number[]>;
  'Tap.Orders': Read<{ readonly destination: string }, readonly TapOrder[]>;

  // status, operator, snapshot
  /** `ip:port`, empty without a leader. */
  'Status.Leader': Read<object, string>;
  'Status.Peers': Read<object, readonly string[]>;
  /** The statistics of the server that answers. */
  'Status.RaftStats': Read<object, RaftStats>;
  'Operator.RaftGetConfiguration': Read<object, RaftConfiguration>;
  /** The request has either `id` or `address`. */
  'Operator.RaftRemovePeer': Write<{ readonly id?: string; readonly address?: string }, void>;
  /** With an empty `id`, the server with the most complete log becomes leader. */
  'Operator.RaftTransferLeader': Write<{ readonly id: string }, void>;
  'Operator.AutopilotGetConfiguration': Read<object, AutopilotConfiguration>;
  /** Returns false when the ModifyIndex is not `cas`. */
  'Operator.AutopilotSetConfiguration': Write<{ readonly config: AutopilotFields; readonly cas?: number }, boolean>;
  'Operator.AutopilotState': Read<object, AutopilotState>;
  'Operator.Usage': Read<object, Usage>;
  /**
   * Manages the gossip keys of the LAN pool and, with `wan`, of the WAN pool, which is reported first. Any server can do it for its own
   * datacenter. `relays` is the number of members that forward each answer as well.
   */
  'Operator.Keyring': Idempotent<
    { readonly operation: KeyringOperation; readonly key: string; readonly relays: number; readonly wan: boolean },
    readonly KeyringReport[]
  >;
  /** The snapshot archive: a gzipped tar with the same files as Consul's. */
  'Snapshot.Save': Read<object, Uint8Array>;
  'Snapshot.Restore': Write<{ readonly archive: Uint8Array }, void>;
  /** `Snapshot.Save` for any size. Each call of the transfer returns the next part, and an empty one at the end. */
  'Snapshot.Download': Read<object, Transfer<Uint8Array>>;
  /** `Snapshot.Restore` for any size. An empty part ends the archive, and its call returns the index of the restored state. */
  'Snapshot.Upload': Write<object, Transfer<number>>;
}

export interface RaftConfiguration {
  readonly Servers: readonly {
    readonly ID: string;
    readonly Node: string;
    readonly Address: string;
    readonly Leader: boolean;
    readonly ProtocolVersion: string;
    readonly Voter: boolean;
    readonly LastIndex: number;
  }[];
  readonly Index: number;
}

export interface Usage {
  readonly Nodes: number;
  readonly Services: number;
  readonly ServiceInstances: number;
  readonly ConnectServiceInstances: Readonly<Record<string, number>>;
  readonly BillableServiceInstances: number;
}

export type RpcMethod = keyof RpcContract;
export type RpcRequest<M extends RpcMethod> = RpcContract[M]['request'];
export type RpcReply<M extends RpcMethod> = RpcContract[M]['reply'];
export type RpcValue<M extends RpcMethod> = RpcReply<M>['value'];
/** The methods that answer with a `ReadReply`, idempotent ones included. */
export type ReadMethod = { [M in RpcMethod]: RpcContract[M]['kind'] extends 'read' ? M : never }[RpcMethod];
export type WriteMethod = Exclude<RpcMethod, ReadMethod>;
export type IdempotentMethod = { [M in RpcMethod]: 'isIdempotent' extends keyof RpcContract[M] ? M : never }[RpcMethod];

/**
 * Calls the RPC methods of the servers: in the same process on a server, over a connection on a client agent.
 * @throws LictorError for every failure
 */
export interface ServerRpc {
  call<M extends RpcMethod>(method: M, request: RpcRequest<M>, options?: CallOptions): Promise<RpcReply<M>>;
}

/** @deprecated Use `ServerRpc`. */
export type ServerPort = ServerRpc;
