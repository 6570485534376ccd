import { type Backoff, backoffMs, messageOf, type Timer } from '@lictor/base';
import { ReadPacer } from '@lictor/traffic/internal';
import type { ProxySummary } from '../observe/node-metrics.ts';
import { type ObservedService, proxyState } from '../observe/status.ts';
import type { ProxyOptions } from '../options.ts';
import { createHostedProxy, type HostedProxy, type ThreadedProxyDeps } from '../proxy.ts';
import { runContained } from '../runtime/faults.ts';

const RESTART: Backoff = { firstMs: 250, maxMs: 30_000 };
/** A proxy that has run for this long is restarted after the shortest pause again. */
const STABLE_MS = 60_000;

/**
 * One proxy of a node proxy. An uncaught error has the effect that it would have in a process of its own: the proxy's connections close,
 * and it starts again with fresh state. The proxy itself retries all expected failures, such as a port in use or a refused token.
 */
export class SupervisedProxy {
  readonly #id: string;
  readonly #service: string;
  readonly #options: ProxyOptions;
  readonly #deps: ThreadedProxyDeps;
  /** Undefined from a fault until the restart. */
  #proxy: HostedProxy | undefined;
  #restart: Timer | undefined;
  #fault = '';
  #failures = 0;
  #failuresInARow = 0;
  #isStopping = false;

  constructor(id: string, service: string, options: Omit<ProxyOptions, 'source'>, deps: ThreadedProxyDeps) {
    this.#id = id;
    this.#service = service;
    this.#options = { ...options, source: { kind: 'agent', proxyId: id } };
    this.#deps = deps;
  }

  get observed(): ObservedService | undefined {
    return this.#proxy?.observed;
  }

  summary(): ProxySummary {
    const State = this.#proxy === undefined ? 'failed' : proxyState(this.observed, this.#deps.clock.now());
    return { ID: this.#id, Service: this.#service, State, Error: this.#proxy?.problem ?? this.#fault, Failures: this.#failures };
  }

  start(): void {
    const startedMs = this.#deps.clock.monotonic();
    const proxy = (this.#proxy = createHostedProxy(this.#options, this.#deps));
    runContained(
      (error) => this.#onFault(proxy, startedMs, error),
      () => new ReadPacer().run(() => proxy.start()),
    );
  }

  /** Drains the proxy. A second call closes its connections at once. Never rejects. */
  async stop(otherInbound?: Promise<unknown>): Promise<void> {
    this.#isStopping = true;
    this.#restart?.cancel();
    if (this.#proxy !== undefined) await this.#end(this.#proxy, otherInbound);
  }

  stopUpstreams(): void {
    this.#proxy?.stopUpstreams();
  }

  #onFault(proxy: HostedProxy, startedMs: number, error: unknown): void {
    const { clock, random, logger } = this.#deps;
    const fields = { error: messageOf(error), ...(error instanceof Error && { stack: error.stack }) };
    if (proxy !== this.#proxy) return logger.error('unexpected error in a proxy that has ended', fields);
    this.#proxy = undefined;
    this.#fault = fields.error;
    this.#failures++;
    this.#failuresInARow = clock.monotonic() - startedMs > STABLE_MS ? 1 : this.#failuresInARow + 1;
    const pauseMs = backoffMs(RESTART, this.#failuresInARow, random);
    logger.error('unexpected error: closing the connections of this proxy', { ...fields, restart: `${Math.round(pauseMs)}ms` });
    void this.#end(proxy);
    // The second call skips the drain, because the proxy may no longer enforce its rules.
    void this.#end(proxy);
    if (!this.#isStopping) this.#restart = clock.setTimer(pauseMs, () => this.start());
  }

  #end(proxy: HostedProxy, otherInbound?: Promise<unknown>): Promise<void> {
    return proxy
      .stop(otherInbound)
      .catch((error: unknown) => this.#deps.logger.error('proxy did not stop cleanly', { error: messageOf(error) }));
  }
}
