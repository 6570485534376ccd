import type { Membership, NodeId } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import { encodeMembership, type MembershipChange } from '../core/membership.ts';
import { Engine, notRunning } from './engine.ts';
import { NodeMetrics } from './node-metrics.ts';
import type { NodeDeps, NodeOptions, NodeStatus } from './options.ts';
import type { LogStore } from './ports.ts';
import { recover } from './recover.ts';
import { transferTarget } from './stall-detector.ts';
import type { Applied } from './waiters.ts';

/**
 * One server of a cluster: the core with a disk, a network, a clock and a state machine.
 *
 * 1. Votes and acknowledgements are sent only after a sync; `propose` resolves only once the command is committed and applied here.
 * 2. A failed log or a broken invariant stops the node for good. Waiting calls are rejected, and nothing more is sent. After `stop`, a new
 *    node can take over its stores, its transport and its state machine.
 */
export class RaftNode {
  static readonly bootstrap = bootstrap;

  readonly #options: NodeOptions;
  readonly #deps: NodeDeps;
  readonly #listeners = new Set<(status: NodeStatus) => void>();
  #engine: Engine | undefined;

  constructor(options: NodeOptions, deps: NodeDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Starts the server. A sole voter leads as soon as its vote is durable, without waiting for a timer.
   * @param applied the index that the state machine is at, when it comes from an earlier node of this server. It then never goes back.
   * @throws RaftError `corrupt`, `storage`
   */
  async start(applied = 0): Promise<void> {
    const { clock, metrics, log } = this.#deps;
    const nodeMetrics = new NodeMetrics(clock, metrics, this.#options.heartbeatMs);
    const recovered = await recover(this.#deps, nodeMetrics, applied).catch(async (thrown: unknown) => {
      await log.close();
      throw thrown;
    });
    this.#engine = new Engine(this.#options, this.#deps, nodeMetrics, recovered, () => this.#notifyListeners());
    await this.#engine.start();
  }

  /** Stops without waiting for uncommitted entries and without a leadership transfer: see `transferLeadership`. */
  async stop(): Promise<void> {
    await this.#engine?.stop();
  }

  /**
   * Resolves when the command is committed and applied here.
   * @throws RaftError `not-leader` with the leader if known, `overloaded`, `too-large`, `transferring`, `stopped`: nothing was proposed.
   * `outcome-unknown`: the command may still be committed.
   */
  propose(data: Uint8Array): Promise<Applied> {
    const engine = this.#engine;
    if (engine === undefined) return Promise.reject(notRunning());
    return engine.raft.role === 'leader' ? engine.propose(data) : Promise.reject(engine.notLeader());
  }

  /**
   * Resolves when this leader's state machine contains every write that was acknowledged before the call. `lease` needs no message while
   * the lease lasts; `quorum` always confirms leadership with a heartbeat round.
   * @throws RaftError `not-leader`, `stopped`
   */
  async read(by: 'lease' | 'quorum' = 'lease'): Promise<void> {
    const engine = this.#mustLead();
    const { raft } = engine;
    const index = by === 'lease' && raft.hasLease(this.#deps.clock.monotonic()) ? raft.committed : await engine.readIndex();
    if (engine.applier.applied >= index) return;
    await this.waitApplied(index);
  }

  /**
   * Whether the state machine contains every acknowledged write right now, so that a leader can answer a read without waiting for `read`.
   */
  canAnswerReads(): boolean {
    const engine = this.#engine;
    if (engine?.raft.role !== 'leader') return false;
    return engine.raft.canAnswerReads(engine.applier.applied, this.#deps.clock.monotonic());
  }

  /** Whether entries are committed that the state machine lacks. Other servers may have applied them already. */
  get isApplying(): boolean {
    return this.#engine !== undefined && this.#engine.applier.applied < this.#engine.raft.committed;
  }

  /** @throws RaftError `stopped` */
  async waitApplied(index: number): Promise<void> {
    await this.#running().waitApplied(index);
  }

  /** Resolves when both phases of the change are committed. @throws RaftError */
  async changeMembership(changes: readonly MembershipChange[]): Promise<void> {
    const engine = this.#mustLead();
    const { index, term } = engine.raft.changeMembership(changes, this.#deps.clock.monotonic());
    const committed = engine.membershipCommitted(index, term);
    engine.input(() => undefined);
    await committed;
  }

  /** Resolves when another server leads. Without `to`, the voter with the most complete log takes over. @throws RaftError */
  async transferLeadership(to?: NodeId): Promise<void> {
    const engine = this.#mustLead();
    const target = to ?? transferTarget(engine.raft, this.#options.id);
    if (target === undefined) throw new RaftError('invalid-membership', 'there is no other voter');
    engine.raft.transferLeadership(target, this.#deps.clock.monotonic());
    const taken = this.#nextLeader();
    engine.input(() => undefined);
    await taken;
  }

  /** Writes a snapshot of the committed state now. @throws when it cannot be written */
  async snapshot(): Promise<void> {
    const { raft, snapshotter, applier } = this.#running();
    await this.waitApplied(raft.committed);
    await snapshotter.take(() => applier.position);
  }

  /**
   * The time since this server last heard from a leader: 0 for the leader itself, undefined if it never did. The same value as in `status`,
   * but cheap enough for every read.
   */
  get lastContactMs(): number | undefined {
    if (this.#engine === undefined) return undefined;
    const { role, leaderHeardMs } = this.#engine.raft;
    if (role === 'leader') return 0;
    return Number.isFinite(leaderHeardMs) ? this.#deps.clock.monotonic() - leaderHeardMs : undefined;
  }

  /**
   * Whether this server follows, and has not yet applied a commit index that was more than 8,192 entries ahead of it, or the first one that a
   * leader tells it after a restart.
   */
  get isCatchingUp(): boolean {
    const engine = this.#engine;
    return engine?.raft.role === 'follower' && !engine.isStopped && engine.lag.isBehind(engine.applier.applied);
  }

  status(): NodeStatus {
    if (this.#engine === undefined) throw notRunning();
    const { raft, applier, snapshotter } = this.#engine;
    const { id } = this.#options;
    const nowMs = this.#deps.clock.monotonic();
    const { role, term, leader, membership, committed, firstIndex, lastIndex, lastTerm } = raft;
    const peers = [...raft.progress].filter(([peer]) => peer !== id);
    return {
      id,
      role,
      term,
      leader,
      leaderAddress: leader !== undefined && Object.hasOwn(membership.addresses, leader) ? membership.addresses[leader] : undefined,
      membership,
      committed,
      applied: applier.applied,
      firstIndex,
      lastIndex,
      lastTerm,
      snapshotIndex: snapshotter.latest.index,
      snapshotTerm: snapshotter.latest.term,
      lastContactMs: this.lastContactMs,
      peers: peers.map(([peer, { match, heardMs }]) => ({ id: peer, match, lastContactMs: nowMs - heardMs })),
    };
  }

  /** Calls the listener after each change of role, term, leader or membership. Returns a function that removes it. */
  onStatus(listener: (status: NodeStatus) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #notifyListeners(): void {
    const status = this.status();
    for (const listener of this.#listeners) listener(status);
  }

  #nextLeader(): Promise<void> {
    return new Promise((resolve, reject) => {
      const finish = (): void => {
        timer.cancel();
        unsubscribe();
      };
      const unsubscribe = this.onStatus(({ role, leader }) => {
        if (role === 'leader' || leader === undefined) return;
        finish();
        resolve();
      });
      const timer = this.#deps.clock.setTimer(this.#options.electionTimeoutMs * 2, () => {
        finish();
        reject(new RaftError('transferring', 'the transfer target did not take over in time'));
      });
    });
  }

  /** @throws RaftError `stopped` unless the server runs */
  #running(): Engine {
    if (this.#engine === undefined || this.#engine.isStopped) throw notRunning();
    return this.#engine;
  }

  #mustLead(): Engine {
    const engine = this.#running();
    if (engine.raft.role !== 'leader') throw engine.notLeader();
    return engine;
  }
}

/**
 * Writes the membership as the first entry of an empty log. Each initial server may do so with the same membership, because the entries are
 * equal.
 * @throws RaftError `already-bootstrapped`, `invalid-membership`
 */
export async function bootstrap(log: LogStore, membership: Membership): Promise<void> {
  if (membership.voters.length === 0) throw new RaftError('invalid-membership', 'a cluster needs a voter');
  const { hardState, entries } = await log.load();
  if (hardState.term > 0 || entries.length > 0) throw new RaftError('already-bootstrapped', 'the log is not empty');
  await log.write({
    hardState: { term: 1, vote: undefined, commit: 0 },
    entries: [{ index: 1, term: 1, kind: 'membership', data: encodeMembership(membership) }],
  });
}
