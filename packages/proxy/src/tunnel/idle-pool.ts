/** Limits the idle tunnels that a proxy keeps for reuse. */
export interface PoolLimits {
  /** The most idle tunnels to one instance. The default limits allow 256. */
  readonly maxIdlePerInstance: number;
  /** The most idle tunnels to all instances together. The default limits allow 1,024. */
  readonly maxIdle: number;
  /** How long a tunnel may stay idle before it is closed, in milliseconds. The default limits allow 60,000. */
  readonly idleTimeoutMs: number;
}

export const DEFAULT_POOL_LIMITS: PoolLimits = { maxIdlePerInstance: 256, maxIdle: 1024, idleTimeoutMs: 60_000 };

interface Idle<T> {
  readonly item: T;
  readonly sinceMs: number;
}

/**
 * Keeps idle connections by instance. It has no clock and closes nothing: times are arguments, and the caller closes what is returned.
 *
 * 1. The most recently used connection is taken first, so that surplus ones reach the idle timeout.
 * 2. An item is either in the pool or in use, never both.
 */
export class IdlePool<T> {
  readonly #limits: PoolLimits;
  readonly #idle = new Map<string, Idle<T>[]>();
  #size = 0;

  constructor(limits: PoolLimits = DEFAULT_POOL_LIMITS) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#size;
  }

  /** Removes and returns the most recently used item. */
  take(key: string): T | undefined {
    const stack = this.#idle.get(key);
    const idle = stack?.pop();
    if (stack === undefined || idle === undefined) return undefined;
    if (stack.length === 0) this.#idle.delete(key);
    this.#size--;
    return idle.item;
  }

  /** Returns false when the pool is full. The caller then closes the item. */
  put(key: string, item: T, nowMs: number): boolean {
    const stack = this.#idle.get(key);
    if (this.#size >= this.#limits.maxIdle || (stack?.length ?? 0) >= this.#limits.maxIdlePerInstance) return false;
    const idle = { item, sinceMs: nowMs };
    if (stack === undefined) this.#idle.set(key, [idle]);
    else stack.push(idle);
    this.#size++;
    return true;
  }

  /** Removes an item whose connection has closed. */
  remove(key: string, item: T): void {
    const stack = this.#idle.get(key);
    const index = stack?.findIndex((idle) => idle.item === item) ?? -1;
    if (stack === undefined || index < 0) return;
    stack.splice(index, 1);
    if (stack.length === 0) this.#idle.delete(key);
    this.#size--;
  }

  /** Removes and returns the items that have been idle for too long. */
  expire(nowMs: number): T[] {
    const expired: T[] = [];
    for (const [key, stack] of this.#idle) {
      const keepFrom = stack.findIndex((idle) => nowMs - idle.sinceMs < this.#limits.idleTimeoutMs);
      const count = keepFrom < 0 ? stack.length : keepFrom;
      for (const idle of stack.splice(0, count)) expired.push(idle.item);
      if (stack.length === 0) this.#idle.delete(key);
    }
    this.#size -= expired.length;
    return expired;
  }

  clear(): T[] {
    const all = [...this.#idle.values()].flat().map((idle) => idle.item);
    this.#idle.clear();
    this.#size = 0;
    return all;
  }
}
