import type { Clock, Logger, Timer } from '@lictor/base';
import { LictorError, rejected } from '@lictor/protocol/internal';
import { LRUCache } from 'lru-cache';
import type { ServerDirectory, ServerMember } from './directory.ts';
import { type ClusterLog, type MemberRecord, MemberTable, type ServerHeartbeat } from './member-table.ts';

export interface HeartbeatTransport {
  /**
   * Sends a heartbeat and resolves with the other server's.
   * @throws LictorError `unavailable` when no server answers; any other code when the server refuses the heartbeat
   */
  exchange(address: string, heartbeat: ServerHeartbeat): Promise<ServerHeartbeat>;
}

/** Addresses where servers may be, from gossip or from a fixed list. */
export interface ServerCandidates {
  /** `ip:port` of their RPC ports. This server's own address may be among them. */
  addresses(): readonly string[];
  /** Calls the listener after each change of the addresses. Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
}

export interface DiscoveryDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly transport: HeartbeatTransport;
  readonly candidates: ServerCandidates;
}

export const HEARTBEAT_INTERVAL_MS = 1000;
/** The number of servers whose last logged error is remembered. */
const MAX_LOGGED = 256;

/**
 * Finds the other servers and tracks whether they are alive. It exchanges heartbeats with every candidate address and every known server,
 * once a second by default. Gossip provides only the addresses; heartbeats also carry each server's cluster and the servers that it
 * considers alive.
 */
export class ServerDiscovery implements ServerDirectory {
  readonly #deps: DiscoveryDeps;
  readonly #intervalMs: number;
  readonly #table: MemberTable;
  readonly #listeners = new Set<() => void>();
  /** The latest reason for refusing each server's heartbeat, by node id, so that a reason is logged once. */
  readonly #refusals = new LRUCache<string, string>({ max: MAX_LOGGED });
  /** The latest error of a heartbeat to each address, so that an error is logged once. */
  readonly #failures = new LRUCache<string, string>({ max: MAX_LOGGED });
  /** The ids of the clusters in which a server has answered a heartbeat of this server. */
  readonly #accepting = new Set<string>();
  #members: readonly ServerMember[];
  #timer: Timer | undefined;
  #isRunning = false;
  #unsubscribe = (): void => undefined;
  /** The reason that was given to `refuseHeartbeats`; undefined while this server exchanges heartbeats. */
  #stopReason: string | undefined;

  constructor(self: MemberRecord, deps: DiscoveryDeps, intervalMs = HEARTBEAT_INTERVAL_MS) {
    this.#intervalMs = intervalMs;
    this.#deps = deps;
    this.#table = new MemberTable(self);
    this.#members = this.#table.members(deps.clock.monotonic());
  }

  start(): void {
    this.#isRunning = true;
    this.#unsubscribe = this.#deps.candidates.onChange(() => void this.exchangeHeartbeats());
    this.#tick();
  }

  stop(): void {
    this.#isRunning = false;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  members(): readonly ServerMember[] {
    return this.#members;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  forceLeave(name: string): boolean {
    const isKnown = this.#table.forceLeave(name);
    this.#update();
    return isKnown;
  }

  /** Takes another server's heartbeat and answers with this one's. @throws LictorError `rejected` */
  answer(heartbeat: ServerHeartbeat): ServerHeartbeat {
    if (this.#stopReason !== undefined) throw rejected(this.#stopReason);
    if (!this.#isSelf(heartbeat)) this.#receive(heartbeat);
    return this.#table.heartbeat();
  }

  /** Sends no heartbeats and refuses those of others with `reason`, so that they see this server as failed. Undefined ends that. */
  refuseHeartbeats(reason: string | undefined): void {
    this.#stopReason = reason;
  }

  /** @deprecated Use `stop` and `refuseHeartbeats`. */
  stopHeartbeats(reason: string): void {
    this.stop();
    this.refuseHeartbeats(reason);
  }

  /** Exchanges heartbeats with every server at once; resolves when all have answered or failed to. */
  async exchangeHeartbeats(): Promise<void> {
    if (this.#stopReason !== undefined) return;
    const addresses = new Set([...this.#table.addresses(), ...this.#deps.candidates.addresses()]);
    addresses.delete(this.#table.self.rpcAddress);
    await Promise.all([...addresses].map((address) => this.#tryExchange(address)));
  }

  /** Sends one heartbeat as a member of that cluster, without recording the answer. @throws LictorError as `HeartbeatTransport` */
  probe(address: string, clusterId: string): Promise<ServerHeartbeat> {
    return this.#deps.transport.exchange(address, { ...this.#table.heartbeat(), from: { ...this.#table.self, clusterId } });
  }

  /**
   * Whether a server of that cluster has accepted this server. Only an answer to our heartbeat proves that, because an incoming heartbeat
   * is sent to an address without knowing which server listens there.
   */
  isAcceptedBy(clusterId: string): boolean {
    return this.#accepting.has(clusterId);
  }

  /** Whether all live servers report exactly the same set of live servers. */
  get agreesOnAlive(): boolean {
    return this.#table.agreesOnAlive();
  }

  useLog(log: ClusterLog): void {
    this.#table.log = log;
  }

  setCluster(clusterId: string): void {
    this.#table.setSelf({ clusterId });
    this.#update();
  }

  /** Records that this server belongs to a cluster, and tells the other servers at once. */
  async announceCluster(clusterId: string): Promise<void> {
    this.setCluster(clusterId);
    await this.exchangeHeartbeats();
  }

  /** Tells the other servers that this one leaves, so that they do not wait for it to fail. */
  async leave(): Promise<void> {
    this.#table.setSelf({ hasLeft: true });
    await this.exchangeHeartbeats();
  }

  #tick(): void {
    if (!this.#isRunning) return;
    this.#timer = this.#deps.clock.setTimer(this.#intervalMs, () => this.#tick());
    void this.exchangeHeartbeats();
    this.#update();
  }

  async #tryExchange(address: string): Promise<void> {
    const { logger } = this.#deps;
    try {
      await this.#exchange(address);
      this.#failures.delete(address);
    } catch (thrown) {
      const { code, message } = LictorError.from(thrown);
      if (code === 'conflict') return;
      // Candidate addresses often have no server. A server that refuses this one is logged, once for each reason.
      if (code !== 'unavailable' && this.#failures.get(address) !== message)
        logger.warn('a server refused the heartbeat', { address, error: message });
      this.#failures.set(address, message);
    }
  }

  async #exchange(address: string): Promise<void> {
    const answer = await this.#deps.transport.exchange(address, this.#table.heartbeat());
    if (this.#isSelf(answer)) throw new LictorError('conflict', 'this is the server itself');
    if (answer.from.clusterId !== '') this.#accepting.add(answer.from.clusterId);
    this.#receive(answer);
  }

  #isSelf({ from }: ServerHeartbeat): boolean {
    return from.id === this.#table.self.id && from.incarnation === this.#table.self.incarnation;
  }

  #receive(heartbeat: ServerHeartbeat): void {
    const refusal = this.#table.receive(heartbeat, this.#deps.clock.monotonic());
    const { id } = heartbeat.from;
    if (refusal !== undefined) {
      if (this.#refusals.get(id) !== refusal) this.#deps.logger.error('refused the heartbeat of a server', { reason: refusal });
      this.#refusals.set(id, refusal);
      throw rejected(refusal);
    }
    this.#refusals.delete(id);
    this.#update();
  }

  #update(): void {
    const nowMs = this.#deps.clock.monotonic();
    this.#table.updateStatuses(nowMs);
    const members = this.#table.members(nowMs);
    if (JSON.stringify(members) === JSON.stringify(this.#members)) return;
    this.#logChanges(members);
    this.#members = members;
    for (const listener of this.#listeners) listener();
  }

  #logChanges(members: readonly ServerMember[]): void {
    const before = new Map(this.#members.map((member) => [member.id, member.status]));
    for (const { id, name, rpcAddress, status } of members) {
      if (before.get(id) !== status) this.#deps.logger.info(`server is ${status}`, { server: name, address: rpcAddress });
    }
  }
}
