import { type Random, randomUuid } from '@lictor/base';
import type { DiskDeps, DiskFault } from '../disk/disk-deps.ts';
import { VirtualFiles } from '../disk/virtual-files.ts';
import { VirtualLogDisk } from '../disk/virtual-log-disk.ts';
import type { FaultPlan } from '../fault-plan.ts';
import type { Owner, Scheduler } from '../time/scheduler.ts';
import { createMachineClock, type MachineClock } from '../time/server-clock.ts';

/** The part of a server that survives its process: a clock, disks, and the node id on them. */
export class Machine {
  readonly slot: number;
  readonly name: string;
  readonly clock: MachineClock;
  readonly log = new VirtualLogDisk();
  readonly snapshots = new VirtualFiles();
  readonly serverFiles = new VirtualFiles();
  readonly #random: Random;
  nodeId: string;
  diskMs: number;
  #stalledUntilMs = 0;
  #fault: { readonly code: DiskFault; readonly untilMs: number; readonly rate: number } | undefined;

  constructor(slot: number, random: Random, { drift, diskMs }: FaultPlan) {
    this.slot = slot;
    this.name = `server-${slot}`;
    this.#random = random;
    this.clock = createMachineClock(random, drift);
    this.nodeId = randomUuid(random);
    this.diskMs = diskMs;
  }

  diskDeps(scheduler: Scheduler, owner: Owner): DiskDeps {
    return {
      random: this.#random,
      wait: () => {
        const stallMs = Math.max(0, this.#stalledUntilMs - scheduler.nowMs);
        return scheduler.wait(stallMs + this.#random.float() * this.diskMs, owner);
      },
      takeFault: () => {
        const fault = this.#fault;
        if (fault === undefined || scheduler.nowMs >= fault.untilMs || this.#random.float() >= fault.rate) return undefined;
        this.hasFaults = true;
        return fault.code;
      },
    };
  }

  stall(untilMs: number): void {
    this.#stalledUntilMs = untilMs;
  }

  /** Whether the process has had a disk fault, so that its errors are expected. */
  hasFaults = false;

  /** Makes this share of the write operations fail for a while, in this process and in later ones. */
  fail(code: DiskFault, untilMs: number, rate: number): void {
    this.#fault = { code, untilMs, rate };
  }

  repair(): void {
    this.#fault = undefined;
    this.#stalledUntilMs = 0;
  }

  crash(): void {
    this.log.crash(this.#random);
    this.snapshots.crash(this.#random);
    this.serverFiles.crash(this.#random);
  }

  /** Replaces the disks by empty ones. The machine gets a new node id, since its old one may have voted. */
  replaceDisks(): void {
    this.log.wipe();
    this.snapshots.wipe();
    this.serverFiles.wipe();
    this.nodeId = randomUuid(this.#random);
  }
}
