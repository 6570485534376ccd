import type { ConnectionOptions } from 'node:tls';
import { DEFAULT_CONNECT_TIMEOUT_MS, OpaqueConfig } from '@lictor/mesh';
import type { GatewayTarget } from '@lictor/protocol';
import { Balancer, instanceOf } from '@lictor/traffic';
import { type CancelDial, type DialDone, dialApplication } from '../../inbound/dial-application.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';

const MAX_ATTEMPTS = 3;

/** Connects to one of the instances of a gateway's target, and to another when that fails. */
export class TargetDialer {
  readonly #context: ServiceContext;
  readonly #balancer: Balancer;
  #timeoutMs = DEFAULT_CONNECT_TIMEOUT_MS;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#balancer = new Balancer(context.deps.random);
  }

  update({ Endpoints, ConnectTimeoutMs }: GatewayTarget): void {
    this.#balancer.update(Endpoints.map(instanceOf));
    const config = new OpaqueConfig(this.#context.snapshot?.Inbound.Config, () => undefined);
    this.#timeoutMs = ConnectTimeoutMs ?? (config.count('connect_timeout_ms') || DEFAULT_CONNECT_TIMEOUT_MS);
  }

  dial(done: DialDone, tls?: ConnectionOptions): CancelDial {
    const { clock } = this.#context.deps;
    const tried = new Set<string>();
    const attempt = (lastError?: Error): CancelDial => {
      const instance = tried.size < MAX_ATTEMPTS ? this.#balancer.pick(clock.monotonic(), tried) : undefined;
      if (instance === undefined) return failSoon(done, lastError ?? new Error('no healthy instances'));
      tried.add(instance.id);
      return dialApplication({ host: instance.host, port: instance.port, tls }, this.#timeoutMs, clock, (error, socket) => {
        if (socket === undefined) {
          this.#balancer.failed(instance, clock.monotonic());
          cancel = attempt(error);
          return;
        }
        this.#balancer.succeeded(instance);
        this.#balancer.started(instance);
        socket.once('close', () => this.#balancer.finished(instance));
        done(undefined, socket);
      });
    };
    let cancel = attempt();
    return () => cancel();
  }
}

/** Those who dial expect the answer later than the call returns. */
export function failSoon(done: DialDone, error: Error): CancelDial {
  let isWanted = true;
  queueMicrotask(() => isWanted && done(error, undefined));
  return () => (isWanted = false);
}
