import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../core/options.ts';
import { DEFAULT_NODE_LIMITS } from './options.ts';
import { StallDetector, type StallAction } from './stall-detector.ts';

const TIMING = { heartbeatMs: 100, electionTimeoutMs: 1000, leaseMs: 500 };
const TICK_MS = 25;

/** Ticks at the given times and returns the action of each. `writingSinceMs`: since when the disk has been writing. */
function actions(times: readonly number[], writingSinceMs?: number, isLeader = true): StallAction[] {
  const watch = new StallDetector({ id: 'a', ...TIMING, ...DEFAULT_LIMITS, ...DEFAULT_NODE_LIMITS });
  return times.map((nowMs) => watch.tick({ nowMs, writingSinceMs, isLeader }, nowMs + TICK_MS));
}

function every(stepMs: number, fromMs: number, throughMs: number): number[] {
  return Array.from({ length: Math.floor((throughMs - fromMs) / stepMs) + 1 }, (_, position) => fromMs + position * stepMs);
}

describe('a leader whose disk stalls', () => {
  it('transfers leadership after half an election timeout, and steps down after a whole one', () => {
    const found = actions(every(TICK_MS, 0, 1100), 0);
    expect(found.map((action, tick) => [action, tick * TICK_MS]).filter(([action]) => action !== 'lead')).toEqual([
      ['hand-over', 500],
      ['step-down', 1000],
      ['step-down', 1025],
      ['step-down', 1050],
      ['step-down', 1075],
      ['step-down', 1100],
    ]);
  });

  it('keeps leading when the disk recovers earlier', () => {
    expect(actions(every(TICK_MS, 0, 475), 0)).not.toContain('hand-over');
  });
});

describe('a leader whose event loop stalls', () => {
  it('transfers leadership half a heartbeat later, once it has read the waiting messages', () => {
    expect(actions([0, 25, 551, 576, 601, 626])).toEqual(['lead', 'lead', 'lead', 'lead', 'hand-over', 'lead']);
  });

  it('keeps leading after a shorter stall', () => {
    expect(actions([0, 25, 550, 575, 600, 700])).toEqual(Array.from({ length: 6 }, () => 'lead'));
  });

  it('steps down when no server took over and it soon stalls again', () => {
    expect(actions([0, 600, 650, 1300]).at(-1)).toBe('step-down');
    expect(actions([0, 600, 650, ...every(TICK_MS, 675, 4000), 4600, 4650]).slice(-2)).toEqual(['lead', 'hand-over']);
  });
});

describe('a stalled follower', () => {
  it('causes no change, not even if it leads later', () => {
    expect(actions([0, 800, 825], 0, false)).toEqual(['lead', 'lead', 'lead']);
  });
});
