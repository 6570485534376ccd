import { type Random, randomInteger, randomItem } from '@lictor/base';
import { type Cluster, ELECTION_TIMEOUT_MS } from './cluster/cluster.ts';
import type { Machine } from './cluster/machine.ts';
import type { Operator } from './cluster/operator.ts';
import type { ServerProcess } from './cluster/process.ts';
import { DISK_FAULTS } from './disk/disk-deps.ts';
import type { FaultPlan } from './fault-plan.ts';
import type { Links } from './network/links.ts';
import type { Scheduler } from './time/scheduler.ts';

export interface FaultDeps {
  readonly cluster: Cluster;
  readonly operator: Operator;
  readonly links: Links;
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly faultPlan: FaultPlan;
  /** Replaces the whole state through this leader. */
  restore(leader: ServerProcess): void;
}

const WALL_JUMP_MS = 3_600_000;

/** Injects random faults into machines and their servers. */
export class Faults {
  readonly #deps: FaultDeps;
  isOver = false;

  constructor(deps: FaultDeps) {
    this.#deps = deps;
  }

  inject(): void {
    if (this.isOver) return;
    const { cluster, random, faultPlan } = this.#deps;
    const process = randomItem(random, cluster.running);
    const leader = random.float() < 0.4 ? (cluster.leader ?? process) : process;
    if (leader === undefined) return;
    const kinds: readonly (readonly [boolean, number, () => void])[] = [
      [true, 3, () => this.#kill(leader)],
      [true, 1, () => cluster.stop(leader)],
      [faultPlan.hasPowerCuts, 2, () => this.#powerCut()],
      [faultPlan.hasPartitions, 5, () => this.#partition(leader)],
      [faultPlan.hasPartitions, 3, () => this.#heal()],
      [faultPlan.hasPauses, 4, () => this.#pause(leader)],
      [faultPlan.hasDiskFaults, 2, () => this.#diskFault(leader.machine)],
      [faultPlan.hasBitRot, 2, () => this.#bitRot(leader)],
      [true, 1, () => this.#jumpClock(leader.machine)],
      [true, 2, () => this.#transfer()],
      [faultPlan.hasRestores, 8, () => cluster.leader !== undefined && this.#deps.restore(cluster.leader)],
    ];
    const possible = kinds.filter(([isPossible]) => isPossible);
    let dice = random.float() * possible.reduce((sum, [, weight]) => sum + weight, 0);
    for (const [, weight, act] of possible) {
      dice -= weight;
      if (dice < 0) return act();
    }
  }

  /** May soon kill a new leader or cut its links in one direction. */
  disturbLeader(process: ServerProcess): void {
    const { random, faultPlan, scheduler } = this.#deps;
    if (this.isOver || random.float() >= faultPlan.leaderFaultRate) return;
    const afterMs = random.float() < 0.3 ? 0 : random.float() * 200;
    const kind = randomInteger(random, 3);
    scheduler.at(afterMs, undefined, () => {
      if (this.isOver || process.isDead) return;
      if (kind === 0) this.#kill(process);
      else this.#isolate(process.machine, kind === 1 ? 'incoming' : 'outgoing');
    });
  }

  /** Pauses a server, usually for longer than the others need to elect a leader. */
  #pause(process: ServerProcess): void {
    const { cluster, random } = this.#deps;
    const leastMs = random.float() < 0.6 ? 1.5 * ELECTION_TIMEOUT_MS : 50;
    cluster.pause(random.float() < 0.5 ? (cluster.leader ?? process) : process, leastMs + random.float() * 2 * ELECTION_TIMEOUT_MS);
  }

  #kill(process: ServerProcess): void {
    const { cluster } = this.#deps;
    cluster.kill(process);
    cluster.restartLater(process.machine);
  }

  /** Kills several servers at the same moment: entries that only they had, and had not synced, are lost. */
  #powerCut(): void {
    for (const process of this.#deps.cluster.running) if (this.#deps.random.float() < 0.8) this.#kill(process);
  }

  #partition(process: ServerProcess): void {
    const { random, cluster, links, scheduler } = this.#deps;
    const dice = random.float();
    if (dice < 0.2) return this.#isolate(process.machine, 'both');
    if (dice < 0.35) return this.#isolate(process.machine, 'incoming');
    if (dice < 0.5) return this.#isolate(process.machine, 'outgoing');
    const side = new Set(cluster.machines.filter(() => random.float() < 0.5));
    const isOneWay = random.float() < 0.3;
    scheduler.note('partition', [...side].map(({ slot }) => slot).join(), isOneWay);
    links.heal();
    for (const from of cluster.machines) {
      for (const to of cluster.machines) {
        if (side.has(from) === side.has(to) || (isOneWay && side.has(to))) continue;
        links.cut(from.slot, to.slot);
      }
    }
  }

  /** Cuts the links from a machine, to it, or both for a while. */
  #isolate(machine: Machine, how: 'outgoing' | 'incoming' | 'both'): void {
    const { cluster, links, scheduler, random } = this.#deps;
    scheduler.note('isolate', machine.name, how);
    for (const { slot } of cluster.machines) {
      if (slot === machine.slot) continue;
      if (how !== 'incoming') links.cut(machine.slot, slot);
      if (how !== 'outgoing') links.cut(slot, machine.slot);
    }
    scheduler.at(random.float() * 5 * ELECTION_TIMEOUT_MS, undefined, () => {
      for (const { slot } of cluster.machines) {
        links.reconnect(machine.slot, slot);
        links.reconnect(slot, machine.slot);
      }
    });
  }

  #heal(): void {
    this.#deps.scheduler.note('heal');
    this.#deps.links.heal();
  }

  #diskFault(machine: Machine): void {
    const { random, scheduler } = this.#deps;
    const dice = random.float();
    scheduler.note('disk', machine.name, dice);
    if (dice < 0.4) machine.stall(scheduler.nowMs + random.float() * 3 * ELECTION_TIMEOUT_MS);
    else machine.fail(randomItem(random, DISK_FAULTS), scheduler.nowMs + random.float() * 6 * ELECTION_TIMEOUT_MS, dice < 0.75 ? 1 : 0.2);
  }

  /**
   * Kills a server and flips a bit of its acknowledged data. Only one server at a time is damaged, since the others must still have the
   * data.
   */
  #bitRot(process: ServerProcess): void {
    const { cluster, operator, random, scheduler } = this.#deps;
    const voters = cluster.leader?.server.consensus.configuration().Servers.filter(({ Voter }) => Voter) ?? [];
    const areThere = voters.every(({ ID }) => cluster.machines.some(({ nodeId }) => nodeId === ID));
    if (!operator.isFullyRepaired || voters.length < 3 || !areThere || !process.isUp) return;
    const { machine } = process;
    cluster.kill(process);
    const isSnapshot = random.float() < 0.3;
    const what = isSnapshot ? machine.snapshots.flip(random) : machine.log.flip(random);
    scheduler.note('bit rot', machine.name, what);
    if (what !== undefined) cluster.damaged.set(machine, isSnapshot ? 'snapshot' : 'log');
    cluster.restartLater(machine);
  }

  #jumpClock(machine: Machine): void {
    const byMs = Math.round((this.#deps.random.float() * 2 - 1) * WALL_JUMP_MS);
    this.#deps.scheduler.note('wall clock', machine.name, byMs);
    machine.clock.wallOffsetMs += byMs;
  }

  #transfer(): void {
    const { cluster, scheduler, random } = this.#deps;
    const { leader } = cluster;
    if (leader === undefined) return;
    const to = random.float() < 0.5 ? undefined : randomItem(random, cluster.machines)?.nodeId;
    scheduler.note('transfer', leader.machine.name, to);
    scheduler.at(0, leader, () => {
      leader.server.consensus.transferLeadership(to).then(
        () => scheduler.note('transferred'),
        () => scheduler.note('transfer failed'),
      );
    });
  }

  /** Ends all faults: every machine runs and is connected. */
  end(): void {
    const { cluster, links } = this.#deps;
    this.isOver = true;
    links.heal();
    for (const machine of cluster.machines) {
      machine.repair();
      machine.diskMs = 1;
      const process = cluster.processOf(machine);
      if (process?.isPaused === true) this.#deps.scheduler.resume(process, false);
      if (process === undefined) cluster.start(machine);
    }
  }
}
