import type { Socket } from 'node:net';
import type { Clock, Logger } from '@lictor/base';
import { ThreadPool, type Threads } from '@lictor/base/system';
import { CounterTable } from '@lictor/traffic/internal';
import type { ProxyOptions } from '../options.ts';
import { createShedder } from '../sockets/shed.ts';
import { Replicas } from './replicas.ts';
import { WorkerLink } from './worker-link.ts';

/** A thread gets no new connections while it is busier than another by this share of its time, however few it has. */
const MAX_LOAD_GAP = 0.4;

/**
 * The worker threads of a process, which serve connections for all of its proxies beside the main thread.
 *
 * 1. The main thread keeps the listening sockets, and accepts and counts every connection. It chooses the thread for each.
 * 2. Each worker has a replica of each proxy, which gets the same snapshots.
 * 3. What limits, retry budgets and ejections read is in one table that all threads share.
 */
export class ProxyThreads {
  readonly #clock: Clock;
  readonly #table = new CounterTable();
  readonly #pool: ThreadPool<WorkerLink>;
  readonly #proxies = new Set<Replicas>();
  readonly #shed = createShedder();
  readonly #inMain = new Set<Socket>();
  #lastProxyId = 0;
  #acceptedSinceSample = 0;

  constructor(threads: Threads, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock;
    this.#pool = new ThreadPool({
      threads,
      clock,
      logger,
      mainServes: true,
      open: (port) => new WorkerLink(port, this.#table, { clock, logger }),
      hasWorkForThreads: () => this.#hasWorkForThreads(),
      onChange: () => {
        for (const proxy of this.#proxies) proxy.openMissing();
      },
    });
  }

  start(): void {
    this.#pool.start();
  }

  /** Ends the threads at once. The proxies drain their connections when they stop. */
  stop(): Promise<void> {
    return this.#pool.stop();
  }

  /** Lets the threads serve a proxy, until the result is closed. */
  add(options: ProxyOptions): Replicas {
    const id = ++this.#lastProxyId;
    const replicas: Replicas = new Replicas(id, options, this.#table.within(String(id)), {
      clock: this.#clock,
      shed: this.#shed,
      workers: () => this.#pool.workers,
      choose: (socket, canServe) => this.#choose(socket, canServe),
      onClosed: () => void this.#proxies.delete(replicas),
    });
    this.#proxies.add(replicas);
    return replicas;
  }

  /** Chooses the thread with the fewest connections. A worker wins a tie, because the main thread has other work too. */
  #choose(socket: Socket, canServe: (link: WorkerLink) => boolean): WorkerLink | undefined {
    const pool = this.#pool;
    const isNew = !this.#inMain.delete(socket);
    const connectionsOf = (link: WorkerLink | undefined): number => link?.connections ?? this.#inMain.size;
    const able = [...pool.workers.filter(canServe), undefined];
    const maxLoad = Math.min(...able.map((link) => pool.loadOf(link))) + MAX_LOAD_GAP;
    const chosen = able
      .filter((link) => pool.loadOf(link) <= maxLoad)
      .reduce((best, link) => (connectionsOf(link) < connectionsOf(best) ? link : best));
    this.#acceptedSinceSample++;
    if (chosen === undefined) this.#inMain.add(socket);
    if (chosen === undefined && isNew) socket.once('close', () => this.#inMain.delete(socket));
    return chosen;
  }

  /** A load on a single connection, or on connections that cannot be shed, is none for another thread. */
  #hasWorkForThreads(): boolean {
    const accepted = this.#acceptedSinceSample;
    this.#acceptedSinceSample = 0;
    if (accepted > 1 || this.#pool.workers.some(({ connections }) => connections > 0)) return true;
    const sheddable = this.#proxies.values().flatMap((proxy) => proxy.sheddable());
    return this.#inMain.size > 1 && sheddable.drop(1).next().done !== true;
  }
}
