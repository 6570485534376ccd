import { type Random, randomItem } from '@lictor/base';

/** The kinds and rates of faults in one simulation, drawn from its seed. Different mistakes show under different faults. */
export interface FaultPlan {
  /** The maximum delay of most messages, and of one in ten. */
  readonly delayMs: number;
  readonly slowDelayMs: number;
  readonly lossRate: number;
  readonly diskMs: number;
  /** The maximum time that a crashed server stays down. */
  readonly downMs: number;
  readonly faultEveryMs: number;
  /** The probability that a new leader, or one that changes the membership, crashes soon after. */
  readonly leaderCrashRate: number;
  /** The size limit of an append. A small one sends missing entries one by one, which exposes the intermediate states of a log. */
  readonly maxAppendBytes: number;
  /** Ends the faults in the middle of a leadership transfer. */
  readonly endsInTransfer: boolean;
}

export const NO_FAULTS: FaultPlan = {
  delayMs: 5,
  slowDelayMs: 5,
  lossRate: 0,
  diskMs: 4,
  downMs: 100,
  faultEveryMs: 1000,
  leaderCrashRate: 0,
  maxAppendBytes: 256,
  endsInTransfer: false,
};

export function drawFaultPlan(random: Random): FaultPlan {
  return {
    delayMs: randomItem(random, [3, 5, 40]),
    slowDelayMs: randomItem(random, [20, 100, 500]),
    lossRate: random.float() * 0.2,
    diskMs: randomItem(random, [4, 4, 60, 150]),
    downMs: randomItem(random, [20, 500, 2000]),
    faultEveryMs: randomItem(random, [150, 500, 900]),
    leaderCrashRate: randomItem(random, [0, 0.5, 0.9]),
    maxAppendBytes: randomItem(random, [64, 64, 256]),
    endsInTransfer: randomItem(random, [false, true]),
  };
}
