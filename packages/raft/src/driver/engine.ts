import { messageOf, type Timer, toError } from '@lictor/base';
import type { Effects, PersistBatch, Status } from '../core/effects.ts';
import type { Entry, Membership, SnapshotMeta } from '../core/entry.ts';
import { RaftError } from '../core/errors.ts';
import { isSoleVoter, memberAddresses, membersOf } from '../core/membership.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import { Raft } from '../core/raft.ts';
import { Applier } from './applier.ts';
import { Lag } from './lag.ts';
import { LogWriter, type Written } from './log-writer.ts';
import { NodeMetrics } from './node-metrics.ts';
import type { NodeDeps, NodeOptions } from './options.ts';
import { ProposalQueue } from './proposal-queue.ts';
import type { RecoveredNode } from './recover.ts';
import { SnapshotExchange } from './snapshot-exchange.ts';
import { Snapshotter } from './snapshotter.ts';
import { StallDetector, transferTarget } from './stall-detector.ts';
import { type Applied, IndexWaiters, MembershipChanges, Proposals, ReadQueue } from './waiters.ts';

const ALONE_TICK_MS = 1000;

/** Runs the core from start to stop: passes inputs to it and carries out its effects. */
export class Engine {
  readonly raft: Raft;
  readonly applier: Applier;
  readonly snapshotter: Snapshotter;
  readonly lag: Lag;
  readonly #options: NodeOptions;
  readonly #deps: NodeDeps;
  /** Is called when the role, the term, the leader or the membership has changed. */
  readonly #onChange: () => void;
  readonly #writer: LogWriter;
  readonly #exchange: SnapshotExchange;
  readonly #queue: ProposalQueue;
  readonly #metrics: NodeMetrics;
  readonly #stalls: StallDetector;
  readonly #proposals = new Proposals();
  readonly #changes = new MembershipChanges();
  readonly #reads = new ReadQueue((id) => this.input(() => this.raft.read(id, this.#deps.clock.monotonic())));
  readonly #appliedWaiters = new IndexWaiters();
  #stopped = false;
  #timer: Timer | undefined;
  #membership: Membership | undefined;
  #draining = false;

  constructor(options: NodeOptions, deps: NodeDeps, metrics: NodeMetrics, recovered: RecoveredNode, onChange: () => void) {
    this.#options = options;
    this.#deps = deps;
    this.#onChange = onChange;
    this.#metrics = metrics;
    this.#stalls = new StallDetector(options);
    this.#exchange = new SnapshotExchange(deps, metrics);
    this.#queue = new ProposalQueue(
      options,
      () => this.#flushProposals(),
      () => this.#isAlone,
    );
    const { log, machine, clock, random } = deps;
    const { applied } = recovered;
    const failed = (error: unknown): void => this.fail(error);
    this.raft = new Raft(options, { random, shortcutFrom: (index) => this.#shortcutFrom(index) }, recovered, clock.monotonic());
    // A log that was only bootstrapped has one entry.
    this.lag = new Lag(this.raft.lastIndex > 1);
    this.lag.learn(this.raft.committed, applied);
    this.#writer = new LogWriter(log, clock, {
      install: (meta) => this.#install(meta),
      written: (written) => this.#written(written),
      failed,
    });
    this.applier = new Applier(machine, clock, metrics, options.applyTurnMs, applied, {
      applied: (entries, results) => this.#applied(entries, results),
      failed,
    });
    this.snapshotter = new Snapshotter(options, deps, recovered, {
      metaAt: (at) => this.raft.snapshotAt(at),
      saved: (meta, keepFrom, trims) => this.#compact(meta, keepFrom, trims),
      evictable: (index) => this.raft.evict(index),
    });
  }

  get isStopped(): boolean {
    return this.#stopped;
  }

  async start(): Promise<void> {
    await this.#deps.transport.start({
      receive: (message) => this.#receive(message),
      receiveSnapshot: (meta) => {
        this.lag.learn(meta.index, this.applier.applied);
        return this.#exchange.receive(meta);
      },
    });
    this.#tick();
    this.#campaignIfSoleVoter();
    this.#askForLag();
  }

  async stop(): Promise<void> {
    this.end('the server is stopping');
    await this.#deps.transport.stop();
    await this.#writer.stop();
    await this.applier.stop();
    await this.snapshotter.idle();
    await this.#deps.log.close();
  }

  // The methods below serve the callers of `RaftNode`.

  propose(data: Uint8Array): Promise<Applied> {
    return new Promise((resolve, reject) => this.#queue.add({ data, resolve, reject }, this.#writer.isWriting));
  }

  readIndex(): Promise<number> {
    this.#metrics.leaderVerified();
    return this.#reads.add(this.#isAlone);
  }

  waitApplied(index: number): Promise<void> {
    if (this.applier.applied >= index) return Promise.resolve();
    return new Promise((resolve, reject) => this.#appliedWaiters.add(index, { resolve, reject }));
  }

  /** Resolves when this membership entry and the end of its joint phase are committed. */
  membershipCommitted(index: number, term: number): Promise<void> {
    return new Promise((resolve, reject) => this.#changes.add(index, term, { resolve, reject }));
  }

  // Inputs of the core.

  /** Gives the core an input and carries out all effects that follow. */
  input(act: () => void): void {
    const { clock } = this.#deps;
    const startMs = clock.monotonic();
    try {
      act();
      this.#drain();
    } catch (thrown) {
      this.fail(thrown);
    }
    this.#metrics.main.add(clock.monotonic() - startMs);
  }

  /** A sole voter needs no other vote, so it need not wait for the election timeout. */
  #campaignIfSoleVoter(): void {
    if (!isSoleVoter(this.raft.membership, this.#options.id)) return;
    this.input(() => this.raft.campaign(this.#deps.clock.monotonic()));
  }

  /** The request also lets the leader start on a snapshot before its next heartbeat has found this server. */
  #askForLag(): void {
    if (this.lag.isUnknown) this.input(() => this.raft.requestAppend(this.#deps.clock.monotonic()));
  }

  #tick(): void {
    if (this.#stopped) return;
    const { clock } = this.#deps;
    const nowMs = clock.monotonic();
    const tickMs = this.#isAlone ? ALONE_TICK_MS : this.#options.heartbeatMs / 4;
    this.#timer = clock.setTimer(tickMs, () => this.#tick());
    this.input(() => {
      this.#watchStalls(nowMs, nowMs + tickMs);
      this.raft.tick(nowMs);
    });
    this.#metrics.tick(this.raft, this.applier.applied, this.#options.id);
  }

  /** Whether this server leads a cluster of one. It sends no heartbeats, so it ticks rarely and an idle development server sleeps. */
  get #isAlone(): boolean {
    return this.raft.role === 'leader' && membersOf(this.raft.membership).length === 1;
  }

  #watchStalls(nowMs: number, nextMs: number): void {
    const { raft } = this;
    const action = this.#stalls.tick({ nowMs, writingSinceMs: this.#writer.sinceMs, isLeader: raft.role === 'leader' }, nextMs);
    if (action === 'lead') return;
    const target = transferTarget(raft, this.#options.id);
    if (target === undefined) return;
    const { logger, metrics } = this.#deps;
    logger.warn('leader stalled, giving up leadership', { stalledMs: Math.round(this.#stalls.stalledMs), verdict: action, target });
    metrics.incrCounter('raft.leader.stalled', 1);
    if (action === 'step-down') raft.stepDown(nowMs);
    else if (!raft.isTransferring) raft.transferLeadership(target, nowMs);
  }

  #receive(message: Message): void {
    if (this.#stopped) return;
    if (message.type === 'snapshot' && !this.#exchange.has(message)) return;
    if (message.type === 'append') this.lag.learnFromLeader(message.commit, this.applier.applied);
    const { clock } = this.#deps;
    this.#metrics.replication.received(message);
    this.input(() => {
      const startMs = clock.monotonic();
      this.raft.step(message, startMs);
      this.#metrics.handled(message.type, clock.monotonic() - startMs);
    });
    if (message.type === 'heartbeat') this.#askForLag();
  }

  #flushProposals(): void {
    if (this.#stopped || this.#queue.isEmpty) return;
    this.input(() => {
      for (const batch of this.#queue.take()) {
        try {
          const { index, term } = this.raft.propose(
            batch.map(({ data }) => data),
            this.#deps.clock.monotonic(),
          );
          for (const [position, waiter] of batch.entries()) this.#proposals.add(index + position, term, waiter);
          this.#metrics.proposed(index, batch.length);
        } catch (thrown) {
          if (!(thrown instanceof RaftError)) throw thrown;
          const error = thrown.code === 'not-leader' ? this.notLeader() : thrown;
          for (const { reject } of batch) reject(error);
        }
      }
    });
  }

  // Effects of the core.

  #drain(): void {
    if (this.#draining || this.#stopped) return;
    this.#draining = true;
    try {
      for (let busy = true; busy && !this.isStopped; ) busy = this.#execute(this.raft.takeEffects());
    } finally {
      this.#draining = false;
    }
  }

  #execute({ messages, persist, committed, reads, status }: Effects): boolean {
    const hasMembershipChanged = this.#updatePeers();
    for (const message of messages) this.#send(message);
    if (persist !== undefined) {
      if (persist.snapshot !== undefined) this.#exchange.beginInstall();
      this.#writer.push(persist);
    }
    if (committed.length > 0) {
      this.#metrics.committed(committed);
      this.applier.push(committed);
    }
    for (const { id, index } of reads) this.#answerRead(id, index);
    this.#changes.settle(this.raft);
    if (status !== undefined) this.#statusChanged(status);
    const isNews = status !== undefined || hasMembershipChanged;
    // Listeners may give the core new inputs.
    if (isNews) this.#onChange();
    return isNews || messages.length > 0 || persist !== undefined || committed.length > 0 || reads.length > 0;
  }

  #send(message: Message): void {
    if (message.type !== 'snapshot') {
      this.#metrics.replication.sent(message);
      this.#deps.transport.send(message);
      return;
    }
    void this.#sendSnapshot(message);
  }

  async #sendSnapshot(request: SnapshotRequest): Promise<void> {
    const isWritten = request.snapshot.index <= this.snapshotter.latest.index || (await this.#takeSnapshot());
    const expected = this.snapshotter.latest;
    const onFound = (meta: SnapshotMeta | undefined): void => this.snapshotter.found(expected, meta);
    const delivered = isWritten && !this.#stopped && (await this.#exchange.send(request, onFound));
    if (!this.#stopped) this.input(() => this.raft.snapshotSent(request.to, delivered, this.#deps.clock.monotonic()));
  }

  #shortcutFrom(index: number): SnapshotMeta | undefined {
    const { applied } = this.applier;
    const isEvicted = Math.max(index, this.snapshotter.latest.index) < this.raft.firstIndex - 1;
    return isEvicted || this.snapshotter.isShortcut(index, applied) ? this.raft.snapshotAt(applied) : undefined;
  }

  /** Returns false after a failure, which the snapshotter has logged. A server that has stopped starts no snapshot. */
  #takeSnapshot(): Promise<boolean> {
    return this.snapshotter
      .take(() => (this.#stopped ? 0 : this.applier.position))
      .then(
        () => true,
        () => false,
      );
  }

  #written(written: Written): void {
    if (this.#stopped) return;
    const nowMs = this.#deps.clock.monotonic();
    const { batches } = written;
    this.#metrics.written(written, batches.some(hasAcknowledgement));
    this.input(() => {
      for (const { messages, token } of batches) {
        for (const message of messages) this.#send(message);
        this.raft.persisted(token, nowMs);
      }
    });
    this.#flushProposals();
  }

  async #install(meta: SnapshotMeta): Promise<void> {
    await this.applier.idle();
    const sizeBytes = await this.#exchange.install(meta);
    this.applier.applied = meta.index;
    this.snapshotter.installed(meta, sizeBytes);
    await this.#deps.log.clear();
    this.#proposals.skippedTo(meta.index);
    this.#appliedWaiters.applied(meta.index);
  }

  #applied(entries: readonly Entry[], results: readonly unknown[]): void {
    for (const [position, entry] of entries.entries()) this.#proposals.applied(entry, results[position]);
    this.#appliedWaiters.applied(this.applier.applied);
    if (!this.#stopped) this.snapshotter.applied(entries);
  }

  #compact(meta: SnapshotMeta, keepFrom: number, trims: readonly number[]): void {
    if (this.#stopped) return;
    this.input(() => this.raft.compact(meta, keepFrom));
    for (const through of trims) this.#writer.run(() => this.#deps.log.trim(through));
  }

  #answerRead(id: number, index: number | undefined): void {
    const waiter = this.#reads.take(id);
    if (index === undefined) waiter?.reject(this.notLeader());
    else waiter?.resolve(index);
  }

  #statusChanged(status: Status): void {
    const { role, term, leader } = status;
    this.#deps.logger.info('raft status', { role, term, ...(leader !== undefined && { leader }) });
    this.#metrics.status(status);
    if (role === 'leader') this.lag.learnFromLeader(this.raft.committed, this.applier.applied);
    const ledTerm = role === 'leader' ? term : undefined;
    this.#proposals.leadershipLost(ledTerm, this.raft.committed);
    this.#changes.leadershipLost(ledTerm);
  }

  /** Tells the transport about a new membership. Returns whether it has changed. */
  #updatePeers(): boolean {
    const { membership } = this.raft;
    if (membership === this.#membership) return false;
    this.#membership = membership;
    this.#deps.transport.setPeers(new Map(memberAddresses(membership).filter(([id]) => id !== this.#options.id)));
    if (this.#timer !== undefined) {
      // A new member waits for its first heartbeat, so tick now.
      this.#timer.cancel();
      this.#timer = this.#deps.clock.setTimer(0, () => this.#tick());
    }
    return true;
  }

  // Failure and stop.

  fail(error: unknown): void {
    if (this.#stopped) return;
    const cause = toError(error);
    this.#deps.logger.error('raft stopped after a fatal error', { error: cause.message });
    this.end('the server has failed');
    void this.#deps.transport.stop().catch((thrown: unknown) => {
      this.#deps.logger.warn('the transport could not be stopped', { error: messageOf(thrown) });
    });
    this.#deps.onFailure(cause);
  }

  /** Steps down, stops all traffic and rejects every waiting call. */
  end(why: string): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#timer?.cancel();
    const stopped = new RaftError('stopped', why);
    this.raft.stepDown(this.#deps.clock.monotonic());
    this.#queue.failAll(stopped);
    this.#proposals.failAll(why);
    this.#changes.failAll(why);
    this.#reads.failAll(stopped);
    this.#appliedWaiters.failAll(stopped);
  }

  notLeader(): RaftError {
    if (this.#stopped) return notRunning();
    const { leader } = this.raft;
    return new RaftError('not-leader', leader === undefined ? 'there is no leader' : `the leader is ${leader}`, { leader });
  }
}

export function notRunning(): RaftError {
  return new RaftError('stopped', 'the server is not running');
}

function hasAcknowledgement({ messages }: PersistBatch): boolean {
  return messages.some(({ type }) => type === 'append-reply');
}
