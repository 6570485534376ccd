import { type Backoff, type Clock, type Logger, longestBackoffMs, type Metrics, type Timer } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import type { Member } from '@lictor/protocol/internal';
import type { Autopilot } from '../autopilot/autopilot.ts';
import type { MemberPool } from '../cluster/directory.ts';
import type { LeaderTask } from '../consensus/leader-task.ts';
import { CATALOG_DEREGISTER, type DeregisterBody } from '../fsm/commands/catalog.ts';
import { nodeKey } from '../state/tables/catalog.ts';
import type { StateReader } from '../state/types.ts';
import { correctionsFor, correctionsForLost, hasLivingMember, memberNodes } from './reconcile-catalog.ts';

/** Consul's reconcile interval. */
const PERIOD_MS = 60_000;
/** Only the leader retries, so the pauses need no jitter. */
const RETRY: Backoff = { firstMs: 1000, maxMs: PERIOD_MS };
/** A new leader waits this long before it removes nodes without a member, because it may not know all members yet. */
const MISSING_AFTER_MS = 300_000;
/**
 * Gossip never reports the failure of a member that died while the servers were down. Such a node is marked as failed after this time.
 * Nodes from a restored snapshot are spared, because their agents may still be moving to this cluster.
 */
const LOST_AFTER_MS = 30_000;
/** The number of members after which a round lets the event loop turn. */
const MEMBERS_PER_SLICE = 256;

export interface ReconcileDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly pool: MemberPool;
  /** Tells which servers cannot write their log. Default: none. */
  readonly autopilot?: Pick<Autopilot, 'servers' | 'onLogFault'>;
  readonly reader: () => StateReader;
  readonly propose: (type: string, body: unknown) => Promise<unknown>;
}

/**
 * Keeps the catalog equal to the members of gossip. A living member has a node with a passing `serfHealth` check, and the `consul` service when
 * it is a server. The check is critical for a failed member, and for a server that cannot write its log. A member that left, was pruned or was
 * reaped has no node. It runs when leadership is gained, when members change, and once a minute.
 */
export class MemberReconciler implements LeaderTask {
  readonly #selfId: string;
  readonly #deps: ReconcileDeps;
  readonly #slices: SliceQueue;
  #timer: Timer | undefined;
  #isRunning = false;
  #unsubscribe = (): void => undefined;
  /** The round in progress; rounds never overlap. */
  #round: Promise<void> | undefined;
  #mustRunAgain = false;
  /** Consecutive rounds with a failure. */
  #failures = 0;
  readonly #missing = new MissingNodeTracker();

  constructor(selfId: string, deps: ReconcileDeps) {
    this.#selfId = selfId;
    this.#deps = deps;
    this.#slices = new SliceQueue(deps.clock);
  }

  /** Resolves after the first attempt. */
  async start(): Promise<void> {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#failures = 0;
    this.#missing.clear();
    const leavePool = this.#deps.pool.onChange((removed) => {
      if (removed !== undefined) this.#missing.add(nodeKey(removed));
      void this.#run();
    });
    const leaveAutopilot = this.#deps.autopilot?.onLogFault(() => void this.#run());
    this.#unsubscribe = () => {
      leavePool();
      leaveAutopilot?.();
    };
    await this.#run();
  }

  stop(): void {
    this.#isRunning = false;
    this.#unsubscribe();
    this.#timer?.cancel();
  }

  #run(): Promise<void> {
    if (this.#round === undefined) this.#round = this.#rounds();
    else this.#mustRunAgain = true;
    return this.#round;
  }

  async #rounds(): Promise<void> {
    const { clock, metrics } = this.#deps;
    let isComplete = true;
    try {
      do {
        this.#mustRunAgain = false;
        const startMs = clock.monotonic();
        isComplete = await this.#reconcileAll();
        metrics.addSample('leader.reconcile', clock.monotonic() - startMs);
      } while (this.#mustRunAgain && this.#isRunning);
    } finally {
      // The round is cleared in the same tick as the last check of `#mustRunAgain`. Otherwise a change in between would wait for the next
      // period.
      this.#round = undefined;
    }
    if (!this.#isRunning) return;
    this.#failures = isComplete ? 0 : this.#failures + 1;
    this.#timer?.cancel();
    const pauseMs = isComplete ? PERIOD_MS : longestBackoffMs(RETRY, this.#failures);
    this.#timer = clock.setTimer(Math.min(pauseMs, this.#missing.msUntilNext(LOST_AFTER_MS)), () => void this.#run());
  }

  /** Reconciles every member. Returns false when a change has failed and has to be retried soon. */
  async #reconcileAll(): Promise<boolean> {
    let isComplete = true;
    for (const [position, member] of this.#deps.pool.members().entries()) {
      if ((position + 1) % MEMBERS_PER_SLICE === 0) await this.#slices.turn();
      if (!this.#isRunning) return true;
      try {
        await this.#reconcile(member);
      } catch (error) {
        isComplete = false;
        this.#deps.logger.error('failed to reconcile member', { member: member.name, error });
      }
    }
    return (await this.#reconcileMissing()) && isComplete;
  }

  /** Fails, and later deregisters, nodes whose members gossip does not know. False when a change has to be retried soon. */
  async #reconcileMissing(): Promise<boolean> {
    const { clock, pool, reader, propose, logger } = this.#deps;
    const known = new Set(pool.members().map(({ name }) => nodeKey(name)));
    let isComplete = true;
    for (const [node, missingMs] of this.#missing.update(memberNodes(reader()), known, clock.monotonic())) {
      if (!this.#isRunning) return true;
      try {
        if (missingMs >= MISSING_AFTER_MS) {
          if (hasLivingMember(pool, node)) continue;
          await propose(CATALOG_DEREGISTER, { node, serviceId: '', checkId: '' } satisfies DeregisterBody);
          logger.info('deregistered a node that is no longer a member', { node });
        } else if (missingMs >= LOST_AFTER_MS && pool.wasMember?.(node) === true) {
          for (const { type, body } of correctionsForLost(reader(), node)) await propose(type, body);
        }
      } catch (error) {
        isComplete = false;
        logger.error('failed to update a node that is no longer a member', { node, error });
      }
    }
    return isComplete;
  }

  async #reconcile(member: Member): Promise<void> {
    const { clock, metrics, pool, reader, propose, logger } = this.#deps;
    const startMs = clock.monotonic();
    // This server leads, so its own log works, whatever the last probes have found.
    const server = this.#deps.autopilot?.servers().find(({ id }) => id === member.id && id !== this.#selfId);
    const corrections = correctionsFor(reader(), member, pool, this.#selfId, server?.stats?.logFault);
    for (const { type, body } of corrections) {
      await propose(type, body);
      logger.info('updated the catalog for a member', { member: member.name, status: member.status });
    }
    // Every change of the pool has all members looked at, and those without a correction would drown the others.
    if (corrections.length > 0) metrics.addSample('leader.reconcileMember', clock.monotonic() - startMs);
  }
}

/** Tracks for how long expected nodes have been missing without a break. */
class MissingNodeTracker {
  readonly #sinceMs = new Map<string, number>();
  #updatedMs = 0;

  clear(): void {
    this.#sinceMs.clear();
  }

  /** Counts a node as missing at once, because gossip has pruned or reaped it. */
  add(key: string): void {
    this.#sinceMs.set(key, -Infinity);
  }

  /** The time from the last update until another node will have been missing for `afterMs`; infinite when none will. */
  msUntilNext(afterMs: number): number {
    const waitsMs = Array.from(this.#sinceMs.values(), (sinceMs) => afterMs - (this.#updatedMs - sinceMs));
    return waitsMs.reduce((least, waitMs) => (waitMs > 0 ? Math.min(least, Math.ceil(waitMs)) : least), Infinity);
  }

  /** Returns for how long each of the `expected` nodes (by key) has been absent from `present`, by the node's name. */
  update(expected: ReadonlyMap<string, string>, present: ReadonlySet<string>, nowMs: number): ReadonlyMap<string, number> {
    this.#updatedMs = nowMs;
    for (const key of this.#sinceMs.keys()) if (!expected.has(key) || present.has(key)) this.#sinceMs.delete(key);
    const missing = new Map<string, number>();
    for (const [key, name] of expected) {
      if (present.has(key)) continue;
      const sinceMs = this.#sinceMs.get(key) ?? nowMs;
      this.#sinceMs.set(key, sinceMs);
      missing.set(name, nowMs - sinceMs);
    }
    return missing;
  }
}
