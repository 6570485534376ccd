import type { Socket } from 'node:net';
import { RateLimitedLog } from '@lictor/base';
import type { GatewayAddress } from '@lictor/protocol/internal';
import { peekClientHello, setIoTimer } from '@lictor/traffic/internal';
import { DEFAULTS } from '../../config/types.ts';
import type { ServiceContext } from '../../runtime/service-context.ts';
import type { Drainable, ListenerPlan } from '../gateway.ts';

export interface SniTarget {
  /** Serves a paused socket whose ClientHello has only been peeked at and can still be read. */
  accept(socket: Socket): Drainable | undefined;
}

/** The longest name in DNS (RFC 1035 section 2.3.4). */
const MAX_NAME_LENGTH = 255;

/** Hands each connection of a gateway to the target that its ClientHello names. */
export class SniRouter<Target extends SniTarget> {
  /** The targets by SNI name. A key that begins with `*.` matches all names below it, `*` matches all, and the longest match wins. */
  targets: ReadonlyMap<string, Target> = new Map();
  readonly log: RateLimitedLog;
  readonly #context: ServiceContext;
  readonly #statPrefix: string;

  /** @param statPrefix The `envoy_tcp_prefix` under which unknown server names are counted */
  constructor(context: ServiceContext, statPrefix: string) {
    this.#statPrefix = statPrefix;
    this.#context = context;
    this.log = new RateLimitedLog(context.deps.logger.named('gateway'), context.deps.clock);
  }

  listenersAt(addresses: readonly GatewayAddress[]): readonly ListenerPlan[] {
    return addresses.map(({ Name, Host, Port }) => ({ name: Name, host: Host, port: Port, accept: (socket) => this.accept(socket) }));
  }

  accept(socket: Socket): Drainable {
    let accepted: Drainable | undefined;
    const timeoutMs = DEFAULTS.handshakeTimeoutMs;
    const timer = setIoTimer(this.#context.deps.clock, timeoutMs, () => this.#refuse(socket, `no ClientHello within ${timeoutMs} ms`));
    socket.once('close', () => timer.cancel());
    peekClientHello(socket, (hello) => {
      timer.cancel();
      if ('error' in hello) this.#refuse(socket, hello.error);
      else accepted = this.#route(socket, hello.serverName.slice(0, MAX_NAME_LENGTH));
    });
    return { drain: () => accepted?.drain() };
  }

  #route(socket: Socket, name: string): Drainable | undefined {
    let target = this.targets.get(name);
    for (let dot = name.indexOf('.'); target === undefined && dot !== -1; dot = name.indexOf('.', dot + 1)) {
      target = this.targets.get(`*${name.slice(dot)}`);
    }
    target ??= this.targets.get('*');
    if (target !== undefined) return target.accept(socket);
    this.#context.telemetry.streams.accept(this.#statPrefix).failed();
    this.#refuse(socket, `unknown server name ${JSON.stringify(name)}`);
    return undefined;
  }

  #refuse(socket: Socket, error: string): void {
    this.#context.inboundStats.refused();
    this.log.error('connection refused', { error, from: socket.remoteAddress });
    socket.destroy();
  }
}
