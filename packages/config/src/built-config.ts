import type { LogLevel } from '@lictor/base';
import type { CaPlugin } from '@lictor/pki/internal';
import type { TlsFiles, TlsParameters } from '@lictor/pki/tls';
import type {
  AclSettings,
  AutopilotFields,
  CaConfigurationRequest,
  CheckDefinition,
  RaftTiming,
  RequestLimits,
  Secret,
  ServiceDefinition,
} from '@lictor/protocol/internal';

/** An address to listen on: a host and port, or a Unix socket. The `user` and `group` of a socket are names or numbers. */
export type ListenAddress =
  | { readonly host: string; readonly port: number }
  | { readonly socketPath: string; readonly mode?: number; readonly user?: string; readonly group?: string };

/** The TLS settings of a listener (`tls.https`, `tls.internal_rpc`). Paths are as written, or empty. */
export interface TlsSettings extends TlsFiles, TlsParameters {
  /** Callers need a certificate that the configured CA has signed. */
  readonly verifyIncoming: boolean;
}

/** The settings of the ports for xDS and the other gRPC services. */
export interface GrpcSettings {
  /** The TLS settings of `ports.grpc_tls`. */
  readonly tls: TlsSettings;
  /** The certificate of auto_encrypt is used when `tls` names none. */
  readonly useAutoCert: boolean;
  /** The time between two keepalive pings, in ms. Default: 30 s. */
  readonly keepaliveIntervalMs: number;
  /** The time to wait for the answer to a ping, in ms. Default: 20 s. */
  readonly keepaliveTimeoutMs: number;
}

/** The fields of `RuntimeConfig` that the folder `build` computes. */
export interface BuiltConfig extends FirstReleaseSettings {
  /** Whether the agent runs with `-dev`. */
  readonly devMode: boolean;
  /** Whether the agent is a server. Default: false. */
  readonly server: boolean;
  /** Whether this server starts a new cluster alone, also by `bootstrap_expect = 1`. Default: false. */
  readonly bootstrap: boolean;
  /** The number of servers that form a new cluster together. Default: 0, for none. */
  readonly bootstrapExpect: number;
  /** The name of the agent's datacenter, in lower case. Default: `dc1`. */
  readonly datacenter: string;
  /** The datacenter that manages ACLs. Default: `datacenter`. */
  readonly primaryDatacenter: string;
  /** The DNS domain. Default: `consul.`. */
  readonly domain: string;
  /** A second DNS domain. Default: empty, for none. */
  readonly altDomain: string;
  /** The node's name in the cluster. Default: the host name. */
  readonly nodeName: string;
  /** The node's UUID. `loadConfig` leaves it empty unless it is configured, and `resolveNodeId` supplies it. */
  readonly nodeId: string;
  /** Whether a new node ID is derived from the host's ID instead of being random. Default: false. */
  readonly usesHostNodeId: boolean;
  /** The node's metadata in the catalog. Default: none. */
  readonly nodeMeta: Readonly<Record<string, string>>;
  /** The node's `region` and `zone`. */
  readonly locality?: Readonly<Record<string, string>> | undefined;
  /** The data folder; null with -dev. */
  readonly dataDir: string | null;
  /** The IP address on which gossip and RPC listen. Default: `0.0.0.0`. */
  readonly bindAddress: string;
  /** The IP address at which other nodes reach this one. Default: `bindAddress`, or the machine's only private address. */
  readonly advertiseAddress: string;
  /** The IP address at which other datacenters reach this node. Default: `advertiseAddress`. */
  readonly advertiseAddressWan: string;
  /** The node's addresses by tag, such as `lan` and `wan`. */
  readonly taggedAddresses: Readonly<Record<string, string>>;
  /** The IP addresses on which HTTP, DNS and gRPC listen unless they have their own. Default: `127.0.0.1`. */
  readonly clientAddresses: readonly string[];
  /** The addresses of the HTTP listener. This list and the four below are empty for a listener that is off. */
  readonly httpListen: readonly ListenAddress[];
  readonly httpsListen: readonly ListenAddress[];
  readonly grpcListen: readonly ListenAddress[];
  readonly grpcTlsListen: readonly ListenAddress[];
  readonly dnsListen: readonly { readonly host: string; readonly port: number }[];
  /** The configured ports; -1 turns a listener off. */
  readonly ports: Readonly<Record<'dns' | 'http' | 'https' | 'grpc' | 'grpcTls' | 'serfLan' | 'serfWan' | 'server', number>>;
  /** The ports for sidecars without a configured one, both ends included, or -1 when off. Default: 21000 to 21255. */
  readonly sidecarPorts: { readonly min: number; readonly max: number };
  /** The ports for exposed checks, both ends included, or -1 when off. Default: 21500 to 21755. */
  readonly exposePorts: { readonly min: number; readonly max: number };
  /** The options `log_*`. */
  readonly log: {
    readonly level: LogLevel;
    readonly json: boolean;
    readonly file: string;
    readonly rotateBytes: number;
    readonly rotateDurationMs: number;
    readonly rotateMaxFiles: number;
    /** The number of the facility, and the paths at which the daemon may listen. Absent unless `enable_syslog` is set. */
    readonly syslog?: { readonly facility: number; readonly sockets: readonly string[] };
  };
  /** The options of `http_config` and `tls.https`, and the limits of the HTTP listeners. */
  readonly http: {
    readonly blockEndpoints: readonly string[];
    readonly responseHeaders: Readonly<Record<string, string>>;
    readonly allowWriteFrom: readonly string[];
    readonly useCache: boolean;
    readonly maxHeaderBytes: number;
    readonly maxConnectionsPerClient: number;
    readonly handshakeTimeoutMs: number;
  } & TlsSettings;
  readonly grpc: GrpcSettings;
  /** How many configurations of Envoys are built in a second; 0 or less means no limit. */
  readonly xdsUpdatesPerSecond: number;
  /** TLS between agents; it is used when either side is verified. */
  readonly internalRpcTls: TlsSettings & {
    /** Always true when `verifyServerHostname` is. */
    readonly verifyOutgoing: boolean;
    readonly verifyServerHostname: boolean;
  };
  /** Certificates that servers issue to client agents. */
  readonly autoEncrypt: {
    /** For a client agent: requests its certificate from the servers. */
    readonly tls: boolean;
    /** For a server: issues certificates to client agents. */
    readonly allowTls: boolean;
    /** A client's DNS names in addition to `localhost`, and its IP addresses in addition to the loopback ones. */
    readonly dnsSans: readonly string[];
    readonly ipSans: readonly string[];
  };
  /** How a client gets its settings and its certificate with a JWT. Absent unless `auto_config.enabled` is set. */
  readonly autoConfig?: {
    /** Empty when the JWT is in `introTokenFile`. */
    readonly introToken: Secret;
    readonly introTokenFile: string;
    /** Entries as in `retry_join`, whose port defaults to `ports.server`. */
    readonly serverAddresses: readonly string[];
    readonly dnsSans: readonly string[];
    readonly ipSans: readonly string[];
  };
  /** The options of `limits` that do not concern HTTP connections. */
  readonly limits: {
    readonly kvMaxValueBytes: number;
    readonly txnMaxRequestBytes: number;
    /** The handshake timeout of server connections; 0 means none. */
    readonly rpcHandshakeTimeoutMs: number;
    /** 0 means no limit. */
    readonly rpcMaxConnectionsPerClient: number;
    /** A client agent's calls to servers in a second; below 0 there is no limit. */
    readonly rpcRate: number;
    readonly rpcMaxBurst: number;
    /** How long a client agent waits for an answer in addition to the time that the call blocks; 0 means without a limit. */
    readonly rpcClientTimeoutMs: number;
  };
  /** The options of `dns_config`, and `recursors`. */
  readonly dns: {
    readonly allowStale: boolean;
    readonly maxStaleMs: number;
    readonly nodeTtlMs: number;
    /** The TTLs of answers by service name, `prefix*` or `*`. */
    readonly serviceTtlMs: Readonly<Record<string, number>>;
    readonly enableTruncate: boolean;
    readonly onlyPassing: boolean;
    readonly recursors: readonly string[];
    readonly recursorStrategy: 'sequential' | 'random';
    readonly recursorTimeoutMs: number;
    readonly disableCompression: boolean;
    readonly udpAnswerLimit: number;
    readonly aRecordLimit: number;
    readonly nodeMetaTxt: boolean;
    readonly soa: { readonly refresh: number; readonly retry: number; readonly expire: number; readonly minTtl: number };
    readonly useCache: boolean;
    readonly cacheMaxAgeMs: number;
  };
  /** How often each entry of the agent's cache is fetched: in a second, and without a pause. Default: no limit, an infinite `perSecond`. */
  readonly cacheFetchRate: { readonly perSecond: number; readonly burst: number };
  /** The wait time of a blocking query that names none, in ms. Default: 5 minutes. */
  readonly defaultQueryTimeMs: number;
  /** The longest wait time of a blocking query, in ms. Default: 10 minutes. */
  readonly maxQueryTimeMs: number;
  /** How stale catalog and health reads without a consistency mode may be, in ms. Default: 0, for not at all. */
  readonly discoveryMaxStaleMs: number;
  /** Answers contain the WAN addresses of nodes and services in other datacenters. */
  readonly translateWanAddresses: boolean;
  /** The mean delay before a change of only a check's output is synced, in ms. Default: 5 minutes. */
  readonly checkUpdateIntervalMs: number;
  /** The most bytes that are kept of a check's output. Default: 4,096. */
  readonly checkOutputMaxBytes: number;
  /** Whether the output of checks is dropped. Default: false. */
  readonly discardCheckOutput: boolean;
  /** Network checks never connect to link-local addresses, at which clouds have their metadata services (CVE-2022-29153). */
  readonly checkRefuseLinkLocal: boolean;
  /** Whether script checks may be registered through the API. Default: false. */
  readonly enableScriptChecks: boolean;
  /** Whether configuration files may define script checks. `enableScriptChecks` implies it. Default: false. */
  readonly enableLocalScriptChecks: boolean;
  /** Whether the agent runs the jobs of `exec`, which is the opposite of `disable_remote_exec`. Default: false. */
  readonly enableRemoteExec: boolean;
  /** Checks over TLS use the certificate of `internalRpcTls` and trust its CA. */
  readonly enableAgentTlsForChecks: boolean;
  /** Whether the debugging endpoints are served. Default: false. */
  readonly enableDebug: boolean;
  /** Whether proxy-defaults and service-defaults are merged into registrations. Default: true. */
  readonly enableCentralServiceConfig: boolean;
  /** Whether the agent leaves its cluster on SIGTERM. Default: true on clients, false on servers. */
  readonly leaveOnTerminate: boolean;
  /** Whether the agent stops without leaving on SIGINT. Default: false on clients, true on servers. */
  readonly skipLeaveOnInterrupt: boolean;
  /** The file that gets the process ID. Default: empty, for none. */
  readonly pidFile: string;
  /** Whether a change of a configuration file or a certificate starts a reload. Default: false. */
  readonly autoReloadConfig: boolean;
  /** How long a call waits for a leader, in ms. Default: 7 s. */
  readonly rpcHoldMs: number;
  /** How long a server continues to answer after it has left, in ms. Default: 5 s. */
  readonly leaveDrainMs: number;
  /** Whether the tokens of requests are checked. Default: false. */
  readonly aclEnabled: boolean;
  /** The decision for a request that no ACL rule matches. Default: `allow`. */
  readonly aclDefaultPolicy: 'allow' | 'deny';
  readonly aclOptions: AclOptions;
  /** The decision without a matching intention; empty means the ACL default policy. */
  readonly defaultIntentionPolicy: '' | 'allow' | 'deny';
  /** The agent's own tokens from `acl.tokens`. A token that is not set is empty. */
  readonly tokens: Readonly<Record<'default' | 'agent' | 'agentRecovery' | 'replication' | 'configFileRegistration' | 'dns', Secret>>;
  /** The options of the service mesh and its CA. */
  readonly connect: {
    readonly enabled: boolean;
    readonly caProvider: string;
    readonly caConfig: Readonly<Record<string, unknown>>;
    /** The providers of `connect.ca_plugins`. Absent when there are none. */
    readonly caPlugins?: readonly CaPlugin[];
    /** The time within which all leaves are renewed after a change of the root. */
    readonly leafRootChangeSpreadMs: number;
  };
  /** The files of the audit log, with sizes in bytes and 0 for no limit. Absent unless it is enabled. */
  readonly auditSinks?: readonly {
    readonly name: string;
    readonly path: string;
    readonly mode: number;
    readonly rotateBytes: number;
    readonly rotateDurationMs: number;
    readonly maxFiles: number;
  }[];
  /** The options of `node_proxy`, which `lictor agent` follows. Absent unless it is enabled. */
  readonly nodeProxy?: { readonly except: readonly string[]; readonly adminAddress: string };
  /** The options of `telemetry`. An empty address turns its sink off. */
  readonly telemetry: {
    readonly metricsPrefix: string;
    readonly prefixFilter: readonly string[];
    readonly filterDefault: boolean;
    readonly prometheusRetentionMs: number;
    readonly disableHostname: boolean;
    readonly statsdAddress: string;
    readonly statsiteAddress: string;
    readonly dogstatsdAddress: string;
    readonly dogstatsdTags: readonly string[];
    /** The endpoint is a secret because a URL can contain a password. */
    readonly otlp: { readonly endpoint: Secret; readonly headers: Readonly<Record<string, Secret>>; readonly intervalMs: number };
  };
  /** The options of `ui_config`. */
  readonly ui: {
    readonly enabled: boolean;
    readonly contentPath: string;
    /** Empty for the built-in UI. */
    readonly dir: string;
    readonly dashboardUrlTemplates: Readonly<Record<string, string>>;
    readonly metricsProxy: MetricsProxyConfig | null;
  };
  /** The shortest allowed TTL of a session, in ms. Default: 10 s. */
  readonly sessionTtlMinMs: number;
  /** The services that the files define. */
  readonly services: readonly ServiceDefinition[];
  /** The checks that the files define outside of services. */
  readonly checks: readonly CheckDefinition[];
  /** The entries of `watches` as they were written. The command `lictor agent` runs them. */
  readonly watches: readonly Readonly<Record<string, unknown>>[];
  readonly gossip: GossipConfig;
  readonly serverSettings: ServerSettings;
  /** The schedule of snapshots, which a server follows while it leads. Undefined when there is none. */
  readonly snapshots?: SnapshotsConfig | undefined;
  /** Warnings, which are logged at start and after a reload. */
  readonly warnings: readonly string[];
  /** The values of the options as `loadConfig` has read them. A reload compares them to name the keys that it ignores. */
  readonly optionSources?: OptionSources;
}

/**
 * The settings that only a server has. They have the names and units of `ServerConfig` in `@lictor/server`, which documents them, so that the
 * server takes them as they are.
 */
export interface ServerSettings {
  readonly rpcAddress: string;
  readonly grpcPort: number;
  readonly grpcTlsPort: number;
  readonly network: {
    readonly rpcHost: string;
    readonly rpcPort: number;
    readonly bootstrapExpect: number;
    readonly limits: { readonly handshakeTimeoutMs: number; readonly maxConnectionsPerClient: number };
  };
  readonly isBootstrap: boolean;
  readonly isReadReplica: boolean;
  readonly raftTiming: RaftTiming;
  readonly snapshotThreshold: number;
  readonly snapshotIntervalMs: number;
  readonly trailingLogs: number;
  readonly rejoinAgeMaxMs: number;
  readonly autopilot: AutopilotFields;
  readonly connectEnabled: boolean;
  readonly peeringEnabled: boolean;
  readonly autoEncryptAllowTls: boolean;
  /** Absent unless `auto_config.authorization.enabled` is set. `jwtConfig` is the `Config` of an auth method of the type `jwt`. */
  readonly autoConfigAuthorization?: { readonly jwtConfig: Readonly<Record<string, unknown>>; readonly claimAssertions: readonly string[] };
  readonly caConfig: CaConfigurationRequest | null;
  readonly defaultIntentionPolicy: 'allow' | 'deny';
  readonly bootstrapConfigEntries: readonly Readonly<Record<string, unknown>>[];
  /** The datacenter whose config entries this one copies. Default: none. */
  readonly configEntrySource?: string;
  readonly coordinatePeriodMs: number;
  readonly requestLimits: RequestLimits;
}

/** Fields that programs written for the first release may read. `serverSettings` has taken their place. */
export interface FirstReleaseSettings {
  /** @deprecated Use `serverSettings.raftTiming`. */
  readonly raftMultiplier: number;
  /** @deprecated Use `serverSettings.snapshotThreshold`, `snapshotIntervalMs` and `trailingLogs`. */
  readonly raftSnapshots: { readonly threshold: number; readonly intervalMs: number; readonly trailingLogs: number };
  /** @deprecated Use `serverSettings.rejoinAgeMaxMs`. */
  readonly serverRejoinAgeMaxMs: number;
  /** @deprecated Use `serverSettings.autopilot`. */
  readonly autopilot: {
    readonly cleanupDeadServers: boolean;
    readonly lastContactThresholdMs: number;
    readonly maxTrailingLogs: number;
    readonly minQuorum: number;
    readonly serverStabilizationTimeMs: number;
  };
  /** @deprecated Use `serverSettings.bootstrapConfigEntries`. */
  readonly configEntriesBootstrap: readonly Readonly<Record<string, unknown>>[];
}

/** The configuration of gossip. */
export interface GossipConfig {
  /** The pool of all agents of this datacenter. */
  readonly lan: GossipPoolConfig;
  /** The pool of the servers of all datacenters; null on client agents, and when it is turned off. */
  readonly wan: GossipPoolConfig | null;
  /** Present when other datacenters are reached through their mesh gateways. */
  readonly federation?: { readonly primaryGateways: readonly string[]; readonly intervalMs: number };
  /** The key in base64. When it is empty, the keyring file decides. */
  readonly encryptKey: Secret;
  /** Whether plain gossip is refused once there is a key. Default: true. */
  readonly verifyIncoming: boolean;
  /** Whether outgoing gossip is encrypted once there is a key. Default: true. */
  readonly verifyOutgoing: boolean;
  /** Whether no keyring file is read or written. Default: false. */
  readonly keepsKeysInMemory: boolean;
  /** Whether the agent sends its network coordinate to the servers. Default: true. */
  readonly hasCoordinates: boolean;
  /** True when an agent that left joins the members it knew again at the next start. */
  readonly rejoinsAfterLeave: boolean;
  /** How long other members keep this client agent after it has failed or left, in ms. Default: as long as they keep any member. */
  readonly advertisedReconnectTimeoutMs?: number;
}

export interface GossipPoolConfig {
  /** The IP address on which the pool listens. Default: that of `bind_addr`. */
  readonly bindAddress: string;
  /** The IP address at which other members reach this agent. */
  readonly advertiseAddress: string;
  /** The TCP and UDP port. Default: 8301 for the LAN pool, 8302 for the WAN pool. */
  readonly port: number;
  readonly join: JoinConfig;
  /** The networks of allowed members; null allows all. */
  readonly allowedCidrs: readonly string[] | null;
  /** How long a failed member is kept, in ms. Default: undefined, for 72 hours. */
  readonly reconnectTimeoutMs: number | undefined;
  /** The timings that differ from the pool's defaults. */
  readonly timing: GossipTiming;
}

export interface JoinConfig {
  /** The addresses of members (`host[:port]`), which are tried until one answers. */
  readonly addresses: readonly string[];
  /** The pause between two attempts, in ms. Without `max` the first pauses are shorter. Default: 30 s. */
  readonly intervalMs: number;
  /** The number of attempts. Default: 0, for no limit. */
  readonly max: number;
}

/** The options of `gossip_lan` or `gossip_wan`. An absent member has the value of the pool's profile in `@lictor/gossip`. */
export interface GossipTiming {
  /** The number of members to which each round of gossip is sent. */
  readonly gossipNodes?: number;
  /** The time between two rounds of gossip, in ms. */
  readonly gossipIntervalMs?: number;
  /** The time between two probes, in ms. */
  readonly probeIntervalMs?: number;
  /** The time to wait for the answer to a probe before other members probe as well, in ms. */
  readonly probeTimeoutMs?: number;
  /** The factor of the time that a suspected member has to refute its failure. */
  readonly suspicionMult?: number;
  /** The factor of the number of times that a message is sent. */
  readonly retransmitMult?: number;
}

/** The settings of the block `acl`, which apply while `aclEnabled` is set. */
export interface AclOptions extends Omit<AclSettings, 'defaultPolicy'> {
  /** Whether tokens that are set through the API are stored in the data folder. Default: false. */
  readonly persistsTokens: boolean;
  /** Whether the servers of a secondary datacenter replicate global tokens. Default: false. */
  readonly replicatesTokens: boolean;
  /** The secret of the management token that the first leader creates. Default: empty, for none. */
  readonly initialManagementToken: Secret;
  /** Whether listing keys needs a `list` rule. Default: false. */
  readonly hasKeyListPolicy: boolean;
  /** The names or `*.suffix` patterns that auth methods may call. Default: empty, for all but link-local addresses. */
  readonly authMethodAllowedHosts: readonly string[];
}

/** The backend behind /v1/internal/ui/metrics-proxy. */
export interface MetricsProxyConfig {
  /** The backend's URL. It is a secret, because it may contain a password. */
  readonly baseUrl: Secret;
  /** The paths that may be requested. Default: Prometheus' `query` and `query_range`. */
  readonly pathAllowlist: readonly string[];
  /** The headers that are added to each request, with names in lower case. Default: none. */
  readonly headers: readonly { readonly name: string; readonly value: Secret }[];
}

/** The values from which a configuration was built, by the keys of their options. Both methods return undefined for a missing key. */
export interface OptionSources {
  /** The value after all sources were merged and old names were translated, or else the option's default. */
  get(key: string): unknown;
  /** The value that files have under exactly this key, which may be an old name. */
  getWritten(key: string): unknown;
}

/** The schedule by which the leader takes snapshots. */
export interface SnapshotsConfig {
  readonly intervalMs: number;
  /** The number of snapshots to keep, or 0 for all. */
  readonly retain: number;
  /** The age public keys to which snapshots are encrypted. Without any, snapshots are not encrypted. */
  readonly encryptTo?: readonly string[] | undefined;
  readonly storage: { readonly kind: 'folder'; readonly path: string } | S3SnapshotStorage;
}

/** The keys of `snapshots.aws_storage`. A text is empty when its key is not set. */
export interface S3SnapshotStorage {
  readonly kind: 's3';
  readonly bucket: string;
  /** The folder in the bucket, without a slash at either end. */
  readonly keyPrefix: string;
  readonly region: string;
  readonly endpoint: string;
  readonly isPathStyle: boolean;
  readonly isEncrypted: boolean;
  readonly kmsKeyId: string;
  readonly keys: { readonly accessKeyId: string; readonly secretAccessKey: Secret; readonly sessionToken: Secret | undefined } | undefined;
  readonly roleArn: string;
  readonly roleSessionName: string;
  readonly webIdentityTokenFile: string;
  readonly stsEndpoint: string;
}
