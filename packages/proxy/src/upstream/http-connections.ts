import type { Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import { isMovable } from '@lictor/base/system';
import { type HeaderLimit, type HttpHandler, type RelayCounters, type ServedConnection, serveHttp } from '@lictor/traffic/internal';
import { countersOf, type ListenerStats } from '../observe/listener-stats.ts';
import type { Shed } from '../sockets/shed.ts';

interface OpenConnection {
  readonly socket: Socket;
  readonly counters: RelayCounters;
  /** Resolves when the connection has closed or has left this thread. */
  readonly ended: PromiseWithResolvers<void>;
}

/** The local application's connections to one upstream listener that are served as HTTP. */
export class HttpConnections {
  readonly #clock: Clock;
  readonly #stats: ListenerStats;
  readonly #maxHeaderBytes: HeaderLimit | undefined;
  readonly #open = new Map<ServedConnection, OpenConnection>();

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
    this.#open.set(served, { socket, counters, ended: Promise.withResolvers() });
    this.#stats.opened(counters);
    socket.once('close', () => this.#forget(served, counters));
    return served;
  }

  /** Ends the open connections gracefully, after their requests in progress have finished. */
  drain(): void {
    for (const served of this.#open.keys()) served.drain();
  }

  /**
   * An application need not expect that its connection ends, so only those are shed that can move between two requests.
   * @param moveIdle Returns whether another thread has taken the socket's connection
   */
  *sheddable(moveIdle: (socket: Socket) => boolean): Generator<Shed> {
    for (const [served, { socket, counters }] of this.#open) {
      const take = (): boolean => {
        // A socket loses its counts with its connection.
        const lastCounts = { ...counters };
        const hasMoved = isMovable(socket) && moveIdle(socket);
        if (hasMoved) this.#forget(served, lastCounts);
        return hasMoved;
      };
      if (served.offer !== undefined && socket.remoteAddress !== undefined) yield () => served.offer?.(take);
    }
  }

  async whenClosed(): Promise<void> {
    await Promise.all(this.#open.values().map(({ ended }) => ended.promise));
  }

  #forget(served: ServedConnection, lastCounts: RelayCounters): void {
    const connection = this.#open.get(served);
    if (connection === undefined) return;
    this.#open.delete(served);
    this.#stats.closed(connection.counters, lastCounts);
    connection.ended.resolve();
  }
}
