import { type Random, randomInteger } from '@lictor/base';
import type { VirtualTime } from '@lictor/base/testing';
import type { Address } from '../swim/index.ts';

export interface NetworkOptions {
  /** The probability that a datagram is lost. */
  readonly lossRate: number;
  /** The probability that a datagram is delayed by seconds. */
  readonly lateRate: number;
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
}

export const FAST_NETWORK: NetworkOptions = { lossRate: 0, lateRate: 0, minDelayMs: 0.2, maxDelayMs: 2 };

const MAX_LATE_MS = 6000;

/** A network that loses and reorders datagrams. Streams are slower but arrive unless the path is cut. */
export class SimNetwork {
  readonly #time: VirtualTime;
  readonly #random: Random;
  #options: NetworkOptions;
  /** The side of each address in a partition; 0 by default. Only addresses of the same side reach each other. */
  readonly #sides = new Map<Address, number>();
  readonly #noDatagrams = new Set<Address>();

  constructor(time: VirtualTime, random: Random, options: NetworkOptions) {
    this.#time = time;
    this.#random = random;
    this.#options = options;
  }

  /** Stops the loss and the long delays of datagrams. */
  calm(): void {
    this.#options = { ...this.#options, lossRate: 0, lateRate: 0 };
  }

  partition(side: number, addresses: readonly Address[]): void {
    for (const address of addresses) this.#sides.set(address, side);
  }

  heal(): void {
    this.#sides.clear();
    this.#noDatagrams.clear();
  }

  /** Blocks datagrams to this address, like a firewall that only allows streams. */
  blockDatagrams(address: Address): void {
    this.#noDatagrams.add(address);
  }

  isOpen(from: Address, to: Address): boolean {
    return (this.#sides.get(from) ?? 0) === (this.#sides.get(to) ?? 0);
  }

  datagram(from: Address, to: Address, deliver: () => void): void {
    if (this.#random.float() < this.#options.lossRate || this.#noDatagrams.has(to)) return;
    const lateMs = this.#random.float() < this.#options.lateRate ? this.#random.float() * MAX_LATE_MS : 0;
    this.#time.at(this.#delayMs() + lateMs, () => {
      if (this.isOpen(from, to)) deliver();
    });
  }

  /** Opens a connection and sends a message: two one-way delays, and more for each lost packet. */
  stream(from: Address, to: Address, deliver: () => void, fail: () => void): void {
    const retries = this.#random.float() < this.#options.lossRate ? 1 + randomInteger(this.#random, 2) : 0;
    this.#time.at(2 * this.#delayMs() + retries * 200, () => {
      if (this.isOpen(from, to)) deliver();
      else fail();
    });
  }

  #delayMs(): number {
    const { minDelayMs, maxDelayMs } = this.#options;
    return minDelayMs + this.#random.float() * (maxDelayMs - minDelayMs);
  }
}
