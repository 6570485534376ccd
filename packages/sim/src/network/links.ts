import type { Random } from '@lictor/base';

export interface LinkConditions {
  /** The maximum delay of most messages, and of one in ten. */
  readonly delayMs: number;
  readonly slowDelayMs: number;
  /** The rate of Raft messages that are lost or duplicated. Calls use connections, which can only break. */
  readonly lossRate: number;
  /** Whether the messages of one link keep their order. */
  readonly isOrdered: boolean;
  /** The rate of calls whose connection breaks. */
  readonly breakRate: number;
}

export const RELIABLE_LINKS: LinkConditions = { delayMs: 1, slowDelayMs: 1, lossRate: 0, isOrdered: true, breakRate: 0 };

/** The links between machines, which are identified by number: whether they are cut, and their delays. */
export class Links {
  readonly #random: Random;
  readonly #cut = new Set<number>();
  readonly #lastArrivalMs = new Map<number, number>();
  conditions: LinkConditions = RELIABLE_LINKS;

  constructor(random: Random) {
    this.#random = random;
  }

  isCut(from: number, to: number): boolean {
    return this.#cut.size > 0 && this.#cut.has(linkOf(from, to));
  }

  cut(from: number, to: number): void {
    this.#cut.add(linkOf(from, to));
  }

  heal(): void {
    this.#cut.clear();
  }

  reconnect(from: number, to: number): void {
    this.#cut.delete(linkOf(from, to));
  }

  delayMs(): number {
    const { delayMs, slowDelayMs } = this.conditions;
    return this.#random.float() * (this.#random.float() < 0.1 ? slowDelayMs : delayMs);
  }

  /** Returns the delay of the next Raft message, or undefined if it is lost. */
  messageDelayMs(from: number, to: number, nowMs: number): number | undefined {
    const { lossRate, isOrdered } = this.conditions;
    if (lossRate > 0 && this.#random.float() < lossRate) return undefined;
    const delayMs = this.delayMs();
    if (!isOrdered) return delayMs;
    const link = linkOf(from, to);
    const arrivalMs = Math.max(nowMs + delayMs, this.#lastArrivalMs.get(link) ?? 0);
    this.#lastArrivalMs.set(link, arrivalMs);
    return arrivalMs - nowMs;
  }
}

function linkOf(from: number, to: number): number {
  return from * 1024 + to;
}
