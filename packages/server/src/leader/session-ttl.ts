import { type Backoff, type Clock, type Logger, longestBackoffMs, type Metrics, type Timer } from '@lictor/base';
import { parseDuration } from '@lictor/protocol/internal';
import type { Consensus } from '../consensus/types.ts';
import { SESSION_DESTROY } from '../fsm/commands/session.ts';
import type { StateStore } from '../state/store.ts';
import { sessionsTable } from '../state/tables/kv.ts';

export interface SessionTtlDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly store: StateStore;
  readonly consensus: Consensus;
}

/** A session ends this many TTLs after its last renewal. Consul guarantees one TTL, and also waits for two. */
const TTL_MULTIPLIER = 2;
/** Only the leader retries, so the pauses need no jitter. */
const RETRY: Backoff = { firstMs: 10_000, maxMs: 160_000 };

/**
 * Ends sessions whose TTL has passed. The timers exist only in the leader's memory: a new leader starts each of them again, which can lengthen a
 * session but never shorten it.
 */
export class SessionTtl {
  readonly #deps: SessionTtlDeps;
  readonly #timers = new Map<string, Timer>();
  /** Sessions whose end was proposed and is not applied yet. */
  readonly #expiring = new Set<string>();
  #isRunning = false;

  constructor(deps: SessionTtlDeps) {
    this.#deps = deps;
    deps.store.notifier.observe(sessionsTable.name, (id) => this.#dropIfDestroyed(id));
  }

  get active(): number {
    return this.#timers.size;
  }

  /** Starts the timers of all sessions when leadership is gained. */
  start(): void {
    this.#isRunning = true;
    for (const session of this.#deps.store.reader().scan(sessionsTable)) this.touch(session.ID, session.TTL);
  }

  /** Cancels all timers when leadership is lost. */
  stop(): void {
    this.#isRunning = false;
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
    this.#measure();
  }

  /** Restarts the session's timer; does nothing for a session without a TTL. */
  touch(id: string, ttl: string): void {
    const ttlMs = ttl === '' ? 0 : (parseDuration(ttl) ?? 0);
    if (!this.#isRunning || ttlMs <= 0) return;
    this.#arm(id, ttlMs * TTL_MULTIPLIER, 0);
    this.#measure();
  }

  /** Whether the end of the session was proposed, so that a renewal would come too late. */
  isExpiring(id: string): boolean {
    return this.#expiring.has(id);
  }

  #arm(id: string, delayMs: number, attempt: number): void {
    this.#timers.get(id)?.cancel();
    const timer = this.#deps.clock.setTimer(delayMs, () => void this.#expire(id, attempt));
    this.#timers.set(id, timer);
  }

  async #expire(id: string, attempt: number): Promise<void> {
    const { clock, logger, metrics, consensus } = this.#deps;
    const startMs = clock.monotonic();
    this.#timers.delete(id);
    this.#expiring.add(id);
    try {
      await consensus.propose({ type: SESSION_DESTROY, version: 1, timeMs: clock.now(), body: { id } });
      logger.debug('session TTL expired', { session: id });
    } catch (thrown) {
      logger.error('invalidating an expired session failed', { session: id, attempt, error: thrown });
      const mustRetry = this.#isRunning && !this.#timers.has(id);
      if (mustRetry) this.#arm(id, longestBackoffMs(RETRY, attempt + 1), attempt + 1);
    }
    this.#expiring.delete(id);
    metrics.addSample('session_ttl.invalidate', clock.monotonic() - startMs);
    this.#measure();
  }

  /** Cancels the timer of a session that ended by a request or with its checks. */
  #dropIfDestroyed(id: string): void {
    const timer = this.#timers.get(id);
    if (timer === undefined || this.#deps.store.plainReader().peek(sessionsTable, id) !== undefined) return;
    timer.cancel();
    this.#timers.delete(id);
    this.#measure();
  }

  #measure(): void {
    this.#deps.metrics.setGauge('session_ttl.active', this.#timers.size);
  }
}
