import type { Server, Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import { type Clock, type Random, toError } from '@lictor/base';
import { attachSocket, detachSocket, SliceQueue } from '@lictor/base/system';
import { applyChange } from '@lictor/protocol/internal';
import { type Counters, CounterTable, ReadPacer } from '@lictor/traffic/internal';
import { containedSockets, runContained } from '../runtime/faults.ts';
import { ServiceProxy } from '../service-proxy.ts';
import { allClosed, listenerKey, type ListeningSockets } from '../sockets/listening-sockets.ts';
import { createShedder, type Shedder } from '../sockets/shed.ts';
import type { ReplicaCommand, ReplicaEvent, ReplicaSettings, WorkerCommand } from './messages.ts';
import { outputsOf, type ReplicaChannel } from './replica-deps.ts';
import { ReportQueue } from './report-queue.ts';
import { readMetrics } from './thread-metrics.ts';

interface ReplicaDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly counters: Counters;
  readonly reports: ReportQueue;
  readonly shed: Shedder;
}

/** A whole proxy in a worker thread. Its listeners have no sockets, and get the connections that the main thread has accepted. */
class Replica {
  readonly #proxy: number;
  readonly #deps: ReplicaDeps;
  readonly #channel: ReplicaChannel;
  readonly #enter: (work: () => void) => void;
  readonly #servers = new Map<string, Server>();
  /** The open connections, with their IDs in the main thread. */
  readonly #sockets = new Map<Socket, number>();
  #runtime!: ServiceProxy;
  #isRepeating = true;
  #isShared = false;

  constructor(proxy: number, settings: ReplicaSettings, deps: ReplicaDeps) {
    const { clock, random, counters, reports } = deps;
    const { service, options, isContained } = settings;
    this.#proxy = proxy;
    this.#deps = deps;
    this.#channel = {
      write: (output) => reports.addLine({ ...output, proxy }),
      emit: (event) => this.#emit(event),
      isRepeating: () => this.#isRepeating,
    };
    const pacer = new ReadPacer();
    const onFault = (error: unknown): void => this.#emit({ kind: 'fault', error: toError(error) });
    this.#enter = isContained ? (work) => runContained(onFault, () => pacer.run(work)) : (work) => work();
    const sockets = isContained ? containedSockets(this.#withoutSockets()) : this.#withoutSockets();
    const hosted = { ...outputsOf(this.#channel, settings, clock), clock, random, counters, sockets };
    this.#enter(() => {
      this.#runtime = new ServiceProxy(service, options, hosted, { onReady: () => this.#announce(), onFatal: () => undefined });
    });
  }

  handle(command: ReplicaCommand): void {
    this.#isRepeating = command.kind === 'update' || command.kind === 'token-refused';
    this.#enter(() => this.#apply(command));
    this.#isRepeating = false;
  }

  #apply(command: ReplicaCommand): void {
    const runtime = this.#runtime;
    switch (command.kind) {
      case 'update':
        if (command.config !== undefined) runtime.apply(command.config);
        return runtime.update(applyChange(runtime.context.snapshot, command.change));
      case 'token-refused':
        return runtime.tokenRefused(command.reason);
      case 'serve':
        return this.#serve(command.listener, command.id, attachSocket(command.connection));
      case 'shed':
        return this.#deps.shed(runtime.sheddable(), command.every);
      case 'measure':
        return void this.#measure();
      case 'drain':
        this.#isShared = command.isShared;
        return void this.#drain();
      case 'close':
        return void this.#close();
    }
  }

  #serve(listener: string, id: number, socket: Socket): void {
    this.#sockets.set(socket, id);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#deps.reports.add({ kind: 'connection-closed', id });
    });
    if (this.#servers.get(listener)?.emit('connection', socket) !== true) socket.destroy();
  }

  async #measure(): Promise<void> {
    const metrics = await new SliceQueue(this.#deps.clock).run(readMetrics(this.#runtime.context.telemetry.metrics()));
    this.#emit({ kind: 'metrics', metrics });
  }

  async #drain(): Promise<void> {
    this.#runtime.stopAccepting();
    const { connections } = this.#runtime;
    if (connections > 0) this.#channel.write({ kind: 'log', level: 'info', names: [], message: 'draining', fields: { connections } });
    await this.#runtime.whenDrained();
    this.#emit({ kind: 'drained' });
  }

  async #close(): Promise<void> {
    const { telemetry, meter } = this.#runtime.context;
    const closed = allClosed(this.#sockets.keys());
    try {
      this.#runtime.close();
    } finally {
      for (const socket of this.#sockets.keys()) socket.destroy();
    }
    await closed;
    await Promise.all([telemetry.stop(), meter.stop(), this.#measure()]);
    this.#emit({ kind: 'closed' });
  }

  #withoutSockets(): ListeningSockets {
    return {
      isShared: () => this.#isShared,
      moveIdle: (address, socket) => {
        this.#emit({
          kind: 'returned',
          listener: listenerKey(address),
          id: this.#sockets.get(socket) ?? 0,
          connection: detachSocket(socket),
        });
        socket.destroy();
        return true;
      },
      listen: async (server, address) => {
        const key = listenerKey(address);
        this.#servers.set(key, server);
        server.once('close', () => {
          if (this.#servers.get(key) === server) this.#servers.delete(key);
          this.#announce();
        });
        this.#announce();
      },
    };
  }

  #announce(): void {
    if (this.#runtime.context.isReady) this.#emit({ kind: 'listeners', listeners: [...this.#servers.keys()] });
  }

  #emit(event: ReplicaEvent): void {
    this.#deps.reports.add({ ...event, proxy: this.#proxy });
  }
}

/** The program of a proxy's worker thread. It runs a replica of each proxy of the process, as the main thread orders. */
export function serveReplicas(port: MessagePort, { clock, random }: { readonly clock: Clock; readonly random: Random }): void {
  const reports = new ReportQueue(port);
  const replicas = new Map<number, Replica>();
  const shed = createShedder();
  let table: CounterTable;
  port.on('message', (command: WorkerCommand) => {
    if (command.kind === 'start') table = new CounterTable(command.memory);
    else if (command.kind === 'next') reports.sendNext();
    else if (command.kind === 'open') {
      const counters = table.within(String(command.proxy));
      replicas.set(command.proxy, new Replica(command.proxy, command.settings, { clock, random, counters, reports, shed }));
    } else {
      replicas.get(command.proxy)?.handle(command);
      if (command.kind === 'close') replicas.delete(command.proxy);
    }
  });
}
