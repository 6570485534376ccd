import type { Clock, Timer } from '@lictor/base';
import { IdlePool, type PoolLimits } from '../tunnel/idle-pool.ts';
import type { CallerTunnel, CallerTunnelOwner } from './caller-tunnel.ts';

const SWEEP_EVERY_MS = 5000;

/** Keeps idle tunnels for later streams until they have been idle for too long or their credentials have changed. */
export class TunnelPool implements CallerTunnelOwner {
  readonly #idle: IdlePool<CallerTunnel>;
  readonly #clock: Clock;
  #generation = 0;
  #sweep: Timer | undefined;
  #reused = 0;
  #stopped = false;

  constructor(clock: Clock, limits?: PoolLimits) {
    this.#clock = clock;
    this.#idle = new IdlePool(limits);
  }

  get idleCount(): number {
    return this.#idle.size;
  }

  /** Counts the streams that reused a tunnel and needed no handshake. */
  get reusedCount(): number {
    return this.#reused;
  }

  take(key: string): CallerTunnel | undefined {
    const tunnel = this.#idle.take(key);
    if (tunnel !== undefined) this.#reused++;
    return tunnel;
  }

  /** Closes all idle tunnels. From now on, tunnels whose credentials are older than `generation` are closed instead of pooled. */
  retire(generation: number): void {
    this.#generation = generation;
    for (const tunnel of this.#idle.clear()) tunnel.end();
  }

  stop(): void {
    this.#stopped = true;
    this.#sweep?.cancel();
    for (const tunnel of this.#idle.clear()) tunnel.end();
  }

  idle(tunnel: CallerTunnel): void {
    const isFresh = !this.#stopped && !tunnel.isRetired && tunnel.generation >= this.#generation;
    if (!isFresh || !this.#idle.put(tunnel.key, tunnel, this.#clock.monotonic())) tunnel.end();
    else this.#sweep ??= this.#clock.setTimer(SWEEP_EVERY_MS, () => this.#expire());
  }

  /** A firewall that has dropped one tunnel has probably dropped the others to that instance too, and each would delay another stream. */
  silent({ key }: CallerTunnel): void {
    for (let tunnel = this.#idle.take(key); tunnel !== undefined; tunnel = this.#idle.take(key)) tunnel.abandon();
  }

  closed(tunnel: CallerTunnel): void {
    this.#idle.remove(tunnel.key, tunnel);
  }

  #expire(): void {
    this.#sweep = undefined;
    for (const tunnel of this.#idle.expire(this.#clock.monotonic())) tunnel.end();
    if (this.#idle.size > 0) this.#sweep = this.#clock.setTimer(SWEEP_EVERY_MS, () => this.#expire());
  }
}
