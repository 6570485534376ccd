import type { Socket } from 'node:net';
import type { Clock } from '@lictor/protocol';
import { type HttpHandler, type ServedConnection, serveHttp } from '@lictor/traffic';
import type { HeaderLimit } from '@lictor/traffic/internal';
import { countersOf, type ListenerStats } from '../observe/listener-stats.ts';

/** The local application's connections to one upstream listener that are served as HTTP. */
export class HttpConnections {
  readonly #clock: Clock;
  readonly #stats: ListenerStats;
  readonly #maxHeaderBytes: HeaderLimit | undefined;
  /** Each connection with a promise that resolves when it has closed. */
  readonly #open = new Map<ServedConnection, Promise<void>>();

  constructor(clock: Clock, stats: ListenerStats, maxHeaderBytes?: HeaderLimit) {
    this.#maxHeaderBytes = maxHeaderBytes;
    this.#clock = clock;
    this.#stats = stats;
  }

  get size(): number {
    return this.#open.size;
  }

  serve(socket: Socket, handler: HttpHandler): ServedConnection {
    const caller = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0, peer: undefined, socket };
    const served = serveHttp(socket, caller, handler, { clock: this.#clock, maxHeaderBytes: this.#maxHeaderBytes });
    const counters = countersOf(socket);
    const closed = Promise.withResolvers<void>();
    this.#open.set(served, closed.promise);
    this.#stats.opened(counters);
    socket.once('close', () => {
      this.#open.delete(served);
      this.#stats.closed(counters);
      closed.resolve();
    });
    return served;
  }

  /** Ends the open connections gracefully, after their requests in progress have finished. */
  drain(): void {
    for (const served of this.#open.keys()) served.drain();
  }

  async whenClosed(): Promise<void> {
    await Promise.all(this.#open.values());
  }
}
