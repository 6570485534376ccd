import type { Clock, Logger, Random, Timer } from '@lictor/base';
import { type Coordinate, LictorError, type Secret, type ServerRpc } from '@lictor/protocol/internal';

/** The updates that all agents of a datacenter together send in a second, as in Consul. */
const RATE_PER_SECOND = 64;
/** The shortest interval between two updates of one agent, as in Consul. */
const MIN_INTERVAL_MS = 15_000;

export interface CoordinateSenderDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly nodeName: () => string;
  readonly token: () => Secret;
  readonly coordinate: () => Coordinate;
  /** The number of known agents in the datacenter. */
  readonly clusterSize: () => number;
}

/** Sends this node's network coordinate to the servers, for `rtt` and `?near=`. */
export class CoordinateSender {
  readonly #deps: CoordinateSenderDeps;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(deps: CoordinateSenderDeps) {
    this.#deps = deps;
  }

  start(): void {
    if (this.#isStopped) return;
    const { clock, random, clusterSize } = this.#deps;
    const intervalMs = sendIntervalMs(clusterSize());
    // The random part spreads agents that started at the same time.
    this.#timer = clock.setTimer(intervalMs * (1 + random.float()), () => {
      void this.#send().finally(() => this.start());
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Sends one update. Errors are only logged, because the next update follows. */
  async #send(): Promise<void> {
    const { server, logger, nodeName, token, coordinate } = this.#deps;
    try {
      await server.call('Coordinate.Update', { Node: nodeName(), Segment: '', Partition: '', Coord: coordinate() }, { token: token() });
    } catch (thrown) {
      const error = LictorError.from(thrown);
      if (error.code === 'permission-denied') logger.warn('Coordinate update blocked by ACLs', { error: error.message });
      else logger[error.code === 'no-leader' ? 'warn' : 'error']('Coordinate update error', { error: error.message });
    }
  }
}

/** The shortest interval between two updates of one agent; a random part is added. */
export function sendIntervalMs(clusterSize: number): number {
  return Math.max(MIN_INTERVAL_MS, (clusterSize / RATE_PER_SECOND) * 1000);
}
