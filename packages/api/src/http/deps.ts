import type { RequestListener } from 'node:http';
import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { AgentTlsStore, RuntimeConfig } from '@lictor/config/internal';
import type { AgentSurvey, ProductionSurvey, SecretUsage, Secret, ServerRpc } from '@lictor/protocol/internal';
import type {
  AgentCache,
  AgentLifecycle,
  ApiAudit,
  HttpsIdentity,
  LocalChecks,
  LocalServices,
  LogStream,
  Membership,
  MetricsView,
  ProxySnapshots,
  ProxyStreams,
  TokenPermissions,
  TrafficMeters,
  UserEvents,
} from '../contracts/index.ts';

export interface BuildInfo {
  /** The version of Consul's API that clients compare, such as `1.21.0`. */
  readonly version: string;
  /** The suffix of a pre-release version, or empty. */
  readonly prerelease: string;
  /** The commit from which the agent was built. */
  readonly revision: string;
  /** The time of the build in RFC 3339. */
  readonly buildDate: string;
}

/** Names of the agent's own tokens, as PUT /v1/agent/token/:type sets them. */
export type AgentTokenKind = keyof RuntimeConfig['tokens'];

export interface AgentTokens {
  get(kind: AgentTokenKind): Secret;
  /** Persists the token when the configuration says so, and starts a sync when anti-entropy uses it. */
  set(kind: AgentTokenKind, token: Secret): Promise<void>;
}

/** Counters by part of the process (`agent`, `consul`, `raft`, `serf_lan`, ...), as GET /v1/agent/self shows them. */
export type AgentStats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The dependencies of the HTTP API. */
export interface ApiDeps {
  /** The configuration in force; changes at reload. */
  config(): RuntimeConfig;
  /** The version that /v1/agent/self and /v1/agent/version show. */
  readonly build: BuildInfo;
  /** Makes calls to the servers. */
  readonly server: ServerRpc;
  /** Answers reads with `?cached`, and all reads under /v1/agent/connect. */
  readonly cache: Omit<AgentCache, 'watch'>;
  /** Makes the snapshots of built-in proxies. */
  readonly proxySnapshots: ProxySnapshots;
  /** The open streams of proxies, for /v1/agent/lictor/proxies. */
  readonly proxyStreams: ProxyStreams;
  /** Asks all agents of the datacenter about themselves, for /v1/agent/lictor/doctor. */
  readonly surveyAgents: () => Promise<AgentSurvey>;
  /** Asks all agents of the datacenter which rules for production they break. */
  readonly surveyProduction: () => Promise<ProductionSurvey>;
  /** Asks all agents of the datacenter which of these tokens and certificates they use. */
  readonly surveySecretUsage: (fingerprints: readonly string[]) => Promise<SecretUsage>;
  /** Gets the calls that proxies report. */
  readonly traffic: TrafficMeters;
  /** Records every request. When present, no answer is cached, so that each request passes here. */
  readonly audit?: ApiAudit | undefined;
  /** The gRPC ports that are open. */
  readonly grpcPorts: Pick<RuntimeConfig['ports'], 'grpc' | 'grpcTls'>;
  readonly services: LocalServices;
  readonly checks: LocalChecks;
  readonly membership: Membership;
  readonly events: UserEvents;
  readonly lifecycle: AgentLifecycle;
  readonly tokens: AgentTokens;
  readonly logs: LogStream;
  /** The collected metrics, for /v1/agent/metrics. */
  readonly metricsView: MetricsView;
  /** Gets the API's own measurements. */
  readonly metrics: Metrics;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random: Random;
  /** The certificates in force. */
  readonly tls: AgentTlsStore;
  /** The certificate from auto_encrypt. When absent, HTTPS uses only the configured certificate. */
  readonly httpsIdentity?: HttpsIdentity;
  /**
   * Serves a web UI or other pages: it gets every request outside of `/v1` for which the agent has no page of its own. The response already
   * has the headers of `http_config.response_headers`. When absent, the built-in UI answers below its path, and other paths are 404.
   */
  readonly webHandler?: RequestListener;
  /** The counters that GET /v1/agent/self shows. */
  stats(): AgentStats;
  /** Resolves when local changes are in the catalog, or when writing them has failed for now. Answers to registrations wait for this. */
  synced(): Promise<void>;
  /** Resolves the tokens of callers. Undefined while ACLs are disabled. */
  readonly permissions: TokenPermissions | undefined;
}
