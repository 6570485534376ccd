import { once } from 'node:events';
import { messageOf } from '@lictor/base';
import { FakeClock } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { CHECK_INTERVAL_MS, runUntilCaChanges } from './server-ca.ts';

/** Returns how a controller ends that reads these contents in turn, and is then asked to stop. */
function outcomeOf(...contents: (string | Error)[]): Promise<string> {
  const [clock, stopped] = [new FakeClock(), new AbortController()];
  const readCa = (): Promise<string> => {
    const content = contents.shift() ?? '';
    return content instanceof Error ? Promise.reject(content) : Promise.resolve(content);
  };
  return runUntilCaChanges(readCa, { clock, signal: stopped.signal }, async (pem, signal) => {
    expect(pem).toBe('old');
    const aborted = once(signal, 'abort');
    while (contents.length > 0 && !signal.aborted) await clock.advance(CHECK_INTERVAL_MS);
    if (!signal.aborted) stopped.abort();
    await aborted;
  }).then(() => 'stopped', messageOf);
}

describe('the controller', () => {
  it("ends with an error when the servers' CA changes", async () => {
    expect(await outcomeOf('old', 'old', new Error('ENOENT'), 'new')).toContain("the servers' CA has changed");
  });

  it('goes on while the file is unchanged, missing or empty', async () => {
    expect(await outcomeOf('old', 'old', new Error('ENOENT'), '', 'old')).toBe('stopped');
  });
});
