import type { Random } from '@lictor/base';
import { type ErrorCode, LictorError } from '@lictor/protocol/internal';

/** The interval of Consul's anti-entropy (developer.hashicorp.com/consul/docs/concept/consistency). */
export const FULL_SYNC_INTERVAL_MS = 60_000;
const RETRY_MS = 15_000;
const FAILOVER_RETRY_MS = 500;
/** The errors during an election, and of a call whose server has failed or lost its leadership. */
const FAILOVERS: ReadonlySet<ErrorCode> = new Set(['no-leader', 'outcome-unknown', 'deadline-exceeded']);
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

  due(nowMs: number): SyncEffects {
    const state = this.#state;
    if (state.kind === 'retrying' && nowMs >= state.retryAtMs) return this.#run('full');
    return state.kind === 'idle' && nowMs >= this.#fullAtMs ? this.#run('full') : NOTHING;
  }

  done(nowMs: number): SyncEffects {
    if (this.#state.kind !== 'syncing') return NOTHING;
    if (this.#isFullWanted) return this.#run('full');
    const { sync, isDirty } = this.#state;
    if (sync === 'full') this.#fullAtMs = nowMs + this.#fullIntervalMs();
    if (isDirty) return this.#run(nowMs >= this.#fullAtMs ? 'full' : 'partial');
    this.#state = { kind: 'idle' };
    return { wakeAtMs: this.#fullAtMs };
  }

  failed(nowMs: number, error: unknown): SyncEffects {
    if (this.#state.kind !== 'syncing') return NOTHING;
    // A failover ends soon, and a new token may help at once; other failures get a longer pause.
    const isFailover = error instanceof LictorError && FAILOVERS.has(error.code);
    const baseMs = isFailover || this.#isFullWanted ? FAILOVER_RETRY_MS : RETRY_MS;
    const retryAtMs = nowMs + baseMs * (1 + this.#random.float());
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
