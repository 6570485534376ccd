import { FakeClock, MemoryLogger } from './testing/index.ts';
import { describe, expect, it } from 'vitest';
import { RateLimitedLog } from './rate-limited-log.ts';

describe('the rate-limited log', () => {
  it('writes a burst of 50 lines, then five a second, with the number of suppressed ones', async () => {
    const clock = new FakeClock();
    const logger = new MemoryLogger();
    const log = new RateLimitedLog(logger, clock);
    const say = (times: number): void => {
      for (let time = 0; time < times; time++) log.error('TLS handshake failed', { peer: '192.0.2.1' });
    };
    say(400);
    expect(logger.lines).toHaveLength(50);
    await clock.advance(1000);
    say(400);
    expect(logger.lines).toHaveLength(55);
    expect(logger.lines[50]?.fields).toEqual({ peer: '192.0.2.1', suppressed: 350 });
    expect(logger.lines[51]?.fields).toEqual({ peer: '192.0.2.1' });
    await clock.advance(3_600_000);
    say(400);
    expect(logger.lines).toHaveLength(105);
    expect(logger.lines[55]?.fields['suppressed']).toBe(395);
  });
});
