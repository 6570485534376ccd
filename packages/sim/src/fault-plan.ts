import { type Random, randomItem } from '@lictor/base';
import type { LinkConditions } from './network/links.ts';

/** The kinds and rates of faults in one simulation, drawn from its seed. Different mistakes show under different faults. */
export interface FaultPlan {
  readonly faultsMs: number;
  /** The number of servers that form the cluster, and of those that join later. */
  readonly servers: number;
  readonly newcomers: number;
  readonly links: LinkConditions;
  /** The maximum duration of one disk operation. */
  readonly diskMs: number;
  /** The maximum deviation of a clock's rate. */
  readonly drift: number;
  readonly faultEveryMs: number;
  readonly operatorEveryMs: number;
  /** The maximum time that a crashed server stays down. */
  readonly downMs: number;
  /** The probability that a new leader soon crashes or is cut off. */
  readonly leaderFaultRate: number;
  readonly snapshotEntries: number;
  readonly snapshotIntervalMs: number;
  readonly trailingEntries: number;
  readonly kvClients: number;
  readonly lockClients: number;
  readonly watchers: number;
  readonly thinkMs: number;
  /** The kinds of faults that can occur in this run. */
  readonly hasPowerCuts: boolean;
  readonly hasPartitions: boolean;
  readonly hasPauses: boolean;
  readonly hasDiskFaults: boolean;
  readonly hasBitRot: boolean;
  readonly hasMembershipChanges: boolean;
  readonly hasRestores: boolean;
  /** Whether ACLs, the CA and client agents run. They do not in a run with restores, which would replace their tokens and roots. */
  readonly hasMesh: boolean;
}

export function drawFaultPlan(random: Random): FaultPlan {
  const chance = (rate: number): boolean => random.float() < rate;
  const plan = {
    faultsMs: randomItem(random, [10_000, 15_000, 20_000]),
    servers: randomItem(random, [3, 3, 3, 4, 5]),
    newcomers: randomItem(random, [0, 0, 1]),
    links: {
      delayMs: randomItem(random, [1, 5, 30]),
      slowDelayMs: randomItem(random, [5, 50, 400]),
      lossRate: randomItem(random, [0, 0.02, 0.15]),
      isOrdered: chance(0.5),
      breakRate: randomItem(random, [0, 0.01, 0.05]),
    },
    diskMs: randomItem(random, [1, 4, 20, 60]),
    drift: randomItem(random, [0, 0.01, 0.1]),
    faultEveryMs: randomItem(random, [300, 800, 2000]),
    operatorEveryMs: randomItem(random, [500, 1000, 3000]),
    downMs: randomItem(random, [100, 1000, 4000]),
    leaderFaultRate: randomItem(random, [0, 0, 0.4]),
    snapshotEntries: randomItem(random, [20, 50, 200, 1000]),
    snapshotIntervalMs: randomItem(random, [0, 200, 2000]),
    trailingEntries: randomItem(random, [1, 10, 100]),
    kvClients: randomItem(random, [3, 6, 10]),
    lockClients: randomItem(random, [1, 2, 4]),
    watchers: randomItem(random, [1, 3, 5]),
    thinkMs: randomItem(random, [30, 100, 300]),
    hasPowerCuts: chance(0.5),
    hasPartitions: chance(0.7),
    hasPauses: chance(0.5),
    hasDiskFaults: chance(0.4),
    hasBitRot: chance(0.25),
    hasMembershipChanges: chance(0.4),
    hasRestores: chance(0.15),
  };
  return { ...plan, hasMesh: !plan.hasRestores && chance(0.4) };
}
