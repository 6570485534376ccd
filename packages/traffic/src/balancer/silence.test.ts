import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { SILENT_AFTER_MS, SilenceDetector } from './silence.ts';

function start() {
  const clock = new FakeClock();
  const silence = new SilenceDetector(clock, () => undefined);
  return { clock, silence, avoidedMs: () => Math.max(0, silence.avoidedUntilMs - clock.monotonic()) };
}

describe('an instance', () => {
  it('that answers no dial is avoided, gets one trial after each pause, and returns with its first answer', async () => {
    const { clock, silence, avoidedMs } = start();
    let onDialled = silence.watchDial();
    await clock.advance(SILENT_AFTER_MS);
    for (const pauseMs of [5000, 10_000, 15_000, 15_000]) {
      expect(avoidedMs()).toBe(pauseMs);
      await clock.advance(pauseMs);
      onDialled(false);
      expect(avoidedMs()).toBe(0);
      onDialled = silence.watchDial();
    }
    onDialled(true);
    expect(avoidedMs()).toBe(0);
  });

  it('is not avoided for one slow dial while it answers requests', async () => {
    const { clock, silence, avoidedMs } = start();
    silence.watchDial();
    silence.answered();
    await clock.advance(SILENT_AFTER_MS);
    expect(avoidedMs()).toBe(0);
  });
});
