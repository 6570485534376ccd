import { createServer, type Server, type Socket } from 'node:net';
import { joinHostPort, type Logger, messageOf, type RateLimitedLog } from '@lictor/base';
import { DEFAULTS } from '../config/types.ts';
import type { ListenerAddress, ListeningSockets } from '../sockets/listening-sockets.ts';

export interface OutboundListenerDeps {
  readonly sockets: ListeningSockets;
  readonly logger: Logger;
  readonly log: RateLimitedLog;
  readonly needsMainThread: (socket: Socket) => boolean;
  /** The open connections of all outbound listeners, including those that another thread serves. */
  readonly connections: Set<Socket>;
  /** Serves an accepted socket, which is paused, allows half-closes and already has an error listener. */
  serve(socket: Socket): void;
}

const NAME = 'outbound listener';
/** The errors of listen(2) for `::1` where IPv6 is switched off. */
const NO_IPV6: ReadonlySet<unknown> = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT']);

/** One address to which the firewall redirects the application's connections. */
export class OutboundListener {
  readonly address: ListenerAddress;
  readonly #deps: OutboundListenerDeps;
  readonly #server: Server;
  #opening: Promise<void> | undefined;
  #isStopped = false;
  #error = '';

  constructor(host: string, port: number, deps: OutboundListenerDeps) {
    this.address = { purpose: NAME, host, port };
    this.#deps = deps;
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket));
  }

  /** Why the address cannot be listened on, or empty. */
  get error(): string {
    return this.#error;
  }

  /** Starts to listen unless the listener is open. A failure is logged once, and the next call tries again. */
  async open(): Promise<void> {
    if (!this.#isStopped) await (this.#opening ??= this.#listen());
  }

  stopAccepting(): void {
    this.#isStopped = true;
    // Node never calls back from `listen` when the server is closed in the meantime, so a pending `listen` has to finish first.
    if (this.#server.listening) this.#server.close();
    else void this.#opening?.then(() => this.#server.close());
  }

  async #listen(): Promise<void> {
    const { sockets, logger } = this.#deps;
    const { host, port } = this.address;
    try {
      await sockets.listen(this.#server, this.address, logger);
      this.#error = '';
      logger.info('Starting listener', { listener: NAME, bind_addr: joinHostPort(host, port) });
    } catch (thrown) {
      if (host === '::1' && NO_IPV6.has((thrown as NodeJS.ErrnoException).code)) return;
      const error = messageOf(thrown);
      if (error !== this.#error) logger.error('failed to start listener', { listener: NAME, error });
      this.#error = error;
      this.#opening = undefined;
    }
  }

  #accept(socket: Socket): void {
    const { sockets, log, connections } = this.#deps;
    socket.on('error', () => undefined);
    if (connections.size >= DEFAULTS.maxConnections) {
      socket.destroy();
      return log.error('connection refused', { listener: NAME, error: `${connections.size} connections are open` });
    }
    connections.add(socket);
    socket.once('close', () => connections.delete(socket));
    if (sockets.moveAccepted === undefined || this.#deps.needsMainThread(socket) || !sockets.moveAccepted(this.address, socket))
      this.#deps.serve(socket);
  }
}
