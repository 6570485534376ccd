import { isDeepStrictEqual } from 'node:util';
import type {
  AgentCache,
  AgentLifecycle,
  AgentPools,
  HttpsIdentity,
  LocalChecks,
  LocalServices,
  Membership,
  ProxySnapshots,
  ProxyStreams,
  TokenPermissions,
  TrafficMeters,
  UserEvents,
} from '@lictor/api/internal';
import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import { type AgentTls, AgentTlsStore, loadAgentTls, type RuntimeConfig } from '@lictor/config/internal';
import type { Secret, ServerRpc } from '@lictor/protocol/internal';
import { AgentPermissions, type AgentTokenStore } from './acl/index.ts';
import type { NodeInfo } from './anti-entropy/compare.ts';
import { Syncer, type SyncOutcome } from './anti-entropy/syncer.ts';
import { Cache } from './cache/index.ts';
import { CheckManager, CheckTls, type CheckTlsMaterial, CriticalServiceReaper } from './checks/index.ts';
import { CoordinateSender } from './coordinates/coordinate-sender.ts';
import { AgentUserEvents } from './events/events.ts';
import { LeafManager } from './leaf/manager.ts';
import { Lifecycle } from './lifecycle/reload.ts';
import { type HeldToken, listHeldTokens } from './local/held-tokens.ts';
import { createFileStore, LocalState, memoryStore, openAgentTokens } from './local/index.ts';
import { AgentMembership } from './membership/index.ts';
import { TrafficForwarder } from './observed-traffic/forwarder.ts';
import { TapFollower } from './observed-traffic/tap-follower.ts';
import { ProxySnapshotSource } from './proxy-snapshot/source.ts';
import { startJobProgram } from './remote-exec/program.ts';
import { RemoteExec } from './remote-exec/remote-exec.ts';
import { EffectiveServices, ExposedChecks, planConfigRegistrations, ServiceRegistry, SidecarPorts } from './services/index.ts';

export interface AgentDeps<Config = RuntimeConfig> {
  /** Carries calls to the servers: to one in the same process, or over the network. */
  readonly server: ServerRpc;
  /** The source of time and timers, usually `systemClock`. */
  readonly clock: Clock;
  /** The source of jitter and IDs, usually `systemRandom`. */
  readonly random: Random;
  /** Gets the agent's log lines. */
  readonly logger: Logger;
  /** Gets the agent's measurements. */
  readonly metrics: Metrics;
  /** The version in node metadata and member tags, such as `1.21.0`. */
  readonly version: string;
  /** Loads the configuration from flags and files again. @throws InputError */
  readonly loadConfig: () => Config;
  /** Is called when a reload begins, with a promise that settles when it ends. Default: none. */
  readonly onReloading?: (ended: Promise<void>) => void;
  /** Is called as the last step of a reload that can fail. When it throws, the agent keeps its configuration. Default: none. */
  readonly beforeReload?: (config: Config, tls: AgentTls) => void;
  /** Is called after a reload with the configuration in force, so that the caller can apply its own parts of it. Default: none. */
  readonly onReload?: (config: Config) => void | Promise<void>;
  /** The contents of the TLS files. When absent, they are read from the files of the configuration. */
  readonly tls?: AgentTls;
  /** The agent's own tokens, for a caller that needs them before the agent exists. Default: those of `openAgentTokens`. */
  readonly agentTokens?: AgentTokenStore;
  /** The certificate that auto_encrypt got from the servers, for checks over TLS. Default: that of the TLS files. */
  readonly httpsIdentity?: HttpsIdentity;
  /** Subscribes to the arrival of servers, which ends the backoff of failed reads. It returns the unsubscriber. Default: none. */
  readonly onServersFound?: (listener: () => void) => () => void;
  /** The gossip pools. Default: none, and the agent is its only member. */
  readonly pools?: AgentPools;
  /** Makes the node leave gossip and, on a server, Raft. It is called by `lifecycle.leave`. Default: none. */
  readonly leaveCluster?: () => Promise<void>;
  /** Is called when the agent has left, so that the caller can end the process. Default: none. */
  readonly onLeave?: () => void;
}

/** One agent: its services, checks, cache and anti-entropy. The HTTP API and DNS are built on these members. */
export interface Agent {
  readonly services: LocalServices;
  readonly checks: LocalChecks;
  readonly cache: AgentCache;
  readonly proxySnapshots: ProxySnapshots;
  readonly proxyStreams: ProxyStreams;
  readonly traffic: TrafficMeters;
  readonly events: UserEvents;
  readonly membership: Membership;
  readonly lifecycle: AgentLifecycle;
  readonly tokens: AgentTokenStore;
  /** Resolves the tokens of callers to their permissions. Undefined while ACLs are disabled. */
  readonly permissions: TokenPermissions | undefined;
  /** The certificates and CAs in force; a reload can change them. */
  readonly tls: AgentTlsStore;
  /** The configuration in force; a reload can change it. */
  config(): RuntimeConfig;
  /** The token with which the agent writes a local service to the catalog. Undefined for an unknown ID. */
  registrationToken(serviceId: string): Secret | undefined;
  /** The agent's own tokens, and the tokens of its services and checks. */
  heldTokens(): readonly HeldToken[];
  /** Resolves when all registrations so far are in the catalog, or when writing them has failed for now. */
  synced(): Promise<void>;
  /** How the last sync with the catalog has ended. Undefined before that of the first. */
  lastSync(): SyncOutcome | undefined;
  /** Counters for /v1/agent/self and `info`. */
  stats(): { readonly check_monitors: string; readonly check_ttls: string; readonly checks: string; readonly services: string };
  /**
   * Registers the services and checks of the configuration files and of the last run, then starts checks and anti-entropy.
   * @throws LictorError for a definition that is refused
   */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function createAgent(initial: RuntimeConfig, deps: AgentDeps): Agent {
  const { server, clock, random, logger, metrics, pools = {} } = deps;
  let running = initial;
  const config = (): RuntimeConfig => running;
  const store = initial.dataDir === null ? memoryStore : createFileStore(initial.dataDir, logger);
  const state = new LocalState({
    clock,
    random,
    checkUpdateIntervalMs: () => running.checkUpdateIntervalMs,
    discardCheckOutput: () => running.discardCheckOutput,
  });
  const tokens = deps.agentTokens ?? openAgentTokens(initial, logger);
  const permissions = initial.aclEnabled ? new AgentPermissions(initial, tokens, deps) : undefined;
  const tls = new AgentTlsStore(deps.tls ?? loadAgentTls(initial, clock.now()));
  const checkTls = new CheckTls(() => (running.enableAgentTlsForChecks ? checkTlsMaterialOf(running, tls, deps.httpsIdentity) : undefined));
  const cache = new Cache({
    server,
    clock,
    random,
    metrics,
    fetchRate: () => running.cacheFetchRate,
    acl: permissions && { permissions, datacenter: initial.datacenter },
  });
  const endTls = deps.httpsIdentity?.onChange(() => checkTls.reset());
  if (initial.connect.enabled) {
    const registeredName = (name: string): string | undefined => state.registeredName(name);
    cache.serveLeaves(
      new LeafManager({ server, cache, clock, random, metrics, config, registeredName, logger: logger.named('leaf-certs') }),
    );
  }
  const checks = new CheckManager({ state, store, config, clock, random, logger, server, local: state, tls: checkTls, tokens });
  const effective = new EffectiveServices({ state, cache, clock, config, permissions, tokens });
  const sidecarPorts = new SidecarPorts(store);
  const services = new ServiceRegistry({ state, store, checks, effective, sidecarPorts, logger, config });
  const exposedChecks = new ExposedChecks({ state, store, cache, tokens, logger, config });
  const membership = new AgentMembership({
    config,
    clock,
    logger,
    buildTag: `${deps.version}:`,
    pools,
  });
  const remoteExec = new RemoteExec({
    isEnabled: initial.enableRemoteExec,
    nodeName: initial.nodeName,
    server,
    clock,
    logger,
    token: () => tokens.forAgent(),
    startProgram: startJobProgram,
  });
  const events = new AgentUserEvents({
    pool: pools.lan,
    server,
    datacenter: initial.datacenter,
    clock,
    random,
    logger,
    nodeName: () => running.nodeName,
    services: () => state.liveServices.values(),
    onExec: (event) => void remoteExec.handle(event),
  });
  const planRegistrations = (next: RuntimeConfig) => planConfigRegistrations(next, { state, services, checks, sidecarPorts });
  // A full disk fails neither a start nor a reload, because their definitions are in files already.
  const flushStore = () =>
    store.settled().catch((error: unknown) => logger.warn('the stored registrations could not be updated', { error }));
  const reaper = new CriticalServiceReaper({ state, clock, logger, deregister: (id) => services.deregister(id) });
  const syncer = new Syncer({
    state,
    server,
    clock,
    random,
    metrics,
    logger,
    node: () => nodeInfo(running, deps.version),
    agentToken: () => tokens.forAgent(),
    defaultToken: (source) => tokens.forRegistration(source),
    clusterSize: () => membership.clusterSize,
  });
  tokens.onChange(() => syncer.tokensChanged());
  const unsubscribe = deps.onServersFound?.(() => {
    cache.serversFound();
    // On a server this event is a new leader, which has the same catalog.
    if (!initial.server) syncer.serversFound();
  });
  const coordinates = new CoordinateSender({
    server,
    clock,
    random,
    logger,
    nodeName: () => running.nodeName,
    token: () => tokens.forAgent(),
    coordinate: () => membership.coordinate(),
    clusterSize: () => membership.clusterSize,
  });
  const traffic = new TrafficForwarder({ server, clock, logger });
  const taps = new TapFollower({ server, clock, random, logger });
  const lifecycle = new Lifecycle({
    logger,
    running: config,
    load: deps.loadConfig,
    loadTls: (next) => loadAgentTls(next, clock.now()),
    apply: async (next, nextTls) => {
      const commit = planRegistrations(next);
      deps.beforeReload?.(next, nextTls);
      if (!isDeepStrictEqual({ ...next.nodeMeta }, { ...running.nodeMeta })) state.isNodeInSync = false;
      running = next;
      tokens.reload(next.tokens);
      tls.replace(nextTls);
      checkTls.reset();
      commit();
      state.markDirty();
      const stored = flushStore();
      await deps.onReload?.(next);
      await stored;
    },
    ...(deps.onReloading !== undefined && { onReloading: deps.onReloading }),
    leave: async () => {
      logger.info('agent is leaving');
      // The leader now removes the node, and any later write would bring it back without a liveness check.
      syncer.stop();
      await deps.leaveCluster?.();
      deps.onLeave?.();
    },
  });
  return {
    services,
    checks,
    cache,
    proxySnapshots: new ProxySnapshotSource({ cache, state, config, logger, taps }),
    proxyStreams: new Set(),
    traffic,
    events,
    membership,
    lifecycle,
    tokens,
    permissions,
    tls,
    config,
    registrationToken: (serviceId) => {
      const record = state.services.get(serviceId);
      return record?.token.isEmpty === true ? tokens.forRegistration(record.source) : record?.token;
    },
    heldTokens: () => listHeldTokens(tokens, state),
    synced: () => syncer.settled(),
    lastSync: () => syncer.lastOutcome,
    stats: () => {
      const { monitors, ttls } = checks.countRunners();
      return {
        check_monitors: String(monitors),
        check_ttls: String(ttls),
        checks: String(state.liveChecks.size),
        services: String(state.liveServices.size),
      };
    },
    start: async () => {
      services.restore();
      const commit = planRegistrations(running);
      commit();
      checks.restore();
      exposedChecks.start();
      await flushStore();
      if (initial.dataDir !== null) await checks.probeAtStart();
      reaper.start();
      syncer.start();
      // Without a LAN pool there are no coordinates to send.
      if (initial.gossip.hasCoordinates && pools.lan !== undefined) coordinates.start();
    },
    stop: async () => {
      coordinates.stop();
      syncer.stop();
      reaper.stop();
      exposedChecks.stop();
      checks.stop();
      unsubscribe?.();
      endTls?.();
      cache.stop();
      taps.stop();
      permissions?.stop();
      await Promise.all([remoteExec.stop(), traffic.stop(), store.settled()]);
    },
  };
}

/**
 * The TLS material of checks with `enable_agent_tls_for_checks`. A certificate from the servers takes precedence over that of the files, as
 * in Consul.
 */
function checkTlsMaterialOf(
  { internalRpcTls }: RuntimeConfig,
  { internalRpc }: AgentTls,
  identity: HttpsIdentity | undefined,
): CheckTlsMaterial {
  const { minVersion, ciphers } = internalRpcTls;
  if (identity === undefined) return { ...internalRpc, minVersion, ciphers };
  const { certPem, keyPem, caPems } = identity.current();
  return { certPem, keyPem, caPems: [...internalRpc.caPems, ...caPems], minVersion, ciphers };
}

/** The agent's own row in the catalog. The two reserved metadata keys are Consul's. */
function nodeInfo(config: RuntimeConfig, version: string): NodeInfo {
  return {
    id: config.nodeId,
    name: config.nodeName,
    address: config.advertiseAddress,
    datacenter: config.datacenter,
    taggedAddresses: config.taggedAddresses,
    locality: config.locality,
    meta: { ...config.nodeMeta, 'consul-network-segment': '', 'consul-version': version },
  };
}
