import { joinHostPort } from '@lictor/base';
import type { Instance } from '../balancer/instance.ts';
import { OutlierState } from '../balancer/outlier.ts';
import type { Candidate } from '../balancer/policies.ts';
import type { HttpPool } from '../http/exchange.ts';
import type { Destination, HttpTransport } from './transport.ts';

/** One identity at one address, with its connections, load and failures. It is shared by all targets of an upstream that contain it. */
export class Host implements Candidate, Destination {
  /**
   * Consists of the protocol, the identity and the address, so that a pooled connection never serves an identity that it has not proved.
   */
  readonly key: string;
  readonly address: string;
  readonly outlier = new OutlierState();
  instance: Instance;
  connectTimeoutMs = 0;
  active = 0;
  readonly #protocol: string;
  readonly #transport: HttpTransport;
  #pool: HttpPool | undefined;
  #isDraining = false;

  constructor(key: string, instance: Instance, protocol: string, transport: HttpTransport) {
    this.key = key;
    this.address = joinHostPort(instance.host, instance.port);
    this.instance = instance;
    this.#protocol = protocol;
    this.#transport = transport;
  }

  get weight(): number {
    return this.instance.weight;
  }

  get pool(): HttpPool {
    this.#pool ??= this.#transport.createPool(this, this.#protocol);
    return this.#pool;
  }

  started(): void {
    this.active++;
  }

  finished(): void {
    // The retirement is deferred, because the pool is still delivering the end of the response.
    if (--this.active === 0 && this.#isDraining) queueMicrotask(() => this.retire());
  }

  retire(): void {
    this.#pool?.retire();
  }

  /** From now on the host's connections close whenever no request is in progress. */
  drain(): void {
    this.#isDraining = true;
    this.retire();
  }
}
