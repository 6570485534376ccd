import type { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import { type Clock, type Logger, sleep } from '@lictor/base';
import { attachSocket, detachSocket, type ThreadWork } from '@lictor/base/system';
import type { CounterTable, TableMemory } from '@lictor/traffic/internal';
import type { WorkerCommand, ReplicaEvent, ReplicaCommand, ReplicaOutput, ReplicaSettings, WorkerReport } from './messages.ts';
import type { ThreadMetrics } from './thread-metrics.ts';

/** A retiring thread is told this often to shed its connections, because one that was in its handshake could not be shed before. */
const RETIRE_ROUND_MS = 1000;

/** The proxy that a replica belongs to. */
export interface ReplicaOwner {
  onReport(report: ReplicaOutput | Extract<ReplicaEvent, { kind: 'traffic' | 'fault' }>): void;
  /** The replica can serve connections for the first time. */
  onServing(replica: RemoteReplica): void;
  /** Takes back a connection. Its listener counts it as open until `placeholder` closes. */
  onReturned(listener: string, socket: Socket, placeholder: Socket): void;
  onEnd(replica: RemoteReplica): void;
}

/** The main thread's end of one worker thread. */
export class WorkerLink implements ThreadWork {
  readonly #port: MessagePort;
  readonly #table: CounterTable;
  readonly #memory: TableMemory;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  readonly #replicas = new Map<number, RemoteReplica>();
  /** The sockets whose connections the thread serves. Their listeners count them until they are destroyed, so their limits hold for all. */
  readonly #placeholders = new Map<number, Socket>();
  #lastId = 0;

  constructor(port: MessagePort, table: CounterTable, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#port = port;
    this.#table = table;
    this.#memory = table.memoryForThread();
    this.#deps = deps;
    port.on('message', (reports: readonly WorkerReport[]) => {
      this.#post({ kind: 'next' });
      for (const report of reports) this.#receive(report);
    });
    this.#post({ kind: 'start', memory: this.#memory });
  }

  get connections(): number {
    return this.#placeholders.size;
  }

  open(proxy: number, settings: ReplicaSettings, owner: ReplicaOwner): RemoteReplica {
    const replica = new RemoteReplica((command) => this.#post({ ...command, proxy }), owner);
    this.#replicas.set(proxy, replica);
    this.#post({ kind: 'open', proxy, settings });
    return replica;
  }

  serve(proxy: number, listener: string, socket: Socket): void {
    const id = ++this.#lastId;
    const connection = detachSocket(socket);
    this.#placeholders.set(id, socket);
    this.#port.postMessage({ kind: 'serve', proxy, listener, id, connection } satisfies WorkerCommand, [connection]);
  }

  /** Sheds the connections that can be shed, and waits for the others however long they last. */
  async drain(): Promise<void> {
    while (this.#placeholders.size > 0) {
      for (const replica of this.#replicas.values()) replica.send({ kind: 'shed', every: 1 });
      await sleep(this.#deps.clock, RETIRE_ROUND_MS);
    }
    await Promise.all(this.#replicas.values().map((replica) => replica.close()));
  }

  onEnd(): void {
    this.#table.release(this.#memory);
    for (const id of this.#placeholders.keys()) this.#receive({ kind: 'connection-closed', id });
    for (const proxy of this.#replicas.keys()) this.#receive({ kind: 'closed', proxy });
  }

  #receive(report: WorkerReport): void {
    if (report.kind === 'lost') return this.#deps.logger.warn('a worker thread lost log lines', { lines: report.lines });
    if (report.kind === 'connection-closed') {
      this.#placeholders.get(report.id)?.destroy();
      return void this.#placeholders.delete(report.id);
    }
    const replica = this.#replicas.get(report.proxy);
    if (report.kind === 'returned') {
      const [socket, placeholder] = [attachSocket(report.connection), this.#placeholders.get(report.id)];
      return placeholder === undefined || replica === undefined
        ? void socket.destroy()
        : replica.owner.onReturned(report.listener, socket, placeholder);
    }
    replica?.receive(report);
    if (report.kind === 'closed') this.#replicas.delete(report.proxy);
  }

  #post(command: WorkerCommand): void {
    this.#port.postMessage(command);
  }
}

/** The main thread's end of one replica. Its promises also resolve when the thread dies. */
export class RemoteReplica {
  readonly send: (command: ReplicaCommand) => void;
  readonly owner: ReplicaOwner;
  /** The listeners whose connections it can serve. Undefined until it is ready. */
  listeners: ReadonlySet<string> | undefined;
  metrics: ThreadMetrics = new Map();
  readonly #drained = Promise.withResolvers<void>();
  readonly #closed = Promise.withResolvers<void>();
  #measured: PromiseWithResolvers<void> | undefined;

  constructor(send: (command: ReplicaCommand) => void, owner: ReplicaOwner) {
    this.send = send;
    this.owner = owner;
  }

  /** Resolves when `metrics` is current. */
  measure(): Promise<void> {
    if (this.#measured === undefined) this.send({ kind: 'measure' });
    return (this.#measured ??= Promise.withResolvers()).promise;
  }

  drain(isShared: boolean): Promise<void> {
    this.send({ kind: 'drain', isShared });
    return this.#drained.promise;
  }

  /** Closes its connections, and resolves when it has reported all that it has counted. */
  close(): Promise<void> {
    this.send({ kind: 'close' });
    return this.#closed.promise;
  }

  receive(report: ReplicaOutput | Exclude<ReplicaEvent, { kind: 'returned' }>): void {
    switch (report.kind) {
      case 'listeners': {
        const isFirst = this.listeners === undefined;
        this.listeners = new Set(report.listeners);
        if (isFirst) this.owner.onServing(this);
        return;
      }
      case 'metrics':
        this.metrics = report.metrics;
        this.#measured?.resolve();
        this.#measured = undefined;
        return;
      case 'drained':
        return this.#drained.resolve();
      case 'closed':
        this.owner.onEnd(this);
        for (const each of [this.#measured, this.#drained, this.#closed]) each?.resolve();
        return;
      default:
        return this.owner.onReport(report);
    }
  }
}
