import { longestBackoffMs, type Random, randomInteger } from '@lictor/base';
import type { Instance, InstanceLoad } from '../balancer/instance.ts';

/** A failed instance is ejected for this long. The time doubles with each consecutive failure, up to the cap. */
const EJECTION_BASE_MS = 1000;
const EJECTION_CAP_MS = 30_000;

interface Entry extends InstanceLoad {
  instance: Instance;
  active: number;
  failures: number;
  ejectedUntilMs: number;
}

/**
 * Balances by the power of two random choices (Mitzenmacher 2001), comparing active streams per weight, and ejects instances that
 * fail. It reads no clock: times are arguments.
 *
 * 1. An ejected instance is picked only when no healthy one is left; the one whose ejection ends first comes first.
 * 2. A tier gets traffic only while no earlier tier has a healthy instance left.
 * 3. Load and failures of an instance survive an update that keeps its id and address.
 *
 * @deprecated Lictor does not use it. `@lictor/sdk/connect` balances calls by the resolver's policy and the passive health check.
 */
export class Balancer {
  readonly #random: Random;
  #entries = new Map<string, Entry>();
  #tiers: Entry[][] = [];

  constructor(random: Random) {
    this.#random = random;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Replaces the instances. The tiers come in the order of preference, and an instance that is in several belongs to the first. */
  update(...tiers: readonly (readonly Instance[])[]): void {
    const next = new Map<string, Entry>();
    this.#tiers = tiers.map((instances) =>
      instances.flatMap((instance) => {
        if (next.has(instance.id)) return [];
        const known = this.#entries.get(instance.id);
        const isKnown = known !== undefined && sameAddress(known.instance, instance);
        const entry = isKnown ? Object.assign(known, { instance }) : { instance, active: 0, failures: 0, ejectedUntilMs: 0 };
        next.set(instance.id, entry);
        return entry;
      }),
    );
    this.#entries = next;
  }

  /** Returns undefined when the ids of all instances are in `tried`. */
  pick(nowMs: number, tried: ReadonlySet<string>): Instance | undefined {
    const isUntried = ({ instance }: Entry): boolean => tried.size === 0 || !tried.has(instance.id);
    const isUsable = (entry: Entry): boolean => entry.ejectedUntilMs <= nowMs && isUntried(entry);
    const tier = this.#tiers.find((entries) => entries.some(isUsable));
    if (tier === undefined) return earliestToReturn(this.#tiers.flat().filter(isUntried))?.instance;
    const healthy = tier.every(isUsable) ? tier : tier.filter(isUsable);
    if (healthy.length === 1) return healthy[0]?.instance;
    const first = this.#choose(healthy);
    const second = this.#chooseOther(healthy, first);
    return lessLoaded(first, second)?.instance;
  }

  loadOf(instance: Instance): InstanceLoad | undefined {
    return this.#entries.get(instance.id);
  }

  started(instance: Instance): void {
    const entry = this.#entries.get(instance.id);
    if (entry !== undefined) entry.active++;
  }

  finished(instance: Instance): void {
    const entry = this.#entries.get(instance.id);
    if (entry !== undefined && entry.active > 0) entry.active--;
  }

  succeeded(instance: Instance): void {
    const entry = this.#entries.get(instance.id);
    if (entry === undefined) return;
    entry.failures = 0;
    entry.ejectedUntilMs = 0;
  }

  failed(instance: Instance, nowMs: number): void {
    const entry = this.#entries.get(instance.id);
    if (entry === undefined) return;
    entry.failures++;
    entry.ejectedUntilMs = nowMs + longestBackoffMs({ firstMs: EJECTION_BASE_MS, maxMs: EJECTION_CAP_MS }, entry.failures);
  }

  #choose(entries: readonly Entry[]): Entry | undefined {
    return entries[randomInteger(this.#random, entries.length)];
  }

  #chooseOther(entries: readonly Entry[], first: Entry | undefined): Entry | undefined {
    const index = randomInteger(this.#random, entries.length - 1);
    return entries[index] === first ? entries[entries.length - 1] : entries[index];
  }
}

function sameAddress(a: Instance, b: Instance): boolean {
  return a.host === b.host && a.port === b.port && a.service === b.service;
}

/** Compares (active + 1) / weight without dividing. */
function lessLoaded(a: Entry | undefined, b: Entry | undefined): Entry | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return (a.active + 1) * b.instance.weight <= (b.active + 1) * a.instance.weight ? a : b;
}

function earliestToReturn(entries: readonly Entry[]): Entry | undefined {
  let first: Entry | undefined;
  for (const entry of entries) if (first === undefined || entry.ejectedUntilMs < first.ejectedUntilMs) first = entry;
  return first;
}
