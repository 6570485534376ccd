import { type Logger, seededRandom, silentMetrics } from '@lictor/base';
import { DiskLogStore, FileSnapshotStore, type LogStore } from '@lictor/raft/internal';
import { createServer, type Server, type ServerConfig } from '@lictor/server/internal';
import { serverNetwork } from '../network/server-network.ts';
import { createHost, detach, type Host, type VirtualNetwork } from '../network/virtual-network.ts';
import type { Event, Owner } from '../time/scheduler.ts';
import { ServerClock } from '../time/server-clock.ts';
import type { Machine } from './machine.ts';

export interface ProcessDeps {
  readonly network: VirtualNetwork;
  readonly logger: Logger;
  /** Observes what is written to the log. */
  watchLog(process: ServerProcess, log: LogStore): LogStore;
  /** The server has given up, which ends its process. */
  failed(process: ServerProcess, error: Error): void;
}

/** One run of a server: production code from its start to its end. */
export class ServerProcess implements Owner {
  readonly ordinal: number;
  readonly machine: Machine;
  readonly nodeId: string;
  readonly startedMs: number;
  readonly host: Host;
  readonly server: Server;
  readonly clock: ServerClock;
  readonly #network: VirtualNetwork;
  isDead = false;
  isPaused = false;
  held: Event[] = [];
  /** The server has reported a successful start. */
  isStarted = false;
  /** When a write of the log has failed, as its disk shows it; undefined once the log has been read again. */
  logFailedMs: number | undefined;
  /** When the process has ended. */
  endedMs = Infinity;
  #outdatedMs = -Infinity;
  #wasOutdated = false;
  isStopping = false;

  constructor(machine: Machine, config: ServerConfig, deps: ProcessDeps) {
    const { network } = deps;
    const { scheduler, random } = network;
    this.ordinal = ++scheduler.owners;
    this.machine = machine;
    this.nodeId = machine.nodeId;
    this.startedMs = scheduler.nowMs;
    this.#network = network;
    this.host = createHost(machine.slot, machine.nodeId, this);
    this.clock = new ServerClock(machine.clock, scheduler, this, random);
    const logger = deps.logger.named(machine.name);
    const disk = machine.diskDeps(scheduler, this);
    this.server = createServer(config, {
      clock: this.clock,
      random: seededRandom(Math.floor(random.float() * 2 ** 32)),
      logger,
      metrics: silentMetrics,
      onFailure: (error) => deps.failed(this, error),
      storage: {
        log: deps.watchLog(this, this.#watchFailures(new DiskLogStore(machine.log.open(disk)))),
        snapshots: new FileSnapshotStore(machine.snapshots.open(disk), logger),
        files: machine.serverFiles.open(disk),
      },
      network: serverNetwork(network, this.host, config, { clock: this.clock, logger }),
    });
    this.server.consensus.onLeaderChange(() => this.wasOutdatedSince(0));
    this.server.store.onCommit(() => this.wasOutdatedSince(0));
  }

  /** Whether the server may have passed stale reads to others since then, because its log had failed. */
  wasOutdatedSince(sinceMs: number): boolean {
    const isOutdated = this.server.consensus.isOutdated === true || this.logFailedMs !== undefined;
    if (isOutdated || this.#wasOutdated) this.#outdatedMs = this.#network.scheduler.nowMs;
    this.#wasOutdated = isOutdated;
    return this.#outdatedMs >= sinceMs;
  }

  #watchFailures(log: LogStore): LogStore {
    const note = (thrown: unknown): never => {
      this.logFailedMs ??= this.#network.scheduler.nowMs;
      throw thrown;
    };
    return {
      load: async () => {
        const stored = await log.load();
        this.logFailedMs = undefined;
        return stored;
      },
      write: (batch) => log.write(batch).catch(note),
      trim: (index) => log.trim(index).catch(note),
      clear: () => log.clear().catch(note),
      close: () => log.close(),
    };
  }

  /** Whether clients can reach the server. */
  get isUp(): boolean {
    return this.isStarted && !this.isDead && !this.isStopping;
  }

  /** Kills the process, together with a power cut. */
  kill(): void {
    if (this.isDead) return;
    this.end();
    this.held = [];
    this.machine.crash();
  }

  /** The process has ended by itself, and all its writes are complete. */
  end(): void {
    if (this.isDead) return;
    this.isDead = true;
    this.endedMs = this.#network.scheduler.nowMs;
    detach(this.#network, this.host);
  }
}
