import { type Clock, type Logger, type Random, randomUuid, type Timer } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { logFailed } from '../consensus/errors.ts';
import type { ServerMember } from './directory.ts';
import { HEARTBEAT_INTERVAL_MS, type ServerDiscovery } from './discovery.ts';

/** A Raft log that may not belong to a cluster yet. */
export interface UninitializedLog {
  /** Empty while the log belongs to no cluster. */
  readonly clusterId: string;
  /** The code of the disk's error while the log cannot be used. */
  readonly logFault: string | undefined;
  bootstrap(clusterId: string, servers: readonly { readonly id: string; readonly address: string }[]): Promise<void>;
  join(clusterId: string): Promise<void>;
}

export interface FormationDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly discovery: ServerDiscovery;
  readonly log: UninitializedLog;
}

/** The formation is checked twice in each heartbeat interval. */
const CHECK_INTERVAL_MS = HEARTBEAT_INTERVAL_MS / 2;

/**
 * Makes a server without a log a member of a cluster: it joins the cluster of the other servers, or bootstraps one with them when there is
 * none.
 *
 * At most one cluster is bootstrapped. Only the server with the lowest id bootstraps, and only while all live servers report the same set
 * of live servers. If two different sets had a server in common, that server would report the members of both, and neither set would reach
 * agreement.
 */
export class ClusterFormation {
  readonly #selfId: string;
  readonly #deps: FormationDeps;
  readonly #checkIntervalMs: number;
  #timer: Timer | undefined;
  #isRunning = false;
  /** The problem that was logged last, so that each is logged once. */
  #loggedProblem = '';

  constructor(selfId: string, deps: FormationDeps, checkIntervalMs = CHECK_INTERVAL_MS) {
    this.#checkIntervalMs = checkIntervalMs;
    this.#selfId = selfId;
    this.#deps = deps;
  }

  start(): void {
    const { log, discovery } = this.#deps;
    this.#isRunning = true;
    if (log.clusterId === '') this.#schedule(0);
    else void discovery.announceCluster(log.clusterId);
  }

  stop(): void {
    this.#isRunning = false;
    this.#timer?.cancel();
  }

  #schedule(delayMs: number): void {
    this.#timer = this.#deps.clock.setTimer(delayMs, () => void this.#check());
  }

  async #check(): Promise<void> {
    const { log, discovery, logger } = this.#deps;
    try {
      if (log.logFault === undefined && log.clusterId === '') await this.#step();
    } catch (thrown) {
      if (log.logFault === undefined) logger.error('forming the cluster failed; retrying', { error: LictorError.from(thrown) });
    }
    if (!this.#isRunning) return;
    discovery.setCluster(log.clusterId);
    // The other servers must not wait for one with a failed log when they bootstrap.
    discovery.refuseHeartbeats(log.clusterId === '' && log.logFault !== undefined ? logFailed(log.logFault).message : undefined);
    if (log.clusterId === '') this.#schedule(this.#checkIntervalMs);
    else await discovery.announceCluster(log.clusterId);
  }

  async #step(): Promise<void> {
    const { log, discovery, logger, random } = this.#deps;
    const clusters = clustersOf(discovery.members());
    const [clusterId] = clusters;
    if (clusters.length > 1) {
      this.#logOnce(`the servers belong to ${clusters.length} clusters: remove those of the other clusters from retry_join`);
    } else if (clusterId !== undefined) {
      if (!discovery.isAcceptedBy(clusterId)) return;
      logger.info('existing Raft peers reported, joining their cluster', { cluster: clusterId });
      await log.join(clusterId);
    } else if (this.#mayBootstrap()) {
      // The last heartbeats may be a second old, so the conditions are checked again after a fresh exchange.
      await discovery.exchangeHeartbeats();
      if (!this.#mayBootstrap() || clustersOf(discovery.members()).length > 0) return;
      const servers = bootstrapServers(discovery.members()).map(({ id, rpcAddress }) => ({ id, address: rpcAddress }));
      logger.info('found expected number of peers, attempting bootstrap', { peers: servers.map(({ address }) => address).join(',') });
      await log.bootstrap(randomUuid(random), servers);
    }
  }

  #mayBootstrap(): boolean {
    const { discovery } = this.#deps;
    const servers = bootstrapServers(discovery.members());
    const expect = servers.find(({ id }) => id === this.#selfId)?.bootstrapExpect ?? 0;
    if (expect === 0 || servers.length < expect || !discovery.agreesOnAlive) return false;
    const other = servers.find(({ bootstrapExpect }) => bootstrapExpect !== expect && bootstrapExpect > 0);
    if (other !== undefined) {
      this.#logOnce(
        `server ${other.name} has a conflicting expect value (${other.bootstrapExpect}, here ${expect}): all should expect the same number`,
      );
      return false;
    }
    const bootstrapping = servers.find(({ isBootstrap }) => isBootstrap);
    if (bootstrapping !== undefined) {
      this.#logOnce(`server ${bootstrapping.name} has bootstrap mode: no other server may wait for an expected number`);
      return false;
    }
    return servers[0]?.id === this.#selfId;
  }

  /** Logs a problem unless it is the one that was logged last. */
  #logOnce(problem: string): void {
    if (this.#loggedProblem !== problem) this.#deps.logger.error(problem);
    this.#loggedProblem = problem;
  }
}

/** Servers that take part in a bootstrap, sorted by id. Those that expect no number of servers join an existing cluster instead. */
function bootstrapServers(members: readonly ServerMember[]): readonly ServerMember[] {
  return members.filter(({ status, bootstrapExpect, isBootstrap }) => status === 'alive' && (bootstrapExpect > 0 || isBootstrap));
}

function clustersOf(members: readonly ServerMember[]): readonly string[] {
  return [...new Set(members.filter(({ status }) => status !== 'left').map(({ clusterId }) => clusterId))].filter((id) => id !== '');
}
