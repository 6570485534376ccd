import type { CheckUpdateStatus } from '@lictor/api/internal';
import { seededRandom, silentLogger } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PeriodicCheck, Thresholds } from './periodic.ts';
import type { ProbeResult } from './runner.ts';

const thresholds = { successBeforePassing: 0, failuresBeforeWarning: 0, failuresBeforeCritical: 0 };

function start(intervalMs: number, probe: (signal: AbortSignal) => Promise<ProbeResult>, logger = silentLogger) {
  const clock = new FakeClock();
  const published: string[] = [];
  const check = new PeriodicCheck({
    checkId: 'c',
    intervalMs,
    thresholds,
    probe,
    publish: (status, output) => published.push(`${status} ${output}`),
    clock,
    random: seededRandom(1),
    logger,
  });
  check.start();
  return { clock, published, check };
}

describe('periodic checks', () => {
  it('run first at a random point of the interval, then once in each interval', async () => {
    let count = 0;
    const { clock, published } = start(10_000, async () => ({ status: 'passing', output: String(++count) }));
    await clock.advance(0);
    expect(published).toEqual([]);
    await clock.advance(10_000);
    expect(published).toEqual(['passing 1']);
    await clock.advance(30_000);
    expect(published).toHaveLength(4);
  });

  it('raise intervals below a second and log it', async () => {
    const logger = new MemoryLogger();
    let count = 0;
    const { clock } = start(10, async () => ({ status: 'passing', output: String(++count) }), logger);
    await clock.advance(3_000);
    expect(count).toBeLessThanOrEqual(3);
    expect(logger.lines[0]?.message).toBe('check has interval below minimum');
  });

  it('never run twice at once, and begin the interval at the end of a probe', async () => {
    let running = 0;
    let most = 0;
    let finish = (): void => undefined;
    const { clock } = start(1_000, async () => {
      running += 1;
      most = Math.max(most, running);
      await new Promise<void>((resolve) => (finish = resolve));
      running -= 1;
      return { status: 'passing', output: '' };
    });
    await clock.advance(60_000);
    expect([running, most]).toEqual([1, 1]);
    finish();
    await clock.advance(2_000);
    expect(most).toBe(1);
  });

  it('run at once on request', async () => {
    const { clock, published, check } = start(3_600_000, async () => ({ status: 'passing', output: 'now' }));
    check.runNow();
    await clock.advance(0);
    expect(published).toEqual(['passing now']);
  });

  it('run once more when requested during a probe', async () => {
    const finish: (() => void)[] = [];
    const { clock, check } = start(3_600_000, async () => {
      await new Promise<void>((resolve) => finish.push(resolve));
      return { status: 'passing', output: '' };
    });
    check.runNow();
    check.runNow();
    check.runNow();
    finish[0]?.();
    await clock.advance(0);
    expect(finish).toHaveLength(2);
    finish[1]?.();
    await clock.advance(0);
    expect(finish).toHaveLength(2);
    check.stop();
  });

  it('report a probe that throws as critical', async () => {
    const { clock, published } = start(1_000, () => Promise.reject(new Error('boom')));
    await clock.advance(1_000);
    expect(published).toEqual(['critical boom']);
  });

  it('publish nothing after they are stopped, end the running probe and leave no timer', async () => {
    let seen: AbortSignal | undefined;
    const { clock, published, check } = start(1_000, async (signal) => {
      seen = signal;
      await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
      return { status: 'passing', output: '' };
    });
    await clock.advance(1_000);
    check.stop();
    await clock.advance(10_000);
    expect(seen?.aborted).toBe(true);
    expect(published).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});

const run = (
  options: ConstructorParameters<typeof Thresholds>[0],
  results: readonly CheckUpdateStatus[],
): (CheckUpdateStatus | undefined)[] => {
  const thresholds = new Thresholds(options);
  return results.map((result) => thresholds.next(result));
};

describe('status thresholds', () => {
  it('publish every result when none are set', () => {
    const none = { successBeforePassing: 0, failuresBeforeWarning: 0, failuresBeforeCritical: 0 };
    expect(run(none, ['passing', 'critical', 'warning', 'passing'])).toEqual(['passing', 'critical', 'warning', 'passing']);
  });

  it('wait for successes in a row, and a failure resets the count', () => {
    const options = { successBeforePassing: 2, failuresBeforeWarning: 0, failuresBeforeCritical: 0 };
    expect(run(options, ['critical', 'passing', 'critical', 'passing', 'passing'])).toEqual([
      'critical',
      undefined,
      'critical',
      undefined,
      'passing',
    ]);
  });

  it('lead through warning to critical', () => {
    const options = { successBeforePassing: 0, failuresBeforeWarning: 1, failuresBeforeCritical: 3 };
    expect(run(options, ['passing', 'critical', 'critical', 'critical'])).toEqual(['passing', 'warning', 'warning', 'critical']);
  });

  it('publish the first result at once', () => {
    const options = { successBeforePassing: 3, failuresBeforeWarning: 2, failuresBeforeCritical: 3 };
    expect(run(options, ['passing'])).toEqual(['passing']);
    expect(run(options, ['critical'])).toEqual(['critical']);
  });

  it('report critical only after the configured number of failures in a row', () => {
    const results = fc.array(fc.constantFrom<CheckUpdateStatus>('passing', 'warning', 'critical'), { minLength: 1, maxLength: 40 });
    fc.assert(
      fc.property(results, fc.integer({ min: 1, max: 4 }), (sequence, limit) => {
        const published = run({ successBeforePassing: 0, failuresBeforeWarning: 0, failuresBeforeCritical: limit }, [
          'passing',
          ...sequence,
        ]).slice(1);
        published.forEach((status, position) => {
          const recent = sequence.slice(Math.max(0, position - limit + 1), position + 1);
          const isEarned = recent.length === limit && recent.every((result) => result === 'critical');
          if (sequence[position] === 'critical') expect(status).toBe(isEarned ? 'critical' : undefined);
        });
      }),
    );
  });
});
