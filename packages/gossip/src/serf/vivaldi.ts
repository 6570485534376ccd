import type { Random } from '@lictor/base';
import type { Coordinate } from '../types.ts';

/** A limit in seconds that no real round trip on Earth reaches, so a larger coordinate is wrong or forged. */
const MAX_COMPONENT = 100;
const DIMENSIONS = 8;
/** The smallest possible delay of an access link, in seconds. */
export const MIN_HEIGHT = 10e-6;
export const MAX_ERROR = 1.5;

export const ORIGIN: Coordinate = Object.freeze({
  vec: Object.freeze(Array.from({ length: DIMENSIONS }, () => 0)),
  error: MAX_ERROR,
  adjustment: 0,
  height: MIN_HEIGHT,
});

/** How strongly one measurement changes the error and the position (Vivaldi 3.4, c_e and c_c). */
const ERROR_GAIN = 0.25;
const POSITION_GAIN = 0.25;
/** Smaller values, in seconds, are treated as zero. */
const ZERO_THRESHOLD = 1e-6;
/** The adjustment is the mean of this many measurements (Ledlie and others, 4.2). */
const ADJUSTMENT_WINDOW = 20;
/** The median of this many recent measurements to a member is used (Ledlie and others, 4.1). */
const LATENCY_FILTER = 3;
/**
 * The distance from the origin, in seconds, at which gravity becomes strong. Gravity keeps the whole pool from drifting away (Ledlie and
 * others, 4.3).
 */
const GRAVITY_RHO = 150;
/** Longer measurements are ignored. In seconds. */
const MAX_RTT = 10;

/** This member's network coordinate. Each measured round-trip time moves it like a spring (Dabek, Cox, Kaashoek, Morris 2004). */
export class Vivaldi {
  readonly #random: Random;
  #coordinate: Coordinate = ORIGIN;
  readonly #latencies = new Map<string, number[]>();
  readonly #adjustments: number[] = Array.from({ length: ADJUSTMENT_WINDOW }, () => 0);
  #nextAdjustment = 0;
  /** The number of times that the coordinate became implausible and was reset. */
  resets = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  get coordinate(): Coordinate {
    return this.#coordinate;
  }

  /** Updates the coordinate by a round-trip time to `node`, whose coordinate is `other`. @returns whether the measurement was plausible */
  update(node: string, other: Coordinate, rttSeconds: number): boolean {
    if (!isPlausible(other) || !(rttSeconds >= 0 && rttSeconds <= MAX_RTT)) return false;
    const rtt = Math.max(ZERO_THRESHOLD, this.#filter(node, rttSeconds));
    this.#spring(other, rtt);
    this.#adjust(other, rtt);
    this.#gravity();
    if (!isPlausible(this.#coordinate)) {
      this.#coordinate = ORIGIN;
      this.resets++;
    }
    return true;
  }

  forget(node: string): void {
    this.#latencies.delete(node);
  }

  #filter(node: string, rtt: number): number {
    const recent = [...(this.#latencies.get(node) ?? []), rtt].slice(-LATENCY_FILTER);
    this.#latencies.set(node, recent);
    const sorted = recent.toSorted((one, other) => one - other);
    return sorted[Math.floor(sorted.length / 2)] ?? rtt;
  }

  #spring(other: Coordinate, rtt: number): void {
    const expected = distance(this.#coordinate, other);
    const relativeError = Math.abs(expected - rtt) / rtt;
    const total = Math.max(ZERO_THRESHOLD, this.#coordinate.error + other.error);
    // A coordinate with a small error moves little, and most towards peers with a small error.
    const weight = this.#coordinate.error / total;
    const error = Math.min(MAX_ERROR, ERROR_GAIN * weight * relativeError + this.#coordinate.error * (1 - ERROR_GAIN * weight));
    this.#coordinate = { ...this.#push(POSITION_GAIN * weight * (rtt - expected), other), error };
  }

  /** Moves `force` seconds away from `other`. Two members at the same place separate in a random direction. */
  #push(force: number, other: Coordinate): Coordinate {
    const own = this.#coordinate;
    const apart = difference(own.vec, other.vec);
    const length = magnitude(apart);
    const isApart = length > ZERO_THRESHOLD;
    const direction = isApart ? apart.map((value) => value / length) : this.#randomDirection();
    const vec = own.vec.map((value, dimension) => value + (direction[dimension] ?? 0) * force);
    const grown = isApart ? ((own.height + other.height) * force) / length + own.height : own.height;
    return { ...own, vec, height: Math.max(MIN_HEIGHT, grown) };
  }

  #randomDirection(): number[] {
    const vec = this.#coordinate.vec.map(() => this.#random.float() - 0.5);
    const length = magnitude(vec);
    return length > ZERO_THRESHOLD ? vec.map((value) => value / length) : vec.map((_, dimension) => (dimension === 0 ? 1 : 0));
  }

  #adjust(other: Coordinate, rtt: number): void {
    this.#adjustments[this.#nextAdjustment] = rtt - rawDistance(this.#coordinate, other);
    this.#nextAdjustment = (this.#nextAdjustment + 1) % ADJUSTMENT_WINDOW;
    const sum = this.#adjustments.reduce((total, value) => total + value, 0);
    this.#coordinate = { ...this.#coordinate, adjustment: sum / (2 * ADJUSTMENT_WINDOW) };
  }

  #gravity(): void {
    const away = distance(this.#coordinate, ORIGIN);
    this.#coordinate = this.#push(-((away / GRAVITY_RHO) ** 2), ORIGIN);
  }
}

/** Whether the values are finite, within the limits, and of the right number of dimensions. */
export function isPlausible({ vec, error, adjustment, height }: Coordinate): boolean {
  const isSmall = (value: number): boolean => Number.isFinite(value) && Math.abs(value) <= MAX_COMPONENT;
  return vec.length === DIMENSIONS && [...vec, error, adjustment, height].every(isSmall) && height >= 0 && error >= 0;
}

/** Returns the estimated round-trip time in seconds. Negative adjustments are ignored when they would make it zero or less. */
export function distance(one: Coordinate, other: Coordinate): number {
  const raw = rawDistance(one, other);
  const adjusted = raw + one.adjustment + other.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/** The distance without adjustments: the way through the network and both access links (Vivaldi 5.4). */
function rawDistance(one: Coordinate, other: Coordinate): number {
  return magnitude(difference(one.vec, other.vec)) + one.height + other.height;
}

function difference(one: readonly number[], other: readonly number[]): number[] {
  return one.map((value, dimension) => value - (other[dimension] ?? 0));
}

function magnitude(vec: readonly number[]): number {
  return Math.sqrt(vec.reduce((sum, value) => sum + value * value, 0));
}
