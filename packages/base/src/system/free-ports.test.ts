import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { freePortRange, freePorts } from './free-ports.ts';

describe('free ports', () => {
  it('are distinct, below the ephemeral range, and not in use', async () => {
    const [first = 0] = await freePorts(1);
    const taken = createServer().listen(first + 1, '127.0.0.1');
    await once(taken, 'listening');
    const ports = [...(await freePorts(100)), ...(await freePorts(100))];
    expect(new Set([first, ...ports]).size).toBe(201);
    expect(ports).not.toContain(first + 1);
    expect(Math.min(...ports)).toBeGreaterThanOrEqual(22_000);
    expect(Math.max(...ports)).toBeLessThan(32_768);
    taken.close();
  });

  it('are not given to another process, even while nothing listens on them', async () => {
    const { min, max } = await freePortRange();
    const own = new Set([...(await freePorts(40)), ...Array.from({ length: max - min + 1 }, (_, offset) => min + offset)]);
    expect(own.size).toBe(71);
    // The other process asks for more ports than there are, so it comes past all of them.
    const script = `
      import { freePorts } from ${JSON.stringify(new URL('free-ports.ts', import.meta.url).href)};
      for (let round = 0; round < 11; round++) console.log((await freePorts(1000)).join('\\n'));`;
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script]);
    const others = stdout.trim().split('\n').map(Number);
    expect(others).toHaveLength(11_000);
    expect(others.filter((port) => own.has(port))).toEqual([]);
  });
});
