import { HASH_RANGE, hashText, type Random, randomInteger, rehash } from '@lictor/base';
import type { ChainLoadBalancer } from '@lictor/protocol/internal';

export interface Candidate {
  readonly address: string;
  readonly weight: number;
  /** Requests and connections in progress. */
  readonly active: number;
}

/** Returns the index of the chosen candidate. The hashing policies pick at random for a request that has no hash. */
export type Picker = (hash: number | undefined) => number;

const DEFAULT_RING_SIZE = 1024;
/** These sizes keep the time to build a ring or a Maglev table at a few milliseconds. Maglev's size must be a prime. */
const MAX_RING_SIZE = 16_384;
const MAGLEV_SIZE = 16_381;
/** Each point of the ring is packed into one number: its hash times this constant, plus the index of its candidate. */
const POSITIONS = 2 ** 20;
const MAX_CHOICES = 64;
/** Round robin starts at a random turn below this number. */
const FIRST_TURNS = 2 ** 20;
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/** Compiles a load balancing policy. The candidates must be sorted by address, so that all proxies build the same hash tables. */
export function createPicker(candidates: readonly Candidate[], config: ChainLoadBalancer, random: Random): Picker {
  if (candidates.length <= 1) return () => 0;
  const byWeight = weightedChoice(candidates.map(({ weight }) => weight));
  const atRandom = (): number => byWeight(random.float());
  switch (config.Policy ?? '') {
    case 'random':
      return atRandom;
    case 'least_request':
      return leastRequest(candidates, Math.min(config.LeastRequestConfig?.ChoiceCount ?? 2, MAX_CHOICES), atRandom);
    case 'ring_hash':
    case 'maglev': {
      const lookUp = config.Policy === 'maglev' ? maglev(candidates) : ringHash(candidates, config);
      return (hash) => lookUp(hash ?? randomInteger(random, HASH_RANGE));
    }
    default:
      return roundRobin(candidates, byWeight, random);
  }
}

/** Maps a number in [0, 1) to a position. Each position has a share of the range that equals its share of the weights. */
export function weightedChoice(weights: readonly number[]): (fraction: number) => number {
  let total = 0;
  const ends = Float64Array.from(weights, (weight) => (total += weight));
  return (fraction) => firstAbove(ends, fraction * total);
}

/** The rotation starts at a random candidate. Otherwise all proxies would call the first instance after every change. */
function roundRobin(candidates: readonly Candidate[], byWeight: (fraction: number) => number, random: Random): Picker {
  let turn = randomInteger(random, FIRST_TURNS);
  if (candidates.every(({ weight }) => weight === candidates[0]?.weight)) return () => turn++ % candidates.length;
  // Multiples of the golden ratio cover the range evenly, so the turns of a heavy candidate are spread out.
  return () => byWeight((turn++ * GOLDEN_RATIO) % 1);
}

function leastRequest(candidates: readonly Candidate[], choices: number, atRandom: () => number): Picker {
  const loadAt = (position: number): number => (candidates[position]?.active ?? 0) / (candidates[position]?.weight ?? 1);
  return () => {
    let best = atRandom();
    for (let choice = 1; choice < choices; choice++) {
      const other = atRandom();
      if (loadAt(other) < loadAt(best)) best = other;
    }
    return best;
  };
}

/**
 * Consistent hashing (Karger et al. 1997). The candidate with the lowest weight gets `MinimumRingSize` points, and the others get more in
 * proportion. Until the ring reaches its maximum size, a candidate's points therefore do not depend on how many candidates there are.
 */
function ringHash(candidates: readonly Candidate[], { RingHashConfig }: ChainLoadBalancer): (hash: number) => number {
  const { MinimumRingSize = DEFAULT_RING_SIZE, MaximumRingSize = MAX_RING_SIZE } = RingHashConfig ?? {};
  const total = candidates.reduce((sum, { weight }) => sum + weight, 0);
  const lightest = candidates.reduce((least, { weight }) => Math.min(least, weight), Infinity);
  const pointsPerWeight = Math.min(MinimumRingSize / lightest, Math.min(MaximumRingSize, MAX_RING_SIZE) / total);
  const points: number[] = [];
  for (const [position, { address, weight }] of candidates.entries()) {
    const hash = hashText(address);
    for (let point = 0; point < weight * pointsPerWeight; point++) points.push(rehash(hash, point) * POSITIONS + position);
  }
  const ring = new Float64Array(points).sort();
  return (hash) => (ring[firstAbove(ring, hash * POSITIONS) % ring.length] ?? 0) % POSITIONS;
}

/** Maglev (Eisenbud et al. 2016, section 3.4): candidates take turns to claim the next free slot of their own permutation, up to their share. */
function maglev(candidates: readonly Candidate[]): (hash: number) => number {
  const total = candidates.reduce((sum, { weight }) => sum + weight, 0);
  const table = new Int32Array(MAGLEV_SIZE).fill(-1);
  const turns = candidates.map(({ address, weight }, position) => ({
    position,
    slot: hashText(address) % MAGLEV_SIZE,
    step: (hashText(address, 1) % (MAGLEV_SIZE - 1)) + 1,
    share: Math.ceil((MAGLEV_SIZE * weight) / total),
  }));
  let free = MAGLEV_SIZE;
  for (const turn of turns) {
    while (table[turn.slot] !== -1) turn.slot = (turn.slot + turn.step) % MAGLEV_SIZE;
    table[turn.slot] = turn.position;
    if (--free === 0) break;
    if (--turn.share > 0) turns.push(turn);
  }
  return (hash) => table[hash % MAGLEV_SIZE] ?? 0;
}

function firstAbove(sorted: Float64Array, value: number): number {
  let low = 0;
  for (let high = sorted.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) > value) high = middle;
    else low = middle + 1;
  }
  return low;
}
