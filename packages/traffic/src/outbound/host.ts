import { joinHostPort } from '@lictor/base';
import type { Instance } from '../balancer/instance.ts';
import { NO_FAILURES, OutlierState } from '../balancer/outlier.ts';
import type { Candidate } from '../balancer/policies.ts';
import type { SilenceDetector } from '../balancer/silence.ts';
import type { Counter, Counters } from '../counters/counter.ts';
import type { HttpPool } from '../http/exchange.ts';
import type { Destination, HttpTransport } from './transport.ts';

/** One identity at one address, with its connections, load and failures. It is shared by all targets of an upstream that contain it. */
export class Host implements Candidate, Destination {
  /**
   * Consists of the protocol, the identity and the address, so that a pooled connection never serves an identity that it has not proved.
   */
  readonly key: string;
  readonly address: string;
  readonly silence: SilenceDetector;
  outlier: OutlierState;
  instance: Instance;
  connectTimeoutMs = 0;
  /** Counts the calls of all threads, and holds the failures. */
  readonly #load: Counter;
  readonly #protocol: string;
  readonly #transport: HttpTransport;
  #pool: HttpPool | undefined;
  /** The calls of this thread, which are those that use `#pool`. */
  #calls = 0;
  #isDraining = false;

  constructor(key: string, instance: Instance, protocol: string, transport: HttpTransport, counters: Counters, silence: SilenceDetector) {
    this.silence = silence;
    this.#load = counters.open(key, NO_FAILURES);
    this.outlier = new OutlierState(this.#load.values);
    this.key = key;
    this.address = joinHostPort(instance.host, instance.port);
    this.instance = instance;
    this.#protocol = protocol;
    this.#transport = transport;
  }

  get weight(): number {
    return this.instance.weight;
  }

  get active(): number {
    return this.#load.total;
  }

  /** Until this time the host is picked only when no other is left. */
  get avoidedUntilMs(): number {
    return Math.max(this.outlier.avoidedUntilMs, this.silence.isConfirmed ? this.silence.avoidedUntilMs : -Infinity);
  }

  get pool(): HttpPool {
    this.#pool ??= this.#transport.createPool(this, this.#protocol);
    return this.#pool;
  }

  started(): void {
    this.#calls++;
    this.#load.add(1);
  }

  finished(): void {
    this.#load.add(-1);
    // The retirement is deferred, because the pool is still delivering the end of the response.
    if (--this.#calls === 0 && this.#isDraining) queueMicrotask(() => this.retire());
  }

  retire(): void {
    this.#pool?.retire();
  }

  /** Drains a host that has left its upstream. If it returns, it begins without failures, also without those of calls that end late. */
  remove(): void {
    this.#load.values.set(NO_FAILURES);
    this.outlier = new OutlierState();
    this.drain();
  }

  /** From now on the host's connections close whenever no request is in progress. */
  drain(): void {
    this.#isDraining = true;
    this.retire();
  }
}
