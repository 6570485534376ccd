import { longestBackoffMs, type Random } from '@lictor/base';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';

/** The interval of Consul's anti-entropy (developer.hashicorp.com/consul/docs/concept/consistency). */
export const FULL_SYNC_INTERVAL_MS = 60_000;
const RETRY_MS = 15_000;
const FAILOVER_RETRY_MS = 500;
/** The agents of a small cluster spread their syncs with a new server over this time, as in Consul. */
const NEW_SERVER_SPREAD_MS = 3_000;
/** The errors of a call whose server has failed, has lost its leadership, or is overloaded. */
const UNANSWERED: ReadonlySet<ErrorCode> = new Set(['outcome-unknown', 'deadline-exceeded']);
const SMALL_CLUSTER = 128;

export type SyncKind = 'full' | 'partial';

/**
 * When the agent syncs with the catalog.
 *
 * - `stopped`
 * - `idle`: the catalog is up to date
 * - `syncing`: `isDirty` when something changed during the sync
 * - `retrying`: the last sync failed; a full one follows at `retryAtMs`
 */
export type SyncState =
  | { readonly kind: 'stopped' }
  | { readonly kind: 'idle' }
  | { readonly kind: 'syncing'; readonly sync: SyncKind; readonly isDirty: boolean }
  | { readonly kind: 'retrying'; readonly retryAtMs: number };

export interface SyncEffects {
  readonly run?: SyncKind;
  /** The monotonic time at which the driver calls `due`. */
  readonly wakeAtMs?: number;
}

const NOTHING: SyncEffects = {};

/** Decides when anti-entropy runs, without I/O. */
export class SyncSchedule {
  readonly #random: Random;
  readonly #clusterSize: () => number;
  #state: SyncState = { kind: 'stopped' };
  #isFullWanted = false;
  #fullAtMs = 0;
  /** The syncs that got no answer since the last successful one. */
  #unanswered = 0;

  constructor(random: Random, clusterSize: () => number) {
    this.#random = random;
    this.#clusterSize = clusterSize;
  }

  get state(): SyncState {
    return this.#state;
  }

  start(): SyncEffects {
    return this.#run('full');
  }

  stop(): void {
    this.#state = { kind: 'stopped' };
  }

  /** Reports a local change. */
  dirty(): SyncEffects {
    if (this.#state.kind === 'syncing') {
      this.#state = { ...this.#state, isDirty: true };
      return NOTHING;
    }
    return this.#state.kind === 'idle' ? this.#run('partial') : NOTHING;
  }

  /** Requests a full sync, which starts at once or after the running sync. */
  compareNow(): SyncEffects {
    if (this.#state.kind === 'idle' || this.#state.kind === 'retrying') return this.#run('full');
    this.#isFullWanted = true;
    return this.dirty();
  }

  /** Brings the next full sync forward, because new servers may have another catalog, as after a recovery. */
  serversFound(nowMs: number): SyncEffects {
    const atMs = nowMs + NEW_SERVER_SPREAD_MS * scaleFactor(this.#clusterSize()) * this.#random.float();
    if (this.#state.kind === 'retrying') return this.#retryAt(Math.min(this.#state.retryAtMs, atMs));
    this.#fullAtMs = Math.min(this.#fullAtMs, atMs);
    return this.#state.kind === 'idle' ? { wakeAtMs: this.#fullAtMs } : NOTHING;
  }

  due(nowMs: number): SyncEffects {
    const state = this.#state;
    if (state.kind === 'retrying' && nowMs >= state.retryAtMs) return this.#run('full');
    return state.kind === 'idle' && nowMs >= this.#fullAtMs ? this.#run('full') : NOTHING;
  }

  done(nowMs: number): SyncEffects {
    if (this.#state.kind !== 'syncing') return NOTHING;
    this.#unanswered = 0;
    if (this.#isFullWanted) return this.#run('full');
    const { sync, isDirty } = this.#state;
    if (sync === 'full') this.#fullAtMs = nowMs + this.#fullIntervalMs();
    if (isDirty) return this.#run(nowMs >= this.#fullAtMs ? 'full' : 'partial');
    this.#state = { kind: 'idle' };
    return { wakeAtMs: this.#fullAtMs };
  }

  failed(nowMs: number, error: unknown): SyncEffects {
    if (this.#state.kind !== 'syncing') return NOTHING;
    const { code } = LictorError.from(error);
    if (UNANSWERED.has(code)) this.#unanswered += 1;
    return this.#retryAt(nowMs + this.#retryPauseMs(code) * (1 + this.#random.float()));
  }

  /** A failover ends soon, and a new token may help at once. Servers that keep failing to answer may be overloaded, so that pause grows. */
  #retryPauseMs(code: ErrorCode): number {
    if (code === 'no-leader' || this.#isFullWanted) return FAILOVER_RETRY_MS;
    return UNANSWERED.has(code) ? longestBackoffMs({ firstMs: FAILOVER_RETRY_MS, maxMs: RETRY_MS }, this.#unanswered) : RETRY_MS;
  }

  #retryAt(retryAtMs: number): SyncEffects {
    this.#state = { kind: 'retrying', retryAtMs };
    return { wakeAtMs: retryAtMs };
  }

  #run(sync: SyncKind): SyncEffects {
    this.#isFullWanted = false;
    this.#state = { kind: 'syncing', sync, isDirty: false };
    return { run: sync };
  }

  /** The interval grows with the cluster, and its random part spreads the agents' syncs. */
  #fullIntervalMs(): number {
    const scaled = FULL_SYNC_INTERVAL_MS * scaleFactor(this.#clusterSize());
    return scaled * (1 + this.#random.float());
  }
}

/** The factor of the interval: 1 up to 128 nodes, and one more for each doubling. */
export function scaleFactor(nodes: number): number {
  if (nodes <= SMALL_CLUSTER) return 1;
  return Math.ceil(Math.log2(nodes) - Math.log2(SMALL_CLUSTER)) + 1;
}
