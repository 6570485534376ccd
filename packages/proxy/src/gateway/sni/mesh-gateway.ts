import type { Socket } from 'node:net';
import { type GatewaySnapshot, joinHostPort, type ProxySnapshot } from '@lictor/protocol';
import { type RelayCounters, relay, SocketEnd } from '@lictor/traffic';
import { startStopwatch } from '../../observe/access-log.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Gateway, GatewayPlan } from '../gateway.ts';
import { SniRouter, type SniTarget } from './sni-router.ts';
import { TargetDialer } from './target-dialer.ts';

interface Passthrough extends SniTarget {
  readonly dialer: TargetDialer;
}

/** Passes connections on by their server name. It decrypts nothing, so the two sidecars still verify each other. */
export class MeshGateway implements Gateway {
  readonly #context: ServiceContext;
  readonly #router: SniRouter<Passthrough>;

  constructor(context: ServiceContext) {
    this.#context = context;
    this.#router = new SniRouter(context);
  }

  update(_snapshot: ProxySnapshot, { Addresses, Passthroughs }: GatewaySnapshot): GatewayPlan {
    const targets = new Map<string, Passthrough>();
    for (const target of Passthroughs) {
      const dialer = this.#router.targets.get(target.ServerName)?.dialer ?? new TargetDialer(this.#context);
      dialer.update(target);
      targets.set(target.ServerName, { dialer, accept: (socket) => void this.#pass(socket, target.ServerName, dialer) });
    }
    this.#router.targets = targets;
    return { listeners: this.#router.listenersAt(Addresses), problems: [] };
  }

  #pass(socket: Socket, to: string, dialer: TargetDialer): void {
    const { deps, telemetry, inboundStats } = this.#context;
    const stopwatch = startStopwatch(deps.clock);
    const from = joinHostPort(socket.remoteAddress ?? '', socket.remotePort ?? 0);
    const report = (error: Error | undefined, counters?: RelayCounters): void =>
      telemetry.enabledAccessLog()?.({
        startedMs: stopwatch.startedMs,
        durationMs: stopwatch.elapsedMs(),
        direction: 'inbound',
        peer: '',
        from,
        to,
        transport: 'tls',
        rxBytes: counters?.forward ?? 0,
        txBytes: counters?.backward ?? 0,
        outcome: error === undefined ? 'closed' : 'failed',
        reason: error?.message ?? '',
      });
    const cancel = dialer.dial((error, next) => {
      if (next !== undefined) {
        const { counters } = relay(new SocketEnd(socket), new SocketEnd(next), (failure) => report(failure, counters));
        return;
      }
      inboundStats.failed();
      this.#router.log.error('failed to dial', { to, error: error?.message });
      report(error);
      socket.destroy();
    });
    socket.once('close', cancel);
  }
}
