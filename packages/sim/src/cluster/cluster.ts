import { messageOf, type Random } from '@lictor/base';
import { Secret } from '@lictor/protocol/internal';
import { createServerConfig, DEFAULT_ACL_CONFIG, type ServerConfig } from '@lictor/server/internal';
import type { FaultPlan } from '../fault-plan.ts';
import { rpcAddressOf } from '../network/virtual-network.ts';
import type { Scheduler } from '../time/scheduler.ts';
import { Machine } from './machine.ts';
import { type ProcessDeps, ServerProcess } from './process.ts';

export const ELECTION_TIMEOUT_MS = 1000;
export const RAFT_TIMING = { heartbeatMs: 100, electionTimeoutMs: ELECTION_TIMEOUT_MS, leaseMs: 500 } as const;
export const HOLD_MS = 7000;
export const MANAGEMENT_TOKEN = new Secret('management');

export interface ClusterDeps extends Omit<ProcessDeps, 'failed'> {
  /** Called before the process starts. */
  created(process: ServerProcess): void;
  /** Called before the process is paused. */
  pausing(process: ServerProcess): void;
  report(what: string): void;
}

/** The machines and their server processes. */
export class Cluster {
  readonly machines: Machine[] = [];
  readonly #faultPlan: FaultPlan;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #deps: ClusterDeps & ProcessDeps;
  readonly #processes = new Map<Machine, ServerProcess>();
  /** Machines with unreadable data, which need new disks. */
  readonly destroyed = new Set<Machine>();
  /** Machines whose disks have lost bits since their server last ran. */
  readonly damaged = new Map<Machine, 'log' | 'snapshot'>();
  readonly #pauses = new Map<ServerProcess, { fromMs: number; toMs: number }[]>();
  crashes = 0;
  starts = 0;

  constructor(faultPlan: FaultPlan, deps: ClusterDeps) {
    this.#faultPlan = faultPlan;
    this.#scheduler = deps.network.scheduler;
    this.#random = deps.network.random;
    this.#deps = { ...deps, failed: (process, error) => this.#ended(process, error) };
  }

  addMachine(): Machine {
    const machine = new Machine(this.machines.length + 1, this.#random, this.#faultPlan);
    this.machines.push(machine);
    return machine;
  }

  processOf(machine: Machine): ServerProcess | undefined {
    const process = this.#processes.get(machine);
    return process?.isDead === true ? undefined : process;
  }

  get running(): readonly ServerProcess[] {
    return [...this.#processes.values()].filter(({ isDead }) => !isDead);
  }

  /** The servers that clients can reach. */
  get up(): readonly ServerProcess[] {
    return this.running.filter(({ isUp }) => isUp);
  }

  /** The leader. When several servers consider themselves leader, it is the one with the latest term. */
  get leader(): ServerProcess | undefined {
    const leaders = this.up.filter(({ server, isPaused }) => server.consensus.isLeader && !isPaused);
    return leaders.sort((left, right) => right.server.consensus.term - left.server.consensus.term)[0];
  }

  start(machine: Machine): void {
    if (this.processOf(machine) !== undefined || this.destroyed.has(machine)) return;
    this.starts++;
    machine.hasFaults = false;
    const process = new ServerProcess(machine, this.#configOf(machine), this.#deps);
    this.#processes.set(machine, process);
    this.#deps.created(process);
    this.#scheduler.note('start', machine.name, machine.nodeId.slice(0, 8));
    this.#scheduler.at(0, process, () => {
      process.server.start().then(
        () => this.#started(process),
        (thrown: unknown) => this.#ended(process, thrown),
      );
    });
  }

  kill(process: ServerProcess): void {
    if (process.isDead) return;
    this.crashes++;
    this.#scheduler.note('kill', process.machine.name);
    process.kill();
  }

  /** Starts the machine's server again after a random time. */
  restartLater(machine: Machine, withinMs = this.#faultPlan.downMs): void {
    this.#scheduler.at(20 + this.#random.float() * withinMs, undefined, () => this.start(machine));
  }

  /** Stops the server gracefully, as a signal does. */
  stop(process: ServerProcess): void {
    if (!process.isUp) return;
    process.isStopping = true;
    this.#scheduler.note('stop', process.machine.name);
    this.#scheduler.at(0, process, () => {
      process.server.stop().then(
        () => {
          process.end();
          this.restartLater(process.machine);
        },
        (thrown: unknown) => this.#deps.report(`${process.machine.name} could not be stopped: ${String(thrown)}`),
      );
    });
  }

  pause(process: ServerProcess, forMs: number): void {
    if (process.isDead || process.isPaused) return;
    this.#deps.pausing(process);
    process.isPaused = true;
    this.#scheduler.note('pause', process.machine.name, forMs);
    const pause = { fromMs: this.#scheduler.nowMs, toMs: Infinity };
    this.#pauses.set(process, [...(this.#pauses.get(process) ?? []), pause]);
    this.#scheduler.at(forMs, undefined, () => {
      pause.toMs = this.#scheduler.nowMs;
      if (!process.isDead) this.#scheduler.resume(process, this.#random.float() < 0.7);
    });
  }

  pausedSince(process: ServerProcess, sinceMs: number): number {
    const { nowMs } = this.#scheduler;
    const pauses = this.#pauses.get(process) ?? [];
    return pauses.reduce((sum, { fromMs, toMs }) => sum + Math.max(0, Math.min(toMs, nowMs) - Math.max(fromMs, sinceMs)), 0);
  }

  #started(process: ServerProcess): void {
    process.isStarted = true;
    const { machine } = process;
    // A server on a failing disk starts before it has read its log.
    if (process.isDead || process.server.consensus.logFault !== undefined) return;
    if (this.damaged.get(machine) === 'log') this.#deps.report(`${machine.name} has started although its log has lost a bit`);
    this.damaged.delete(machine);
    this.#scheduler.note('started', machine.name);
  }

  /** The start has failed, or the server has given up. Nothing else makes a supervisor start it again. */
  #ended(process: ServerProcess, thrown: unknown): void {
    if (process.isDead) return;
    const { machine } = process;
    const why = messageOf(thrown);
    this.#scheduler.note('ended', machine.name, why);
    process.end();
    if (machine.hasFaults && why.includes('disk fault') && !process.isStarted) this.restartLater(machine);
    else if (this.damaged.has(machine)) {
      this.damaged.delete(machine);
      this.destroyed.add(machine);
    } else this.#deps.report(`${machine.name} has ended: ${why}`);
  }

  #configOf(machine: Machine): ServerConfig {
    const { servers, snapshotEntries, snapshotIntervalMs, trailingEntries, hasMesh } = this.#faultPlan;
    return createServerConfig({
      nodeName: machine.name,
      nodeId: machine.nodeId,
      rpcAddress: rpcAddressOf(machine.slot),
      dataDir: '/data',
      isBootstrap: false,
      network: {
        rpcHost: '10.0.0.0',
        rpcPort: 8300,
        bootstrapExpect: machine.slot <= servers ? servers : 0,
        tls: null,
      },
      raftTiming: RAFT_TIMING,
      rpcHoldMs: HOLD_MS,
      connectEnabled: hasMesh,
      acl: hasMesh ? { ...DEFAULT_ACL_CONFIG, initialManagementToken: MANAGEMENT_TOKEN } : null,
      sessionTtlMinMs: 500,
      tombstoneTtlMs: 3000,
      tombstoneGranularityMs: 500,
      snapshotThreshold: snapshotEntries,
      snapshotIntervalMs,
      trailingLogs: trailingEntries,
    });
  }
}
