// The shapes that releases have promised, as adapters over the complete types. Only the entry points of packages use them.
import { AgentTlsStore, completeConfig, loadAgentTls, overlay, type ReleasedConfig } from '@lictor/config/internal';
import type { Authorizer } from '@lictor/mesh/internal';
import { LictorError, type Secret } from '@lictor/protocol/internal';
import type * as contracts from './contracts/index.ts';
import * as dns from './dns/handler.ts';
import type { GrpcApiDeps as CompleteGrpcApiDeps } from './grpc-api/deps.ts';
import * as grpc from './grpc-api/index.ts';
import type { GrpcPorts } from './grpc/ports.ts';
import type { ApiDeps as CompleteApiDeps } from './http/deps.ts';
import * as http from './http/server.ts';

type LaterDep =
  | 'proxySnapshots'
  | 'proxyStreams'
  | 'surveyAgents'
  | 'surveyProduction'
  | 'surveySecretUsage'
  | 'traffic'
  | 'grpcPorts'
  | 'tls';

/** Controls the agent's process. */
export interface AgentLifecycle extends Omit<contracts.AgentLifecycle, 'ignoredKeys'> {
  ignoredKeys?(): readonly string[];
}

/** The dependencies of the HTTP API. */
export interface ApiDeps extends Omit<CompleteApiDeps, LaterDep | 'config' | 'lifecycle' | 'permissions'> {
  /** The configuration in force; changes at reload. */
  config(): ReleasedConfig;
  readonly lifecycle: AgentLifecycle;
  /** When absent, the endpoint of snapshots answers 404, and proxies fall back to Consul's endpoints. */
  readonly proxySnapshots?: contracts.ProxySnapshots | undefined;
  /** When absent, only the proxies with a stream at this HTTP API are shown as connected. */
  readonly proxyStreams?: contracts.ProxyStreams | undefined;
  /** When absent, the doctor's checks of agents are incomplete. */
  readonly surveyAgents?: CompleteApiDeps['surveyAgents'] | undefined;
  /** When absent, the doctor's check for production is incomplete. */
  readonly surveyProduction?: CompleteApiDeps['surveyProduction'] | undefined;
  /** When absent, /v1/agent/lictor/secret-usage fails. */
  readonly surveySecretUsage?: CompleteApiDeps['surveySecretUsage'] | undefined;
  /** When absent, reports of traffic are refused. */
  readonly traffic?: contracts.TrafficMeters | undefined;
  /** When absent, the configured ports are shown. */
  readonly grpcPorts?: CompleteApiDeps['grpcPorts'];
  /** When absent, the certificates are read from the files of the configuration. */
  readonly tls?: AgentTlsStore;
  /** Resolves tokens. Without this and `authorizer`, every request that needs a permission is denied while ACLs are on. */
  readonly rights?: contracts.TokenPermissions | undefined;
  /** Resolves a token when `rights` is absent. It is called for every request, and a blocked request does not end when its token is revoked. */
  authorizer?(token: Secret): Promise<Authorizer>;
}

/** The dependencies of the gRPC API. */
export interface GrpcApiDeps extends Omit<CompleteGrpcApiDeps, 'config' | 'permissions'> {
  readonly config: () => ReleasedConfig;
  /** Resolves tokens. Absent while ACLs are disabled. */
  readonly rights?: contracts.TokenPermissions | undefined;
}

export interface DnsDeps extends Omit<dns.DnsDeps, 'config'>, Pick<ApiDeps, 'config'> {}

/**
 * Starts the HTTP API. Nothing stays open after an error.
 * @throws LictorError `unavailable` when an address cannot be bound, `invalid-argument` for TLS files that cannot be used
 */
export async function startHttpApi(deps: ApiDeps): Promise<http.HttpApi> {
  return http.startHttpApi(completeApiDeps(deps));
}

/** Opens the gRPC ports. The services behind them are loaded for the first connection. */
export function startGrpcApi(deps: GrpcApiDeps): Promise<GrpcPorts> {
  return grpc.startGrpcApi(overlay(deps, { config: () => completeConfig(deps.config()), permissions: deps.rights }));
}

export function createDnsHandler(deps: DnsDeps): dns.DnsHandler {
  return dns.createDnsHandler(overlay(deps, { config: () => completeConfig(deps.config()) }));
}

export function completeApiDeps(deps: ApiDeps): CompleteApiDeps {
  const { lifecycle } = deps;
  const resolve = deps.authorizer?.bind(deps);
  const noSnapshots = () => Promise.reject(new LictorError('not-found', 'This agent makes no snapshots for proxies'));
  return overlay(deps, {
    config: () => completeConfig(deps.config()),
    lifecycle: overlay(lifecycle, { ignoredKeys: () => lifecycle.ignoredKeys?.() ?? [] }),
    proxySnapshots: deps.proxySnapshots ?? { follow: noSnapshots },
    proxyStreams: deps.proxyStreams ?? new Set(),
    surveyAgents: () => deps.surveyAgents?.() ?? Promise.reject(new Error('this agent cannot ask the others')),
    surveySecretUsage: (asked: readonly string[]) =>
      deps.surveySecretUsage?.(asked) ?? Promise.reject(new Error('this agent cannot ask the others')),
    surveyProduction: () => deps.surveyProduction?.() ?? Promise.reject(new Error('this agent cannot ask the others')),
    traffic: deps.traffic ?? { meterOf: () => undefined },
    grpcPorts: deps.grpcPorts ?? deps.config().ports,
    tls: deps.tls ?? new AgentTlsStore(loadAgentTls(deps.config(), deps.clock.now())),
    permissions: deps.rights ?? (resolve && { peek: () => undefined, resolve, confirm: resolve, watch: () => () => undefined }),
  });
}
