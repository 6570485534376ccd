import type { Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { DEFAULT_CONNECT_TIMEOUT_MS, OpaqueConfig } from '@lictor/mesh/internal';
import type { GatewayTarget } from '@lictor/protocol/internal';
import {
  type CancelDial,
  createPool,
  type Destination,
  dialApplication,
  type DialDone,
  DirectTarget,
  type HttpFailure,
  type HttpPool,
  unavailable,
} from '@lictor/traffic/internal';
import type { ServiceContext } from '../../runtime/service-context.ts';

/** Balances TCP connections or HTTP requests over the instances of a gateway's target, without adding the mesh's mutual TLS. */
export class TargetDialer {
  readonly target: DirectTarget;
  readonly #context: ServiceContext;
  /** The TLS options that a terminating gateway dials with, or the error that makes them unusable. Undefined for plain TCP. */
  #tls: ConnectionOptions | Error | undefined;

  constructor(context: ServiceContext, serverName: string) {
    const { clock, random, logger } = context.deps;
    const counters = context.counters.within(`target ${serverName}`);
    const transport = {
      refusal: () => (this.#tls instanceof Error ? 'its TLS files are unusable' : undefined),
      createPool: (destination: Destination, protocol: string) => this.#createPool(destination, protocol),
    };
    this.#context = context;
    this.target = new DirectTarget({ clock, random, logger: logger.named('gateway'), transport, counters });
  }

  update(
    { ServerName, Endpoints, LoadBalancer, ConnectTimeoutMs }: GatewayTarget,
    protocol = 'tcp',
    tls?: ConnectionOptions | Error,
  ): void {
    const config = new OpaqueConfig(this.#context.snapshot?.Inbound.Config, () => undefined);
    const connectTimeoutMs = ConnectTimeoutMs ?? (config.count('connect_timeout_ms') || DEFAULT_CONNECT_TIMEOUT_MS);
    this.#tls = tls;
    this.target.update({ name: ServerName, protocol, endpoints: Endpoints, connectTimeoutMs, balancer: LoadBalancer });
  }

  /** Connects to an instance, and calls back once with a paused socket or an error. It never calls back synchronously. */
  dial(done: DialDone): CancelDial {
    return this.target.dial<Socket>(
      {
        dialHost: (host, _timeoutMs, hostDone) =>
          this.#connect(host, (outcome) => hostDone(typeof outcome === 'string' ? unavailable(outcome) : { connection: outcome })),
        discard: (socket) => socket.destroy(),
      },
      (outcome) => {
        if ('connection' in outcome) done(undefined, outcome.connection.once('close', outcome.release));
        else done(new Error(outcome.reason), undefined);
      },
    );
  }

  #createPool(destination: Destination, protocol: string): HttpPool {
    const { deps, inboundStats } = this.#context;
    const dial = (_destination: Destination, _alpn: readonly string[], done: (outcome: Socket | HttpFailure) => void): void =>
      this.#connect(destination, (outcome) => {
        if (typeof outcome === 'string') inboundStats.failed();
        done(typeof outcome === 'string' ? { kind: 'connect', reason: outcome } : outcome);
      });
    return createPool({ dial }, destination, protocol, { clock: deps.clock, scheme: 'http' });
  }

  #connect({ instance: { host, port }, connectTimeoutMs }: Destination, done: (outcome: Socket | string) => void): void {
    const tls = this.#tls;
    // The TLS files may have become unusable while a request waited in a pool. The request must then fail, not be sent in clear text.
    if (tls instanceof Error) return queueMicrotask(() => done(tls.message));
    dialApplication({ host, port, tls }, connectTimeoutMs, this.#context.deps.clock, (error, socket) =>
      done(socket ?? error?.message ?? ''),
    );
  }
}
