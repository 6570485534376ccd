import type { Clock } from '@lictor/base';
import type { Validity } from '@lictor/protocol/internal';

/** Stands in for a layer around calls when a cached response is sent, which makes no call and so passes no layer. */
export interface CacheHitHooks {
  /** Whether this many answers may be sent now. Default: they may. */
  readonly hasRoomFor?: (answers: number) => boolean;
  /** Notes answers that are sent. `tookMs` is the time for which their validity was checked, or 0 without a `clock`. */
  readonly onSent: (answers: number, tookMs: number) => void;
  readonly clock?: Clock;
}

/** Returns the reply with a validity that calls the hooks for each use. A reply without a validity is returned as it is. */
export function withCacheHitHooks<Reply extends object>(reply: Reply, hooks: CacheHitHooks): Reply {
  const { validity } = reply as { readonly validity?: Validity };
  return validity === undefined ? reply : { ...reply, validity: new HookedValidity(validity, hooks) };
}

/** An answer without room is not valid. Its holder then makes the call, which the layer refuses as it does any other. */
class HookedValidity implements Validity {
  readonly #validity: Validity;
  readonly #hooks: CacheHitHooks;

  constructor(validity: Validity, hooks: CacheHitHooks) {
    this.#validity = validity;
    this.#hooks = hooks;
  }

  get needsConfirmation(): boolean {
    return this.#validity.needsConfirmation === true;
  }

  holds(isCounted = true, answers = 1): boolean {
    const startMs = this.#nowMs();
    if (!this.#hasRoomFor(answers) || !this.#validity.holds(isCounted, answers)) return false;
    this.#hooks.onSent(answers, this.#nowMs() - startMs);
    return true;
  }

  async confirm(): Promise<boolean> {
    const startMs = this.#nowMs();
    // Other reads may use up the room while the quorum is asked.
    if (!this.#hasRoomFor(1) || (await this.#validity.confirm?.()) !== true || !this.#hasRoomFor(1)) return false;
    this.#hooks.onSent(1, this.#nowMs() - startMs);
    return true;
  }

  lastContactMs(): number {
    return this.#validity.lastContactMs();
  }

  #hasRoomFor(answers: number): boolean {
    return this.#hooks.hasRoomFor?.(answers) ?? true;
  }

  #nowMs(): number {
    return this.#hooks.clock?.monotonic() ?? 0;
  }
}
