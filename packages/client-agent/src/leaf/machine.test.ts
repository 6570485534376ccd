import { seededRandom } from '@lictor/base';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LeafMachine } from './machine.ts';

const HOUR_MS = 3_600_000;
const LIFE = { validFromMs: 0, validUntilMs: 72 * HOUR_MS, rootId: 'r1' };

function renewAt(machine: LeafMachine): number {
  if (machine.state.kind !== 'valid') throw new Error(`state is ${machine.state.kind}`);
  return machine.state.renewAtMs;
}

it('a first leaf that meets the rate limit is requested again after a second', () => {
  fc.assert(
    fc.property(fc.integer(), (seed) => {
      const machine = new LeafMachine(seededRandom(seed), 30_000);
      machine.request();
      machine.failed(0, true);
      expect(machine.tick(1000, true)).toBe(true);
    }),
  );
});

describe('the renewal of a leaf', () => {
  it('happens at a random time between 60 and 90 percent of its life', () => {
    const points = new Set<number>();
    fc.assert(
      fc.property(fc.integer(), (seed) => {
        const machine = new LeafMachine(seededRandom(seed), 30_000);
        machine.request();
        machine.signed(LIFE);
        points.add(renewAt(machine));
        expect(renewAt(machine)).toBeGreaterThanOrEqual(0.6 * LIFE.validUntilMs);
        expect(renewAt(machine)).toBeLessThanOrEqual(0.9 * LIFE.validUntilMs);
      }),
    );
    expect(points.size).toBeGreaterThan(10);
  });

  it('does not start again during a request for a signature', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    expect(machine.request()).toBe(true);
    expect(machine.request()).toBe(false);
    machine.signed(LIFE);
    expect(machine.tick(renewAt(machine) - 1)).toBe(false);
    expect(machine.tick(renewAt(machine))).toBe(true);
    expect(machine.tick(LIFE.validUntilMs)).toBe(false);
  });

  it('follows another root within the spread, and not a root that signed it already', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    machine.request();
    machine.signed(LIFE);
    const before = renewAt(machine);
    machine.rootChanged(1_000, 'r1');
    expect(renewAt(machine)).toBe(before);
    machine.rootChanged(1_000, 'r2');
    expect(renewAt(machine)).toBeGreaterThanOrEqual(1_000);
    expect(renewAt(machine)).toBeLessThanOrEqual(31_000);
  });

  it('keeps the leaf after a failure, and retries within 30 s after a rate limit or with a backoff of up to a minute', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    machine.request();
    machine.signed(LIFE);
    machine.tick(LIFE.validUntilMs);
    machine.failed(1_000_000, true);
    expect(renewAt(machine)).toBeLessThanOrEqual(1_030_000);
    let longest = 0;
    for (let round = 0; round < 10; round++) {
      const nowMs = renewAt(machine);
      machine.tick(nowMs);
      machine.failed(nowMs, false);
      longest = Math.max(longest, renewAt(machine) - nowMs);
    }
    expect(longest).toBeGreaterThan(25_000);
    expect(longest).toBeLessThanOrEqual(60_000);
  });

  it('starts with the next caller when the first signature failed', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    machine.request();
    machine.failed(0, false);
    expect(machine.request()).toBe(true);
  });
});

describe('a leaf whose signer has another clock', () => {
  /** Counts the requests of an hour, in which every leaf is signed by a clock that is ahead by `skewMs`. */
  function requestsWith(skewMs: number): number {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    let requests = 0;
    for (let nowMs = 0; nowMs < HOUR_MS; nowMs += 5000) {
      if (!machine.tick(nowMs, true)) continue;
      requests += 1;
      machine.signed({ ...LIFE, validFromMs: nowMs + skewMs, validUntilMs: nowMs + skewMs + LIFE.validUntilMs });
    }
    return requests;
  }

  it('is replaced at the next tick when it is not valid yet, and after the pause of a failure', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    machine.request();
    machine.signed({ ...LIFE, validFromMs: 48 * HOUR_MS });
    expect(machine.tick(0)).toBe(true);
    machine.failed(0, false);
    expect([machine.tick(1), machine.tick(1000)]).toEqual([false, true]);
  });

  it.each([
    [0, 1],
    [48, 21],
    [-96, 21],
  ])('is requested ever more rarely when the signer stays ahead by %d h', (hours, requests) => {
    expect(requestsWith(hours * HOUR_MS)).toBe(requests);
  });

  it('is renewed in time after a renewal that failed while this clock was ahead', () => {
    const machine = new LeafMachine(seededRandom(1), 30_000);
    machine.request();
    machine.signed(LIFE);
    machine.tick(100 * HOUR_MS);
    machine.failed(100 * HOUR_MS, false);
    expect([machine.tick(HOUR_MS), machine.tick(65 * HOUR_MS)]).toEqual([false, true]);
  });
});
