import { randomInteger } from '@lictor/base';
import { type Random, randomUuid } from '@lictor/protocol';
import type { DiskFault, DiskDeps } from '../disk/disk-deps.ts';
import { VirtualFiles } from '../disk/virtual-files.ts';
import { VirtualLogDisk } from '../disk/virtual-log-disk.ts';
import { createMachineClock, type MachineClock } from '../time/server-clock.ts';
import type { Owner, Scheduler } from '../time/scheduler.ts';

export interface DiskTiming {
  /** The maximum duration of one disk operation. */
  readonly diskMs: number;
}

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
  #faults: DiskFault[] = [];

  constructor(slot: number, random: Random, maxDrift: number, { diskMs }: DiskTiming) {
    this.slot = slot;
    this.name = `server-${slot}`;
    this.#random = random;
    this.clock = createMachineClock(random, maxDrift);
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
      takeFault: () => this.#faults.shift(),
    };
  }

  stall(untilMs: number): void {
    this.#stalledUntilMs = untilMs;
  }

  /** Whether the process has had a disk fault or will have one, so that its errors are expected. */
  hasFaults = false;

  /** Makes the next write operations fail. */
  fail(fault: DiskFault): void {
    this.hasFaults = true;
    this.#faults = Array.from({ length: 1 + randomInteger(this.#random, 3) }, () => fault);
  }

  /** Starts a new process, which is not affected by earlier faults. */
  begin(): void {
    this.hasFaults = this.#faults.length > 0;
  }

  repair(): void {
    this.#faults = [];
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
