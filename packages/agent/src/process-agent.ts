import { type Logger, messageOf } from '@lictor/base';
import { systemRandom, type Threads } from '@lictor/base/system';
import { type Agent, createAgent, openAgentTokens, startMetrics } from '@lictor/client-agent/internal';
import { type AgentTls, type FetchedLayer, loadAgentTls, mergeReloaded, type RuntimeConfig } from '@lictor/config/internal';
import type { CaProviderFactory } from '@lictor/pki/internal';
import { API_VERSION, InputError, LictorError } from '@lictor/protocol/internal';
import { formatInterval, type LogHub } from '@lictor/telemetry';
import { reportCertificateExpiry } from './certificate-expiry.ts';
import { startProductionSurveys } from './doctor/production.ts';
import { startUsageSurveys } from './doctor/secret-usage.ts';
import { startSurveys } from './doctor/survey.ts';
import { type Gossip, startGossip } from './gossip/index.ts';
import { type ListenerDeps, startListeners } from './listeners.ts';
import type { NodeRole, RoleDeps, ServerTiming } from './role/role.ts';
import type { ServiceNotifier } from './service-manager/notifier.ts';
import { resolveConfig, type ResolvedConfig } from './settings/resolve-config.ts';
import type { SettingsSource } from './settings/source.ts';
import { measureDisk, REAL_SYSTEM, type SystemAdapters } from './system-adapters.ts';

/** An agent that runs in this process. */
export interface ProcessAgent {
  readonly agent: Agent;
  /** Resolves when the agent was asked to leave, and has left. */
  readonly left: Promise<void>;
  /** Resolves with false when none of the configured addresses could be joined within `retry_max` attempts. */
  readonly joined: Promise<boolean>;
  /** Resolves with the reason when a server cannot go on, for example because its log is damaged. The agent then has to be stopped. */
  readonly failed?: Promise<Error> | undefined;
  /** Renders the last complete interval of measurements, one line for each series. */
  describeMetrics(): string;
  /** Stops all parts in the reverse order of their start. The agent does not leave its cluster by this. */
  stop(): Promise<void>;
}

export interface ProcessAgentOptions<Config = RuntimeConfig> {
  /** The configuration of the agent's files and flags, from `loadAgentConfig`. */
  readonly config: Config;
  /** The log that `/v1/agent/monitor` streams. A reload sets its level. */
  readonly logs: LogHub;
  /** The logger for the agent's own lines, usually `logs.logger('agent')`. */
  readonly logger: Logger;
  /** Loads files and flags again. It must pass its argument on as `fetched` of the `LoadRequest`. @throws InputError */
  readonly loadConfig: (fetched?: FetchedLayer) => Config;
  /** Is called after each reload with the configuration that is now in force. */
  readonly onReload: (config: Config) => void;
  /** Supplies settings, such as the gossip key, before gossip starts. It needs a `data_dir`. Default: files and flags are all there is. */
  readonly settingsSource?: SettingsSource<Config> | undefined;
  /** Overrides the timing that the configuration gives a server. Default: that of `performance.raft_multiplier`. */
  readonly serverTiming?: ServerTiming;
  /**
   * Factories of certificate authorities besides the built-in `consul`, by the name that `connect.ca_provider` selects. Every server of the
   * cluster needs the same ones, and `config` must be loaded with their names in `LoadEnvironment.caProviderNames`. Default: none.
   */
  readonly caProviders?: ReadonlyMap<string, CaProviderFactory> | undefined;
  /** The service manager that is told when the agent is ready, reloads and stops. Default: none. */
  readonly service?: ServiceNotifier | undefined;
  /** The clock, the network links and the disks that the agent uses. Default: those of this machine. */
  readonly machine?: SystemAdapters;
  /** The worker threads of the `lictor` command, which share the ports of DNS under load. Default: none. */
  readonly threads?: Threads | undefined;
  /** Cancels a start that waits for settings or for a first certificate. Default: the start waits without a limit. */
  readonly signal?: AbortSignal;
}

/** The results of the phases before gossip, on which all later phases build. */
interface Startup extends ResolvedConfig {
  readonly options: ProcessAgentOptions;
  readonly machine: SystemAdapters;
  /** The configuration after the last reload, from which the parts that start before the local agent take their credentials. */
  readonly inForce: { config: RuntimeConfig };
  readonly tls: AgentTls;
  readonly tokens: Agent['tokens'];
  readonly deps: Omit<ListenerDeps, 'onStop'>;
  readonly onStop: ListenerDeps['onStop'];
}

/** Starts an agent in this process. After a failure it stops the parts that it has started. @throws LictorError, InputError */
export async function startProcessAgent(options: ProcessAgentOptions): Promise<ProcessAgent> {
  const steps: (() => Promise<void> | void)[] = [];
  const stop = async (): Promise<void> => {
    for (const step of steps.splice(0).reverse()) {
      await Promise.resolve(step()).catch((error: unknown) => options.logger.error('part of the agent did not stop', { error }));
    }
  };
  try {
    return { ...(await runPhases(options, (step) => void steps.push(step))), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function runPhases(options: ProcessAgentOptions, onStop: Startup['onStop']): Promise<Omit<ProcessAgent, 'stop'>> {
  const { logs, logger, service, machine = REAL_SYSTEM } = options;
  const { clock } = machine;
  const random = systemRandom;

  // 1. Settings. A source can add the gossip key, the CA and the tokens, so nothing has read them yet.
  const settingsSource = await settingsSourceOf(options, machine);
  const resolved = await resolveConfig({ ...options, settingsSource }, { clock, random, logger: logger.named('settings') });
  const { config } = resolved;
  const inForce = { config };

  // 2. TLS files and tokens. An unusable file must stop the agent before other agents hear of it.
  const tls = loadAgentTls(config, clock.now());
  const tokens = openAgentTokens(config, logger);

  // 3. Metrics.
  const telemetry = startMetrics(config, clock, logger.named('telemetry'), () => inForce.config);
  onStop(() => telemetry.stop());
  const deps = { clock, random, logger, metrics: telemetry.registry };
  const startup: Startup = { ...resolved, options, machine, inForce, tls, tokens, deps, onStop };

  // 4. Gossip. A client whose certificate the servers sign joins at once, because only the pool knows their ports.
  const gossip = await startPools(startup);
  const joinedEarly = config.autoEncrypt.tls || config.autoConfig !== undefined ? gossip?.join() : undefined;

  // 5. The role: a server opens its Raft log, and such a client waits for its certificate.
  const role = await startRole(startup, gossip);

  // 6. The node's services and checks, anti-entropy, the cache, and the answers to `lictor doctor`.
  const { agent, left } = await startLocalAgent(startup, gossip, role);
  const surveyDeps = {
    ...deps,
    httpsIdentity: role.httpsIdentity,
    serverVitals: role.vitals,
    measureDisk: machine.measureDisk ?? measureDisk,
  };
  const surveys = startSurveys(agent, gossip?.pools.lan, surveyDeps);
  onStop(surveys.stop);
  const productionSurveys = startProductionSurveys(agent, gossip?.pools.lan, deps);
  onStop(productionSurveys.stop);
  const usageSurveys = startUsageSurveys(agent, gossip?.pools.lan, deps);
  onStop(usageSurveys.stop);

  // 7. gRPC, HTTP and DNS.
  const served = { agent, role, gossip, logs, surveyAgents: surveys.survey, surveyProduction: productionSurveys.survey };
  await startListeners({ ...served, surveySecretUsage: usageSurveys.survey }, { ...deps, onStop }, options.threads);

  // 8. Joining, which goes on in the background.
  onStop(() => service?.stopping());
  void (gossip?.inPool ?? Promise.resolve()).then(() => service?.ready());
  const joined = joinedEarly ?? gossip?.join() ?? Promise.resolve(true);

  return { agent, left, joined, failed: role.failed, describeMetrics: () => formatInterval(telemetry.registry.json()) };
}

/** The code of `auto_config` is loaded only for a client that uses it. @throws LictorError */
async function settingsSourceOf(options: ProcessAgentOptions, { clock, routeTo }: SystemAdapters): Promise<SettingsSource | undefined> {
  const { config, settingsSource, logger } = options;
  if (config.autoConfig === undefined) return settingsSource;
  if (settingsSource !== undefined)
    throw new LictorError('invalid-argument', 'auto_config.enabled cannot be combined with a settingsSource');
  const { createAutoConfigSource } = await import('./role/auto-config/introduction.ts');
  return createAutoConfigSource(config.autoConfig, { clock, random: systemRandom, routeTo, logger: logger.named('auto_config') });
}

/** A development server runs without gossip when the port is disabled or taken by another agent. @throws LictorError, GossipError */
async function startPools({ config, inForce, machine, deps, onStop }: Startup): Promise<Gossip | undefined> {
  const isDevServer = config.devMode && config.server;
  if (isDevServer && config.ports.serfLan <= 0) return undefined;
  try {
    const gossip = await startGossip(() => inForce.config, { ...deps, wrapTransport: machine.wrapGossip });
    onStop(() => gossip.stop());
    return gossip;
  } catch (error) {
    if (!isDevServer) throw error;
    deps.logger.warn('gossip cannot start: this development server is by itself', { error: messageOf(error) });
    return undefined;
  }
}

async function startRole(startup: Startup, gossip: Gossip | undefined): Promise<NodeRole> {
  const { options, config, storedSettings: stored, machine, tls, tokens, deps, onStop } = startup;
  const role = await createRole(config, {
    ...deps,
    lan: gossip?.pools.lan,
    datacenters: gossip?.datacenters,
    federation: gossip?.federation,
    keyrings: gossip?.keyrings,
    wasMember: gossip?.wasMember,
    currentConfig: () => startup.inForce.config,
    agentToken: () => tokens.forAgent(),
    rereadTokens: () => rereadTokens(startup),
    replicationToken: () => tokens.get('replication'),
    fetched: stored && { stored, useAgentToken: (token) => tokens.reloadAgentToken(token) },
    serverTiming: options.serverTiming,
    caProviders: options.caProviders,
    machine,
    rpcTls: tls.internalRpc,
  });
  onStop(() => role.stop());
  await role.start(options.signal);
  return role;
}

function rereadTokens({ loadConfig, inForce, tokens, deps }: Startup): void {
  try {
    const next = mergeReloaded(inForce.config, loadConfig());
    inForce.config = Object.freeze({ ...inForce.config, tokens: next.tokens, ...(next.autoConfig && { autoConfig: next.autoConfig }) });
    tokens.reload(next.tokens);
  } catch (error) {
    deps.logger.warn('the tokens cannot be read again', { error: error instanceof InputError ? error.detail : messageOf(error) });
  }
}

/**
 * Creates the role that the configuration asks for. Only its code is loaded, which keeps a client's memory small.
 * @throws LictorError for TLS files that cannot be used
 */
async function createRole(config: RuntimeConfig, deps: RoleDeps): Promise<NodeRole> {
  if (config.server || deps.lan === undefined) return (await import('./role/server-role.ts')).createServerRole(config, deps);
  return (await import('./role/client-role.ts')).createClientRole(config, deps.lan, deps);
}

async function startLocalAgent(
  startup: Startup,
  gossip: Gossip | undefined,
  role: NodeRole,
): Promise<Pick<ProcessAgent, 'agent' | 'left'>> {
  const { options, deps } = startup;
  const left = Promise.withResolvers<void>();
  const agent = createAgent(startup.inForce.config, {
    ...deps,
    server: role.rpc,
    onServersFound: (listener) => role.onServersFound(listener),
    version: API_VERSION,
    loadConfig: startup.loadConfig,
    beforeReload: (next, tls) => role.reload(next, tls.internalRpc),
    onReload: (next) => {
      startup.inForce.config = next;
      options.logs.setLevel(next.log.level);
      deps.metrics.setFilter(next.telemetry.prefixFilter, next.telemetry.filterDefault);
      options.onReload(next);
    },
    onReloading: (ended) => options.service?.reloading(ended),
    tls: startup.tls,
    agentTokens: startup.tokens,
    ...(role.httpsIdentity !== undefined && { httpsIdentity: role.httpsIdentity }),
    ...(gossip !== undefined && { pools: gossip.pools }),
    // Leaving the pool stops other agents from sending new calls, while a server still answers the calls that are under way.
    leaveCluster: async () => {
      options.service?.stopping();
      await Promise.all([role.leave(), gossip?.leave()]);
    },
    onLeave: left.resolve,
  });
  startup.onStop(() => agent.stop());
  await agent.start();
  startup.onStop(reportCertificateExpiry(agent, role.httpsIdentity !== undefined, deps));
  return { agent, left: left.promise };
}
