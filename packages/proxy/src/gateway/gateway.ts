import type { Socket } from 'node:net';
import type { GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import type { ListenAddress, TlsAcceptorDeps } from '@lictor/traffic/internal';
import { handshakeTimeoutMs } from '../config/from-registration.ts';
import type { RateLimitedLog } from '../observe/rate-limited-log.ts';
import type { ServiceContext } from '../runtime/service-context.ts';

/** What one kind of gateway does with connections. `GatewayHost` opens, limits, counts and drains its listeners. */
export interface Gateway {
  /** Called for every snapshot, after the context has its credentials and upstreams. When it throws, the former plan stays. */
  update(snapshot: ProxySnapshot, gateway: GatewaySnapshot): GatewayPlan;
  /** Called every few seconds. `replan` has `update` called again, after a change that no snapshot shows. */
  tick?(replan: () => void): void;
  /** Releases what the gateway holds besides accepted connections. */
  close?(): void;
}

export interface GatewayPlan {
  /** A listener stays open, with its connections, for as long as the plans contain its address. */
  readonly listeners: readonly ListenerPlan[];
  /** The parts of the configuration that have no effect. Each is logged once, and shown in the status. */
  readonly problems: readonly string[];
}

export interface ListenerPlan extends ListenAddress {
  readonly name: string;
  /** When it changes, the listener stays open and its present connections are drained. */
  readonly revision?: string;
  /** Takes over a socket that is paused, allows half-closes and ignores errors. */
  accept(socket: Socket): Drainable | undefined;
}

/** A connection that can be asked to end without the loss of a request. */
export interface Drainable {
  drain(): void;
}

/** How a gateway that ends TLS limits, counts and logs its handshakes. Health checks connect and leave, which is not worth a line. */
export function handshakeDepsOf(context: ServiceContext, log: RateLimitedLog): TlsAcceptorDeps {
  return {
    clock: context.deps.clock,
    timeoutMs: () => handshakeTimeoutMs(context.snapshot?.Inbound.Config),
    onFailure: ({ kind, reason, from }) => {
      if (kind === 'hung-up') return;
      context.inboundStats.refused();
      log.error('TLS handshake failed', { error: reason, from: from.host });
    },
  };
}
