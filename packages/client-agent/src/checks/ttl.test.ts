import { silentLogger } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { TtlCheck } from './ttl.ts';

function start(outputMaxBytes = 4096) {
  const clock = new FakeClock();
  const published: string[] = [];
  const check = new TtlCheck({
    checkId: 'c',
    ttlMs: 10_000,
    outputMaxBytes,
    publish: (status, output) => published.push(`${status}: ${output}`),
    clock,
    logger: silentLogger,
  });
  check.start();
  return { clock, published, check };
}

describe('TTL checks', () => {
  it('expire without a report', async () => {
    const { clock, published } = start();
    await clock.advance(9_999);
    expect(published).toEqual([]);
    await clock.advance(1);
    expect(published).toEqual(['critical: TTL expired']);
  });

  it('are renewed by each report, and quote the last one when they expire', async () => {
    const { clock, published, check } = start();
    await clock.advance(9_000);
    check.update('passing', 'fine');
    await clock.advance(9_999);
    expect(published).toEqual(['passing: fine']);
    await clock.advance(1);
    expect(published[1]).toBe('critical: TTL expired (last output before timeout follows): fine');
  });

  it('cut long output and say so', () => {
    const { published, check } = start(4);
    expect(check.update('passing', 'abcdefgh')).toBe('abcd ... (captured 4 of 8 bytes)');
    expect(published).toEqual(['passing: abcd ... (captured 4 of 8 bytes)']);
  });

  it('leave no timer when stopped', () => {
    const { clock, check } = start();
    check.stop();
    expect(clock.pendingTimers).toBe(0);
  });
});
