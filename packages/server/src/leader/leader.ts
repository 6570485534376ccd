import type { Clock, Logger, Metrics, Random } from '@lictor/base';
import type { CaProviderFactory } from '@lictor/pki/internal';
import {
  type AutopilotFields,
  type CaConfigurationRequest,
  DEFAULT_AUTOPILOT,
  LictorError,
  type RpcReply,
  type Secret,
  type ServerRpc,
} from '@lictor/protocol/internal';
import { AclLeader } from '../acl/leader.ts';
import { Autopilot } from '../autopilot/autopilot.ts';
import type { ProbeTarget } from '../autopilot/probes.ts';
import { type ClusterConfig, DEFAULT_CLUSTER_CONFIG } from '../cluster/config.ts';
import type { MemberPool, ServerDirectory } from '../cluster/directory.ts';
import { ConnectCa } from '../connect-ca/manager.ts';
import { createBackup } from '../consensus/backup.ts';
import { type LeaderTaskDeps, RetriedTask } from '../consensus/leader-task.ts';
import { abandonEarlierRestore } from '../consensus/restore.ts';
import type { Consensus } from '../consensus/types.ts';
import type { RemoteCalls } from '../forward/forwarder.ts';
import type { DialPeer } from '../peering/context.ts';
import { PeeringManager } from '../peering/manager.ts';
import { createConfigReplication } from '../replication/config-entries/replicator.ts';
import { EntryWriteOrder } from '../rpc/entry-write-order.ts';
import { SnapshotSchedule } from '../snapshot-schedule/schedule.ts';
import type { SnapshotPlan } from '../snapshot-schedule/types.ts';
import type { StateStore } from '../state/store.ts';
import { bootstrapConfigEntries } from './bootstrap-config-entries.ts';
import { CoordinateBatch } from './coordinate-batch.ts';
import { FeatureLevelTask } from './feature-level.ts';
import { GatewayController } from './gateway-controller.ts';
import { MemberReconciler } from './reconcile-members.ts';
import { runWhileLeading } from './run-while-leading.ts';
import { SessionTtl } from './session-ttl.ts';
import { TombstoneGc } from './tombstone-gc.ts';

export interface LeaderConfig extends ClusterConfig {
  /** The first autopilot configuration of a new cluster. Default: Consul's. */
  readonly autopilot: AutopilotFields;
  /** Whether the service mesh and its CA are available (`connect.enabled`). Default: true. */
  readonly connectEnabled: boolean;
  /** Whether cluster peering is available (`peering.enabled`). Default: true. */
  readonly peeringEnabled: boolean;
  /** The first CA configuration of a new cluster. Default: null, for the built-in CA with its defaults. */
  readonly caConfig: CaConfigurationRequest | null;
  /**
   * Config entries that the leader writes when they do not exist (`config_entries.bootstrap`), as decoded from the agent's configuration.
   * Default: none.
   */
  readonly bootstrapConfigEntries: readonly Readonly<Record<string, unknown>>[];
  /** The datacenter whose config entries this one copies (`config_entries.replicate`). Default: empty, for none. */
  readonly configEntrySource: string;
  /** The time in ms for which the leader collects updates of network coordinates before it writes them. Default: 5,000. */
  readonly coordinatePeriodMs: number;
  /** The time in ms for which a removed row leaves a tombstone, by which blocking queries see the removal. Default: 15 minutes. */
  readonly tombstoneTtlMs: number;
  /** The time in ms between two checks for tombstones that are old enough to be reaped. Default: 30,000. */
  readonly tombstoneGranularityMs: number;
}

export const DEFAULT_LEADER_CONFIG: LeaderConfig = {
  ...DEFAULT_CLUSTER_CONFIG,
  autopilot: DEFAULT_AUTOPILOT,
  connectEnabled: true,
  peeringEnabled: true,
  caConfig: null,
  bootstrapConfigEntries: [],
  configEntrySource: '',
  coordinatePeriodMs: 5000,
  tombstoneTtlMs: 15 * 60_000,
  tombstoneGranularityMs: 30_000,
};

export interface LeaderDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The CA logs under a name of its own, as in Consul. */
  readonly caLogger: Logger;
  readonly caProviders: ReadonlyMap<string, CaProviderFactory> | undefined;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
  readonly directory: ServerDirectory;
  readonly pool: MemberPool;
  /** Calls to the other servers, whose health autopilot watches. */
  readonly remote: RemoteCalls;
  /** Carries calls to the primary datacenter. */
  readonly server: ServerRpc;
  readonly replicationToken: () => Secret;
  readonly dial: DialPeer;
  readonly snapshotPlan: SnapshotPlan | undefined;
  /** Returns the identity that all servers of this cluster share. */
  readonly clusterId: () => string;
}

/** Creates the tasks that this server runs while it leads. A part that the configuration disables is null or undefined. */
export function createLeader(config: LeaderConfig, { caLogger, caProviders, remote, snapshotPlan, clusterId, ...deps }: LeaderDeps) {
  const { clock, random, metrics, store, consensus, directory, pool } = deps;
  const logger = deps.logger.named('leader');
  const taskDeps: LeaderTaskDeps = {
    clock,
    logger,
    metrics,
    reader: () => store.snapshot().reader(),
    propose: (type, body) => consensus.propose({ type, version: 1, timeMs: clock.now(), body }),
  };
  const featureLevel = new FeatureLevelTask(config.featureLevel, {
    ...taskDeps,
    consensus,
    directory,
    reader: () => store.reader(),
  });
  const sessionTimers = new SessionTtl({ ...deps, logger });
  const coordinates = new CoordinateBatch({ ...taskDeps, periodMs: config.coordinatePeriodMs });
  const tombstones = { ttlMs: config.tombstoneTtlMs, granularityMs: config.tombstoneGranularityMs };
  const autopilot = new Autopilot(
    { nodeId: config.nodeId, initial: config.autopilot, heartbeatMs: config.raftTiming.heartbeatMs },
    {
      ...taskDeps,
      logger: deps.logger.named('autopilot'),
      consensus,
      directory,
      fetchStats: (server, signal) => fetchStats(remote, server, signal),
    },
  );
  const connectCa = config.connectEnabled ? new ConnectCa(config, { ...taskDeps, random, logger: caLogger, caProviders }) : null;
  const acl = config.acl ? new AclLeader(config.acl, config.datacenter, { ...deps, ...taskDeps }) : undefined;
  const { datacenter, nodeName, peeringEnabled, configEntrySource } = config;
  const peering = peeringEnabled
    ? new PeeringManager({ ...deps, ...taskDeps, logger: deps.logger.named('peering'), datacenter, nodeName, connectCa })
    : null;
  const snapshots =
    snapshotPlan &&
    new SnapshotSchedule(
      { ...snapshotPlan, datacenter, nodeName },
      { ...taskDeps, logger: deps.logger.named('snapshots'), clusterId, createBackup: () => createBackup(store, consensus, clock) },
    );
  const configReplication =
    configEntrySource === '' ? undefined : createConfigReplication(configEntrySource, { ...deps, ...taskDeps, datacenter });
  const bootstrapDeps = { ...taskDeps, datacenter: config.datacenter, isReplicating: configReplication !== undefined };
  const entryOrder = new EntryWriteOrder();
  const bootstrap = () => entryOrder.runAlone(() => bootstrapConfigEntries(config.bootstrapConfigEntries, bootstrapDeps));
  const tasks = [
    // The feature level comes first, because the commands of the other tasks depend on it.
    featureLevel,
    new RetriedTask('abandoning an unfinished restore', () => abandonEarlierRestore(taskDeps), taskDeps),
    ...(acl === undefined ? [] : [acl]),
    sessionTimers,
    new TombstoneGc(tombstones, { ...deps, logger }),
    coordinates,
    new MemberReconciler(config.nodeId, { ...taskDeps, pool, autopilot }),
    new RetriedTask('bootstrapping config entries', bootstrap, taskDeps),
    ...(configReplication === undefined ? [] : [configReplication.loop]),
    new GatewayController({ ...taskDeps, store }),
    autopilot,
    ...(connectCa === null ? [] : [connectCa]),
    ...(peering === null ? [] : [peering]),
    ...(snapshots === undefined ? [] : [snapshots]),
  ];
  return {
    ...runWhileLeading(tasks, { logger, metrics, consensus }),
    featureLevel,
    sessionTimers,
    coordinates,
    autopilot,
    connectCa,
    acl,
    configReplication,
    entryOrder,
    peering,
    snapshots,
  };
}

async function fetchStats(
  remote: RemoteCalls,
  { id, rpcAddress }: ProbeTarget,
  signal: AbortSignal,
): Promise<RpcReply<'Status.RaftStats'>['value']> {
  const { value } = (await remote.call(rpcAddress, 'Status.RaftStats', {}, { signal })) as RpcReply<'Status.RaftStats'>;
  // Another server may listen at this address by now, and its status must not count for the server that was asked.
  if ((value.term === 0 && value.logFault === undefined) || value.id !== id) {
    throw new LictorError('unavailable', 'another server has this address, or the server has no log');
  }
  return value;
}
