import { seededRandom } from '@lictor/base';
import { FakeClock, MemoryLogger } from '@lictor/base/testing';
import { describe, expect, it } from 'vitest';
import { discoverAddresses, MAX_DISCOVERED } from './discover.ts';

async function run(...addresses: readonly string[]) {
  const logger = new MemoryLogger();
  const found = await discoverAddresses(
    addresses,
    { clock: new FakeClock(), random: seededRandom(1), logger },
    new AbortController().signal,
  );
  return { found, log: JSON.stringify(logger.lines) };
}

describe('discovery entries', () => {
  it('are replaced by their addresses, and one that fails is logged without its arguments', async () => {
    const { found, log } = await run('a.example', 'exec=false canary', 'exec=echo 10.0.0.1 10.0.0.2');
    expect(found).toEqual(['a.example', '10.0.0.1', '10.0.0.2']);
    expect(log).toContain('false has failed: 1');
    expect(log).not.toContain('canary');
  });

  it('give a limited number of addresses', async () => {
    expect((await run('exec=seq -f 10.0.0.%g 200')).found).toHaveLength(MAX_DISCOVERED);
  });
});
