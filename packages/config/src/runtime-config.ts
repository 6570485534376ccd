import type { TlsFiles, TlsParameters } from '@lictor/pki/tls';
import type {
  AclSettings,
  AutopilotFields,
  CaConfigurationRequest,
  CheckDefinition,
  LogLevel,
  RaftTiming,
  Secret,
  ServiceDefinition,
} from '@lictor/protocol';

/** An address to listen on: a host and port, or a Unix socket. */
export type ListenAddress = { readonly host: string; readonly port: number } | { readonly socketPath: string; readonly mode?: number };

/** The TLS settings of a listener (`tls.https`, `tls.internal_rpc`). Paths are as written, or empty. */
export interface TlsSettings extends TlsFiles, TlsParameters {
  /** Callers need a certificate that the configured CA has signed. */
  readonly verifyIncoming: boolean;
}

/** The settings of the ports for xDS and the other gRPC services. */
export interface GrpcSettings {
  readonly tls: TlsSettings;
  /** The certificate of auto_encrypt is used when `tls` names none. */
  readonly useAutoCert: boolean;
  readonly keepaliveIntervalMs: number;
  readonly keepaliveTimeoutMs: number;
}

/**
 * The agent's complete, frozen configuration with all defaults. It is built from flags and files at start and at each reload
 * (load.ts). docs/reference/config.md lists the options by their names in files.
 */
export interface RuntimeConfig extends FirstReleaseSettings {
  readonly devMode: boolean;
  readonly server: boolean;
  readonly bootstrap: boolean;
  readonly bootstrapExpect: number;
  readonly datacenter: string;
  readonly primaryDatacenter: string;
  readonly domain: string;
  readonly altDomain: string;
  readonly nodeName: string;
  readonly nodeId: string;
  readonly nodeMeta: Readonly<Record<string, string>>;
  /** The node's `region` and `zone`. */
  readonly locality?: Readonly<Record<string, string>> | undefined;
  /** The data folder; null with -dev. */
  readonly dataDir: string | null;
  readonly bindAddress: string;
  readonly advertiseAddress: string;
  readonly advertiseAddressWan: string;
  readonly taggedAddresses: Readonly<Record<string, string>>;
  readonly clientAddresses: readonly string[];
  readonly httpListen: readonly ListenAddress[];
  readonly httpsListen: readonly ListenAddress[];
  readonly grpcListen: readonly ListenAddress[];
  readonly grpcTlsListen: readonly ListenAddress[];
  readonly dnsListen: readonly { readonly host: string; readonly port: number }[];
  /** The configured ports; -1 turns a listener off. */
  readonly ports: Readonly<Record<'dns' | 'http' | 'https' | 'grpc' | 'grpcTls' | 'serfLan' | 'serfWan' | 'server', number>>;
  readonly sidecarPorts: { readonly min: number; readonly max: number };
  readonly exposePorts: { readonly min: number; readonly max: number };
  readonly log: {
    readonly level: LogLevel;
    readonly json: boolean;
    readonly file: string;
    readonly rotateBytes: number;
    readonly rotateDurationMs: number;
    readonly rotateMaxFiles: number;
  };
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
  readonly defaultQueryTimeMs: number;
  readonly maxQueryTimeMs: number;
  /** How stale catalog and health reads without a consistency may be; 0 means not at all. */
  readonly discoveryMaxStaleMs: number;
  /** Answers contain the WAN addresses of nodes and services in other datacenters. */
  readonly translateWanAddresses: boolean;
  readonly checkUpdateIntervalMs: number;
  readonly checkOutputMaxBytes: number;
  readonly discardCheckOutput: boolean;
  /** Network checks never connect to link-local addresses, at which clouds have their metadata services (CVE-2022-29153). */
  readonly checkRefuseLinkLocal: boolean;
  readonly enableScriptChecks: boolean;
  readonly enableLocalScriptChecks: boolean;
  /** Checks over TLS use the certificate of `internalRpcTls` and trust its CA. */
  readonly enableAgentTlsForChecks: boolean;
  readonly enableDebug: boolean;
  readonly enableCentralServiceConfig: boolean;
  readonly leaveOnTerminate: boolean;
  readonly skipLeaveOnInterrupt: boolean;
  readonly pidFile: string;
  readonly autoReloadConfig: boolean;
  /** How long a call waits for a leader. */
  readonly rpcHoldMs: number;
  /** How long a server continues to answer after it has left. */
  readonly leaveDrainMs: number;
  readonly aclEnabled: boolean;
  readonly aclDefaultPolicy: 'allow' | 'deny';
  readonly aclOptions: AclOptions;
  /** The decision without a matching intention; empty means the ACL default policy. */
  readonly defaultIntentionPolicy: '' | 'allow' | 'deny';
  readonly tokens: Readonly<Record<'default' | 'agent' | 'agentRecovery' | 'replication' | 'configFileRegistration' | 'dns', Secret>>;
  readonly connect: {
    readonly enabled: boolean;
    readonly caProvider: string;
    readonly caConfig: Readonly<Record<string, unknown>>;
    /** The time within which all leaves are renewed after a change of the root. */
    readonly leafRootChangeSpreadMs: number;
  };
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
  readonly ui: {
    readonly enabled: boolean;
    readonly contentPath: string;
    /** Empty for the built-in UI. */
    readonly dir: string;
    readonly dashboardUrlTemplates: Readonly<Record<string, string>>;
    readonly metricsProxy: MetricsProxyConfig | null;
  };
  readonly sessionTtlMinMs: number;
  readonly services: readonly ServiceDefinition[];
  readonly checks: readonly CheckDefinition[];
  readonly watches: readonly Readonly<Record<string, unknown>>[];
  readonly gossip: GossipConfig;
  readonly serverSettings: ServerSettings;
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
  readonly raftTiming: RaftTiming;
  readonly snapshotThreshold: number;
  readonly snapshotIntervalMs: number;
  readonly trailingLogs: number;
  readonly rejoinAgeMaxMs: number;
  readonly autopilot: AutopilotFields;
  readonly connectEnabled: boolean;
  readonly peeringEnabled: boolean;
  readonly autoEncryptAllowTls: boolean;
  readonly caConfig: CaConfigurationRequest | null;
  readonly defaultIntentionPolicy: 'allow' | 'deny';
  readonly bootstrapConfigEntries: readonly Readonly<Record<string, unknown>>[];
  readonly coordinatePeriodMs: number;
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
  readonly lan: GossipPoolConfig;
  /** The pool of the servers of all datacenters; null on client agents, and when it is turned off. */
  readonly wan: GossipPoolConfig | null;
  /** Present when other datacenters are reached through their mesh gateways. */
  readonly federation?: { readonly primaryGateways: readonly string[]; readonly intervalMs: number };
  /** The key in base64. When it is empty, the keyring file decides. */
  readonly encryptKey: Secret;
  readonly verifyIncoming: boolean;
  readonly verifyOutgoing: boolean;
  readonly keepsKeysInMemory: boolean;
  readonly hasCoordinates: boolean;
  /** True when an agent that left joins the members it knew again at the next start. */
  readonly rejoinsAfterLeave: boolean;
}

export interface GossipPoolConfig {
  readonly bindAddress: string;
  readonly advertiseAddress: string;
  readonly port: number;
  readonly join: JoinConfig;
  /** The networks of allowed members; null allows all. */
  readonly allowedCidrs: readonly string[] | null;
  /** How long a failed member is kept; undefined means the pool's default. */
  readonly reconnectTimeoutMs: number | undefined;
  /** The timings that differ from the pool's defaults. */
  readonly timing: GossipTiming;
}

export interface JoinConfig {
  /** The addresses of members (`host[:port]`), which are tried until one answers. */
  readonly addresses: readonly string[];
  readonly intervalMs: number;
  /** The number of attempts; 0 means no limit. */
  readonly max: number;
}

export interface GossipTiming {
  readonly gossipNodes?: number;
  readonly gossipIntervalMs?: number;
  readonly probeIntervalMs?: number;
  readonly probeTimeoutMs?: number;
  readonly suspicionMult?: number;
  readonly retransmitMult?: number;
}

/** The settings of the block `acl`, which apply while `aclEnabled` is set. */
export interface AclOptions extends Omit<AclSettings, 'defaultPolicy'> {
  /** Tokens that are set through the API are stored in the data folder. */
  readonly persistsTokens: boolean;
  readonly replicatesTokens: boolean;
  readonly initialManagementToken: Secret;
  readonly hasKeyListPolicy: boolean;
  readonly authMethodAllowedHosts: readonly string[];
}

/** The backend behind /v1/internal/ui/metrics-proxy. */
export interface MetricsProxyConfig {
  /** It may contain a password. */
  readonly baseUrl: Secret;
  readonly pathAllowlist: readonly string[];
  /** Names are in lower case. */
  readonly headers: readonly { readonly name: string; readonly value: Secret }[];
}

/** The values from which a configuration was built, by the keys of their options. Both methods return undefined for a missing key. */
export interface OptionSources {
  /** The value after all sources were merged and old names were translated, or else the option's default. */
  get(key: string): unknown;
  /** The value that files have under exactly this key, which may be an old name. */
  getWritten(key: string): unknown;
}
