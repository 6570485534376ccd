import { type ApiDeps, type DnsDeps, ListenerThreads, SharedDns, startGrpcApi, startHttpApi } from '@lictor/api/internal';
import { joinHostPort } from '@lictor/base';
import type { Threads } from '@lictor/base/system';
import { type Agent, ApiAuditLog } from '@lictor/client-agent/internal';
import { API_VERSION } from '@lictor/protocol/internal';
import type { LogHub, MetricsRegistry } from '@lictor/telemetry';
import type { CommonDeps } from './deps.ts';
import type { Gossip } from './gossip/index.ts';
import type { NodeRole } from './role/role.ts';
import { collectStats } from './role/stats.ts';

const BUILD = { version: API_VERSION, prerelease: '', revision: '', buildDate: '1970-01-01T00:00:01Z' } as const;
/** How long running requests may take to end once the agent stops. */
const DRAIN_MS = 1_000;

/** The running parts of an agent that its listeners serve. */
export interface ServedParts {
  readonly agent: Agent;
  readonly role: NodeRole;
  readonly gossip: Gossip | undefined;
  readonly logs: LogHub;
  readonly surveyAgents: ApiDeps['surveyAgents'];
  readonly surveyProduction: ApiDeps['surveyProduction'];
  readonly surveySecretUsage: ApiDeps['surveySecretUsage'];
}

export interface ListenerDeps extends CommonDeps {
  readonly metrics: MetricsRegistry;
  /** Registers the step that stops a part. */
  readonly onStop: (step: () => Promise<void> | void) => void;
}

type ApiListenerDeps = ListenerDeps & Pick<ApiDeps, 'audit'>;
type GrpcPorts = NonNullable<ApiDeps['grpcPorts']>;

/** Opens the ports for gRPC, HTTP and DNS. gRPC is first, because the HTTP API reports its ports. @throws LictorError */
export async function startListeners(parts: ServedParts, deps: ListenerDeps, threads: Threads | undefined): Promise<void> {
  const shared = threads && new ListenerThreads({ ...deps, threads, logger: deps.logger.named('threads') });
  const apiDeps = { ...deps, audit: startAudit(parts.agent, deps) };
  const grpcPorts = await startGrpc(parts, apiDeps);
  await startHttp(parts, grpcPorts, apiDeps);
  await startDns(parts, deps, shared);
  shared?.start();
  deps.onStop(() => shared?.stop());
}

function startAudit(agent: Agent, { onStop, logger, ...deps }: ListenerDeps): ApiAuditLog | undefined {
  const config = agent.config();
  if (config.auditSinks === undefined) return undefined;
  const audit = new ApiAuditLog(config, {
    ...deps,
    logger: logger.named('audit'),
    permissions: config.aclEnabled ? agent.permissions : undefined,
  });
  onStop(() => audit.close());
  return audit;
}

async function startGrpc({ agent, role, gossip }: ServedParts, { onStop, logger, ...deps }: ApiListenerDeps): Promise<GrpcPorts> {
  const grpc = await startGrpcApi({
    ...agent,
    ...deps,
    logger: logger.named('grpc'),
    httpsIdentity: role.httpsIdentity,
    server: role.rpc,
    pools: gossip?.pools ?? {},
    countProxies: () => role.countProxies?.() ?? 0,
    leader: role.leader,
    sniService: role.sniService,
    defaultToken: () => agent.tokens.get('default'),
  });
  onStop(() => grpc.close());
  return grpc.ports;
}

async function startHttp(
  { agent, role, logs, surveyAgents, surveyProduction, surveySecretUsage }: ServedParts,
  grpcPorts: GrpcPorts,
  { onStop, logger, ...deps }: ApiListenerDeps,
): Promise<void> {
  const apiDeps: ApiDeps = {
    ...agent,
    ...deps,
    logger: logger.named('http'),
    build: BUILD,
    grpcPorts,
    server: role.rpc,
    logs,
    surveyAgents,
    surveyProduction,
    surveySecretUsage,
    metricsView: deps.metrics,
    ...(role.httpsIdentity !== undefined && { httpsIdentity: role.httpsIdentity }),
    stats: () => collectStats(agent, role.stats()),
  };
  const http = await startHttpApi(apiDeps);
  onStop(() => http.close(DRAIN_MS));
  for (const { scheme, host, port, socketPath } of http.addresses) {
    logger.info('Starting server', {
      address: socketPath ?? joinHostPort(host ?? '', port ?? 0),
      network: socketPath === undefined ? 'tcp' : 'unix',
      protocol: scheme,
    });
  }
}

async function startDns(
  { agent, role, gossip }: ServedParts,
  { onStop, logger, ...deps }: ListenerDeps,
  threads: ListenerThreads | undefined,
): Promise<void> {
  const { nodeName, dnsListen } = agent.config();
  const dnsDeps: DnsDeps = {
    ...deps,
    logger: logger.named('dns'),
    config: () => agent.config(),
    server: role.rpc,
    cache: agent.cache,
    nodeNames: () => gossip?.pools.lan.members().map(({ name }) => name) ?? [nodeName],
    token: () => agent.tokens.forDns(),
  };
  const dns = new SharedDns(dnsDeps, threads);
  for (const listen of dnsListen) {
    const listener = await dns.listen(listen);
    onStop(() => listener.stop());
    logger.info('Started DNS server', { address: joinHostPort(listen.host, listen.port), network: 'udp+tcp' });
  }
}
