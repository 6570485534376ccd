import { seededRandom } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { describe, expect, it } from 'vitest';
import { FULL_SYNC_INTERVAL_MS, scaleFactor, SyncSchedule } from './schedule.ts';

function started(): SyncSchedule {
  const schedule = new SyncSchedule(seededRandom(1), () => 1);
  schedule.start();
  return schedule;
}

describe('the schedule of anti-entropy', () => {
  it.each([
    [1, 1],
    [128, 1],
    [129, 2],
    [256, 2],
    [8192, 7],
  ])('multiplies the interval in a cluster of %d nodes by %d', (nodes, factor) => {
    expect(scaleFactor(nodes)).toBe(factor);
  });

  it('begins with a full sync and repeats it after one to two intervals', () => {
    const schedule = new SyncSchedule(seededRandom(1), () => 1);
    expect(schedule.start()).toEqual({ run: 'full' });
    const { wakeAtMs = 0 } = schedule.done(1_000);
    expect(wakeAtMs).toBeGreaterThanOrEqual(1_000 + FULL_SYNC_INTERVAL_MS);
    expect(wakeAtMs).toBeLessThanOrEqual(1_000 + 2 * FULL_SYNC_INTERVAL_MS);
    expect(schedule.due(wakeAtMs - 1)).toEqual({});
    expect(schedule.due(wakeAtMs)).toEqual({ run: 'full' });
  });

  it('syncs a change at once, and changes during a sync right after it', () => {
    const schedule = started();
    const { wakeAtMs = 0 } = schedule.done(0);
    expect(schedule.dirty()).toEqual({ run: 'partial' });
    expect(schedule.dirty()).toEqual({});
    expect(schedule.done(10)).toEqual({ run: 'partial' });
    expect(schedule.done(20)).toEqual({ wakeAtMs });
  });

  it('runs one full sync when it is due, although changes never pause', () => {
    const schedule = started();
    const runs = [0, 1, 2 * FULL_SYNC_INTERVAL_MS, 2 * FULL_SYNC_INTERVAL_MS + 1, 2 * FULL_SYNC_INTERVAL_MS + 2].map((nowMs) => {
      schedule.dirty();
      return schedule.done(nowMs).run;
    });
    expect(runs).toEqual(['partial', 'partial', 'full', 'partial', 'partial']);
  });

  it('retries a failure with a full sync after 15 to 30 seconds, regardless of changes', () => {
    const schedule = started();
    const { wakeAtMs = 0 } = schedule.failed(0, new Error('away'));
    expect(wakeAtMs).toBeGreaterThanOrEqual(15_000);
    expect(wakeAtMs).toBeLessThanOrEqual(30_000);
    expect(schedule.dirty()).toEqual({});
    expect(schedule.due(wakeAtMs)).toEqual({ run: 'full' });
  });

  it('retries sooner during an election', () => {
    const { wakeAtMs = 0 } = started().failed(0, new LictorError('no-leader', 'No cluster leader'));
    expect(wakeAtMs).toBeLessThanOrEqual(1_000);
  });

  it('backs off while the servers do not answer, until a sync succeeds', () => {
    const schedule = new SyncSchedule({ ...seededRandom(1), float: () => 0 }, () => 1);
    const fail = (): number | undefined => {
      schedule.start();
      return schedule.failed(0, new LictorError('outcome-unknown', 'closed')).wakeAtMs;
    };
    expect(Array.from({ length: 7 }, fail)).toEqual([500, 1_000, 2_000, 4_000, 8_000, 15_000, 15_000]);
    schedule.start();
    schedule.done(0);
    expect(fail()).toBe(500);
  });

  it('does nothing after it is stopped', () => {
    const schedule = started();
    schedule.stop();
    expect(schedule.done(0)).toEqual({});
    expect(schedule.dirty()).toEqual({});
    expect(schedule.due(1e9)).toEqual({});
  });
});
