import type { Socket } from 'node:net';
import type { RateLimitedLog } from '@lictor/base';
import type { GatewaySnapshot, ProxySnapshot } from '@lictor/protocol/internal';
import type { ListenAddress, TlsAcceptorDeps } from '@lictor/traffic/internal';
import { handshakeTimeoutMs } from '../config/from-registration.ts';
import type { ServiceContext } from '../runtime/service-context.ts';

/**
 * The behaviour of one kind of gateway: where it listens and how it serves connections. `GatewayHost` opens, limits, counts and drains the
 * listeners.
 */
export interface Gateway {
  /**
   * Returns the plan for a snapshot, after the context's credentials and upstreams have been updated. If this throws, the previous plan
   * stays in force.
   */
  update(snapshot: ProxySnapshot, gateway: GatewaySnapshot): GatewayPlan;
  /**
   * Called every few seconds. After a change that no snapshot shows, such as a new certificate file, call `replan` to have `update` run
   * again.
   */
  tick?(replan: () => void): void;
  /** Releases what the gateway holds besides accepted connections. */
  close?(): void;
}

export interface GatewayPlan {
  /** The listeners that should be open. A listener and its connections survive for as long as each new plan contains its address. */
  readonly listeners: readonly ListenerPlan[];
  /** The parts of the configuration that have no effect. Each is logged once, and shown in the status. */
  readonly problems: readonly string[];
}

export interface ListenerPlan extends ListenAddress {
  readonly name: string;
  /**
   * Identifies the settings that open connections cannot adopt. When the revision changes, the listener stays open and its connections are
   * drained.
   */
  readonly revision?: string;
  /**
   * Serves an accepted socket, which is paused, allows half-closes and already has an error listener. Returns undefined when the connection
   * cannot be drained.
   */
  accept(socket: Socket): Drainable | undefined;
}

/** A connection that can end gracefully, after its requests in progress have finished. */
export interface Drainable {
  drain(): void;
}

/**
 * Returns the timeout and the failure reporting for a gateway that terminates TLS. A client that hangs up is not logged, because TCP health
 * checks do so all the time.
 */
export function handshakeDepsOf(context: ServiceContext, log: RateLimitedLog, listener: string): TlsAcceptorDeps {
  return {
    clock: context.deps.clock,
    handshakes: context.counters.open(`handshakes at ${listener}`),
    timeoutMs: () => handshakeTimeoutMs(context.snapshot?.Inbound.Config),
    onFailure: ({ kind, reason, from }) => {
      if (kind === 'hung-up') return;
      context.inboundStats.refused();
      log.error('TLS handshake failed', { error: reason, from: from.host });
    },
  };
}
