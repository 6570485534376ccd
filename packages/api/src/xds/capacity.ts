import type { Clock, Metrics, Timer } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import type { GrpcCall } from '../grpc/call.ts';

export interface CapacityDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** The number of live servers in the datacenter. */
  readonly countServers: () => number;
  /** The number of proxies and gateways in the datacenter's catalog. */
  readonly countProxies: () => number;
}

type Call = Pick<GrpcCall, 'signal' | 'fail'>;

/** Balancing fewer streams than this gains nothing, and would turn away proxies that know only one server. */
const MIN_SHARE = 16;
const SHARE_PERCENT = 110;
/** The count of proxies is reused for this long, because counting reads the whole catalog. */
const RECOUNT_MS = 1_000;
const CHECK_MS = 10_000;

/** Keeps the number of a server's agentless xDS streams near its fair share. A dataplane that is refused goes to another server. */
export class StreamCapacity {
  readonly #deps: CapacityDeps;
  readonly #calls = new Set<Call>();
  #proxies = { count: 0, atMs: -Infinity };
  #timer: Timer | undefined;

  constructor(deps: CapacityDeps) {
    this.#deps = deps;
  }

  /** Counts a call until it ends. @throws LictorError `rate-limited` when the server has its share */
  admit(call: Call): void {
    call.signal.throwIfAborted();
    if (this.#calls.size >= this.#share()) throw tooManyStreams();
    this.#calls.add(call);
    this.#timer ??= this.#deps.clock.setTimer(CHECK_MS, () => this.#drain());
    call.signal.addEventListener('abort', () => {
      this.#calls.delete(call);
      if (this.#calls.size > 0) return;
      this.#timer?.cancel();
      this.#timer = undefined;
    });
  }

  #share(): number {
    const { clock, metrics, countServers, countProxies } = this.#deps;
    const servers = countServers();
    if (servers <= 1) return Infinity;
    if (clock.monotonic() - this.#proxies.atMs >= RECOUNT_MS) this.#proxies = { count: countProxies(), atMs: clock.monotonic() };
    const share = Math.max(MIN_SHARE, Math.ceil((this.#proxies.count * SHARE_PERCENT) / (servers * 100)));
    metrics.setGauge('xds.server.idealStreamsMax', share);
    return share;
  }

  #drain(): void {
    const { clock, metrics } = this.#deps;
    const isAbove = this.#calls.size > this.#share();
    // Ends 1 to 10 streams a second, as Consul does, so that a new server is not overrun.
    const perSecond = Math.min(10, Math.max(1, Math.floor(this.#proxies.count / 256) - 1));
    this.#timer = clock.setTimer(isAbove ? 1_000 / perSecond : CHECK_MS, () => this.#drain());
    if (!isAbove) return;
    metrics.incrCounter('xds.server.streamDrained');
    const [oldest] = this.#calls;
    oldest?.fail(tooManyStreams());
  }
}

export function tooManyStreams(): LictorError {
  return new LictorError('rate-limited', 'this agent has too many xDS streams: use another server');
}
