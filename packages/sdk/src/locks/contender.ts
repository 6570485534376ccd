import { doneWithin, sleep } from '@lictor/base';
import { keepProcessAlive } from '@lictor/base/system';
import type { LictorClient } from '../client.ts';
import { isRetryable } from '../errors.ts';
import type { QueryOptions } from '../query.ts';
import { MONITOR_RETRY_MS, RELEASE_TIMEOUT_MS, SESSION_TTL_MS, WAIT_MS } from './constants.ts';
import { HeldSession } from './held-session.ts';
import { LockError, sessionEnded, withErrorPrefix } from './lock-error.ts';

/** The options that locks and semaphores share. */
export interface LockingOptions {
  /** The name of the session that holds the lock. Default: `Consul API Lock` or `Consul API Semaphore`. */
  readonly sessionName?: string;
  /** The TTL of the session in ms. The holder renews the session after half of this time. Default: 15,000. */
  readonly sessionTtlMs?: number;
  /** The time in ms for which one read blocks, and with `tryOnce` the total time to wait. Default: 15,000. */
  readonly waitMs?: number;
  /** Makes `acquire` give up after `waitMs`. Default: false, which waits without a limit. */
  readonly tryOnce?: boolean;
  /** The number of failed reads in a row that a holder repeats before it treats the lock as lost. Default: 0. */
  readonly monitorRetries?: number;
  /** The pause in ms before such a read is repeated. Default: 2,000. */
  readonly monitorRetryMs?: number;
}

/** A holder's signal, which is aborted as soon as the lock may be lost. */
export type LostSignal = AbortSignal;

/** Reads the holder and tries to acquire a free lock. Returns true when acquired, else the index to block on, or 0 for none. */
type Attempt = (query: QueryOptions) => Promise<true | number>;

/** Waits until the session holds the lock. Returns false when it gives up, as it does when the signal is aborted. */
type Contend = (sessionId: string, signal: AbortSignal) => Promise<boolean>;

/** Reads whether the session still holds the lock. Returns the index to block on, or false when the lock is lost. */
export type HoldCheck = (sessionId: string, query: QueryOptions) => Promise<false | number>;

const KINDS = {
  Lock: { session: {}, lossMessage: 'Lock lost' },
  Semaphore: { session: { Behavior: 'delete' }, lossMessage: 'Semaphore slot lost' },
} as const;

/** What a lock and a semaphore have in common: the session, the repeated attempts, and the monitor that notices a loss. */
export class Contender {
  readonly #kind: keyof typeof KINDS;
  readonly #client: LictorClient;
  readonly #options: LockingOptions;
  #holding: { readonly session: HeldSession; readonly released: AbortController } | undefined;

  constructor(kind: keyof typeof KINDS, client: LictorClient, options: LockingOptions) {
    this.#kind = kind;
    this.#client = client;
    this.#options = options;
  }

  /** @throws LockError */
  assertNotHeld(): void {
    if (this.#holding !== undefined) throw new LockError('held', `${this.#kind} already held`);
  }

  /** Calls `contend` with a new session, which is destroyed unless it then holds the lock. @throws LockError */
  async acquire(contend: Contend, check: HoldCheck, signal: AbortSignal = new AbortController().signal): Promise<LostSignal | undefined> {
    this.assertNotHeld();
    const session = await this.#createSession(signal);
    if (session === undefined) return undefined;
    try {
      const acquired = await keepProcessAlive(contend(session.id, AbortSignal.any([signal, session.lost])));
      if (session.lost.aborted) throw sessionEnded();
      return acquired ? this.#hold(session, check) : undefined;
    } finally {
      if (this.#holding?.session !== session) await session.end();
    }
  }

  /** Returns undefined when `signal` is aborted. @throws LockError */
  async #createSession(signal: AbortSignal): Promise<HeldSession | undefined> {
    const { sessionName = `Consul API ${this.#kind}`, sessionTtlMs = SESSION_TTL_MS } = this.#options;
    const definition = { Name: sessionName, ...KINDS[this.#kind].session };
    try {
      return await withErrorPrefix('failed to create session', () => HeldSession.create(this.#client, definition, sessionTtlMs, signal));
    } catch (error) {
      if (signal.aborted) return undefined;
      throw error;
    }
  }

  #hold(session: HeldSession, check: HoldCheck): LostSignal {
    // A concurrent call may have taken another slot, and `release` gives up only one.
    this.assertNotHeld();
    const released = new AbortController();
    const lost = new AbortController();
    this.#holding = { session, released };
    const stop = AbortSignal.any([released.signal, session.lost]);
    void keepProcessAlive(this.#monitor(session.id, check, stop)).then(() =>
      lost.abort(new LockError('not-held', KINDS[this.#kind].lossMessage)),
    );
    return lost.signal;
  }

  /** Ends the monitor and calls `giveUp`. The session is destroyed even when that fails. @throws LockError */
  async release(giveUp: (sessionId: string) => Promise<unknown>): Promise<void> {
    if (this.#holding === undefined) throw new LockError('not-held', `${this.#kind} not held`);
    const { session, released } = this.#holding;
    this.#holding = undefined;
    released.abort();
    try {
      const isAnswered = await doneWithin(this.#client.clock, RELEASE_TIMEOUT_MS, giveUp(session.id));
      if (!isAnswered) throw new LockError('failed', 'the agent has not answered the release');
    } finally {
      await session.end();
    }
  }

  /** Repeats attempts until one succeeds. Returns false when `signal` is aborted or, with `tryOnce`, the time has passed. */
  async repeat(signal: AbortSignal, attempt: Attempt): Promise<boolean> {
    const { waitMs = WAIT_MS, tryOnce = false } = this.#options;
    const { clock } = this.#client;
    const startedMs = clock.monotonic();
    let index = 0;
    for (let attempts = 0; !signal.aborted; attempts++) {
      const leftMs = tryOnce && attempts > 0 ? waitMs - (clock.monotonic() - startedMs) : waitMs;
      if (leftMs < 0 || (tryOnce && attempts > 0 && leftMs === 0)) return false;
      try {
        const outcome = await attempt({ waitMs: leftMs, ...(index > 0 ? { index } : {}), signal });
        if (outcome === true) return true;
        index = outcome;
      } catch (error) {
        if (signal.aborted) return false;
        throw error;
      }
    }
    return false;
  }

  /** Reads with blocking, consistent queries. Resolves when the lock is lost, too many reads have failed, or `signal` is aborted. */
  async #monitor(sessionId: string, check: HoldCheck, signal: AbortSignal): Promise<void> {
    const { monitorRetries = 0, monitorRetryMs = MONITOR_RETRY_MS } = this.#options;
    let index: false | number = 0;
    let failures = 0;
    while (index !== false && !signal.aborted) {
      try {
        index = await check(sessionId, { consistency: 'consistent', signal, ...(index > 0 ? { index } : {}) });
        failures = 0;
      } catch (error) {
        if (failures++ >= monitorRetries || !isRetryable(error)) return;
        index = 0;
        await sleep(this.#client.clock, monitorRetryMs, signal).catch(() => undefined);
      }
    }
  }
}
