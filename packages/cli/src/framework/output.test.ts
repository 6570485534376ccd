import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';

const LINES = 8000;

/** Prints numbered lines of 1,000 bytes while nothing reads them, and returns the numbers that arrive afterwards. */
async function printUnread(command: object, prelude = ''): Promise<number[]> {
  const program = `
    import { spawnSync } from 'node:child_process';
    import { ProcessOutput } from '${new URL('output.ts', import.meta.url).href}';
    ${prelude}
    const output = new ProcessOutput(1, () => process.exit(1));
    output.stopBlocking(${JSON.stringify(command)});
    // Starting a child makes the output that it inherits blocking.
    spawnSync('true', { stdio: 'inherit' });
    for (let line = 0; line < ${LINES}; line++) output.write(String(line).padStart(999) + '\\n');
    process.stderr.write('printed');`;
  const child = spawn(process.execPath, ['--conditions=lictor-source', '--no-warnings', '--input-type=module', '-e', program]);
  onTestFinished(() => void child.kill('SIGKILL'));
  expect(String(await once(child.stderr, 'data'))).toBe('printed');
  return (await text(child.stdout)).trimEnd().split('\n').map(Number);
}

it('keeps about a megabyte of a log for a stalled reader, in whole lines', async () => {
  const lines = await printUnread({ outlives: 'any reader' });
  expect(lines).toEqual([...lines.keys()]);
  expect(Math.floor(lines.length / 1000)).toBe(1);
});

it("loses nothing of a command's results, also on a system without Linux's calls", async () => {
  const lines = await printUnread({}, "Object.defineProperty(process, 'platform', { value: 'darwin' });");
  expect(lines).toEqual([...Array(LINES).keys()]);
});
