import { type ApiDeps, createDnsHandler, DnsServer, type HttpApi, startGrpcApi, startHttpApi } from '@lictor/api';
import { joinHostPort, messageOf } from '@lictor/base';
import { type Agent, createAgent } from '@lictor/client-agent';
import { type AgentMetrics, formatInterval, type LogHub, openAgentTokens, startMetrics } from '@lictor/client-agent/internal';
import { loadAgentTls, type RuntimeConfig } from '@lictor/config';
import type { CaProviderFactory } from '@lictor/pki';
import { API_VERSION, type Clock, type Logger } from '@lictor/protocol';
import { systemRandom } from '@lictor/protocol/system';
import type { PoolDeps } from './gossip/create-pool.ts';
import { type Gossip, startGossip } from './gossip/index.ts';
import { type SystemAdapters, REAL_SYSTEM } from './system-adapters.ts';
import type { NodeRole, RoleDeps, ServerTiming } from './role/role.ts';
import type { ServiceNotifier } from './service-manager/notifier.ts';
import { collectStats } from './role/stats.ts';

const BUILD = { version: API_VERSION, prerelease: '', revision: '', buildDate: '1970-01-01T00:00:01Z' } as const;
/** How long running requests may take to end once the agent stops. */
const DRAIN_MS = 1_000;

/** An agent that runs in this process. */
export interface ProcessAgent {
  readonly agent: Agent;
  /** Resolves when the agent was asked to leave, and has left. */
  readonly left: Promise<void>;
  /** Resolves with false when none of the configured addresses could be joined within `retry_max` attempts. */
  readonly joined: Promise<boolean>;
  /** Renders the last complete interval of measurements, one line for each series. */
  describeMetrics(): string;
  stop(): Promise<void>;
}

export interface ProcessAgentOptions {
  readonly config: RuntimeConfig;
  readonly logs: LogHub;
  readonly logger: Logger;
  readonly loadConfig: () => RuntimeConfig;
  readonly onReload: (config: RuntimeConfig) => void;
  /** Overrides the timing that the configuration gives a server. */
  readonly serverTiming?: ServerTiming;
  /**
   * Factories of certificate authorities besides the built-in `consul`, by the name that `connect.ca_provider` selects. Every server of the
   * cluster needs the same ones, and `config` must be loaded with their names in `LoadEnvironment.caProviderNames`. Default: none.
   */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
  /** The service manager that started this process, when it asked for notifications. */
  readonly service?: ServiceNotifier | undefined;
  /** Default: this machine's clock, links and disks. */
  readonly machine?: SystemAdapters;
  /** Aborted when the process is asked to stop, which ends the wait for a first certificate. */
  readonly signal?: AbortSignal;
}

/** Starts server, agent, gRPC, HTTP and DNS in this process. A failure stops what was started before it. @throws LictorError */
export async function startProcessAgent(options: ProcessAgentOptions): Promise<ProcessAgent> {
  const { config, logger, machine = REAL_SYSTEM } = options;
  const { clock } = machine;
  const stops: (() => Promise<void> | void)[] = [];
  const stop = async (): Promise<void> => {
    for (const step of stops.splice(0).reverse()) {
      await Promise.resolve(step()).catch((error: unknown) => logger.error('part of the agent did not stop', { error }));
    }
  };
  try {
    // An unusable file must stop the agent before other agents hear of it, so the files are read first.
    const tls = loadAgentTls(config, clock.now());
    const tokens = openAgentTokens(config, logger);
    const metrics = startMetrics(config, clock, logger.named('telemetry'));
    stops.push(() => metrics.stop());
    const deps = { clock, random: systemRandom, logger, metrics: metrics.registry };
    const gossip = await startPools(config, { ...deps, wrapTransport: machine.wrapGossip });
    if (gossip !== undefined) stops.push(() => gossip.stop());
    // The agent needs the addresses of servers, which gossip finds, to get its certificate signed.
    const joined = config.autoEncrypt.tls ? gossip?.join() : undefined;
    const role = await createNodeRole(config, {
      ...deps,
      lan: gossip?.pools.lan,
      datacenters: gossip?.datacenters,
      federation: gossip?.federation,
      keyrings: gossip?.keyrings,
      agentToken: () => tokens.forAgent(),
      replicationToken: () => tokens.get('replication'),
      serverTiming: options.serverTiming,
      caProviders: options.caProviders,
      machine,
      rpcTls: tls.internalRpc,
    });
    stops.push(() => role.stop());
    await role.start(options.signal);
    let end = (): void => undefined;
    const left = new Promise<void>((resolve) => (end = resolve));
    const agent = createAgent(config, {
      ...deps,
      server: role.cacheRpc ?? role.rpc,
      onServersFound: (listener) => role.onServersFound(listener),
      version: API_VERSION,
      loadConfig: options.loadConfig,
      onReload: (next) => {
        options.logs.setLevel(next.log.level);
        metrics.registry.setFilter(next.telemetry.prefixFilter, next.telemetry.filterDefault);
        role.reload(next, agent.tls.internalRpc);
        options.onReload(next);
      },
      onReloading: (ended) => options.service?.reloading(ended),
      tls,
      agentTokens: tokens,
      ...(role.httpsIdentity !== undefined && { httpsIdentity: role.httpsIdentity }),
      ...(gossip !== undefined && { pools: gossip.pools }),
      // Other agents stop sending calls to this server, which still answers those that it has.
      leaveCluster: async () => {
        options.service?.stopping();
        await Promise.all([role.leave(), gossip?.leave()]);
      },
      onLeave: end,
    });
    stops.push(() => agent.stop());
    await agent.start();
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
      defaultToken: () => tokens.get('default'),
    });
    stops.push(() => grpc.close());
    const http = await startHttp(options, agent, role, metrics, grpc.ports);
    stops.push(() => http.close(DRAIN_MS));
    const nodeNames = (): readonly string[] => gossip?.pools.lan?.members().map(({ name }) => name) ?? [config.nodeName];
    for (const dns of await startDns(options, agent, role, metrics, nodeNames)) stops.push(() => dns.stop());
    stops.push(() => options.service?.stopping());
    void (gossip?.inPool ?? Promise.resolve()).then(() => options.service?.ready());
    const describeMetrics = (): string => formatInterval(metrics.registry.json());
    return { agent, left, joined: joined ?? gossip?.join() ?? Promise.resolve(true), describeMetrics, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function clockOf({ machine = REAL_SYSTEM }: ProcessAgentOptions): Clock {
  return machine.clock;
}

/** A development server runs without gossip when the port is disabled or taken by another agent. @throws LictorError, GossipError */
async function startPools(config: RuntimeConfig, deps: PoolDeps): Promise<Gossip | undefined> {
  const isDevServer = config.devMode && config.server;
  if (isDevServer && config.ports.serfLan <= 0) return undefined;
  try {
    return await startGossip(config, deps);
  } catch (error) {
    if (!isDevServer) throw error;
    deps.logger.warn('gossip cannot start: this development server is by itself', {
      error: messageOf(error),
    });
    return undefined;
  }
}

/**
 * Creates the role that the configuration asks for. Only its code is loaded, which keeps a client's memory small.
 * @throws LictorError for TLS files that cannot be used
 */
async function createNodeRole(config: RuntimeConfig, deps: RoleDeps): Promise<NodeRole> {
  if (config.server || deps.lan === undefined) return (await import('./role/server-role.ts')).createServerRole(config, deps);
  return (await import('./role/client-role.ts')).createClientRole(config, deps.lan, deps);
}

async function startHttp(
  options: ProcessAgentOptions,
  agent: Agent,
  role: NodeRole,
  metrics: AgentMetrics,
  grpcPorts: NonNullable<ApiDeps['grpcPorts']>,
): Promise<HttpApi> {
  const http = await startHttpApi({
    config: () => agent.config(),
    build: BUILD,
    grpcPorts,
    server: role.rpc,
    cache: agent.cache,
    proxySnapshots: agent.proxySnapshots,
    proxyStreams: agent.proxyStreams,
    traffic: agent.traffic,
    services: agent.services,
    checks: agent.checks,
    membership: agent.membership,
    events: agent.events,
    lifecycle: agent.lifecycle,
    tokens: agent.tokens,
    rights: agent.rights,
    tls: agent.tls,
    logs: options.logs,
    metricsView: metrics.registry,
    metrics: metrics.registry,
    logger: options.logger.named('http'),
    clock: clockOf(options),
    random: systemRandom,
    ...(role.httpsIdentity !== undefined && { httpsIdentity: role.httpsIdentity }),
    stats: () => collectStats(agent, role.stats()),
    synced: () => agent.synced(),
  });
  for (const { scheme, host, port, socketPath } of http.addresses) {
    options.logger.info('Starting server', {
      address: socketPath ?? joinHostPort(host ?? '', port ?? 0),
      network: socketPath === undefined ? 'tcp' : 'unix',
      protocol: scheme,
    });
  }
  return http;
}

async function startDns(
  options: ProcessAgentOptions,
  agent: Agent,
  role: NodeRole,
  metrics: AgentMetrics,
  nodeNames: () => readonly string[],
): Promise<DnsServer[]> {
  const logger = options.logger.named('dns');
  const handler = createDnsHandler({
    config: () => agent.config(),
    server: role.rpc,
    cache: agent.cache,
    clock: clockOf(options),
    random: systemRandom,
    logger,
    metrics: metrics.registry,
    nodeNames,
    token: () => agent.tokens.forDns(),
  });
  const started: DnsServer[] = [];
  for (const listen of options.config.dnsListen) {
    const dns = new DnsServer(listen, { handler, clock: clockOf(options), logger });
    await dns.start();
    options.logger.info('Started DNS server', { address: joinHostPort(listen.host, listen.port), network: 'udp+tcp' });
    started.push(dns);
  }
  return started;
}
