import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { run } from '../../testing/run.ts';
import { nodeVersionProblem } from './node-runtime.ts';

describe('the Node that runs the agent (CVE-2026-48618, CVE-2026-48928, CVE-2026-48930, CVE-2026-48934, CVE-2026-48931, CVE-2026-48937)', () => {
  it.each(['v24.17.0', 'v24.18.1', 'v26.10.0'])('may be %s', (version) => {
    expect(nodeVersionProblem(version)).toBeUndefined();
  });

  it.each(['v20.20.0', 'v24.16.9', 'v22.23.0'])('may not be %s', (version) => {
    expect(nodeVersionProblem(version)).toContain(`Lictor needs Node 24.17.0 or later, this is ${version}`);
  });

  const { version } = process;
  afterEach(() => void Object.defineProperty(process, 'version', { value: version }));

  it('is checked before the agent opens anything', async () => {
    Object.defineProperty(process, 'version', { value: 'v22.23.0' });
    const { exitCode, stderr } = await run('agent -dev');
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('this is v22.23.0')]);
  });
});

/** Returns what V8 prints on standard error, where it reports an unknown flag. */
function stderrWith(nodeVersion: string): string {
  const script = `const { tuneGarbageCollector } = await import(process.argv[1]); tuneGarbageCollector(process.argv[2]); console.log('done');`;
  const file = join(import.meta.dirname, 'node-runtime.ts');
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script, file, nodeVersion], { encoding: 'utf8' });
  expect(stdout).toBe('done\n');
  return stderr;
}

describe('the flags for the garbage collector', () => {
  it('are known to the V8 of the Node that runs Lictor', () => {
    expect(stderrWith(process.versions.node)).toBe('');
  });

  it('leave out the one that the V8 of an older Node would report', () => {
    const unknown = spawnSync(process.execPath, ['-e', `require('node:v8').setFlagsFromString('--no-such-flag')`], { encoding: 'utf8' });
    expect(unknown.stderr).toContain('no-such-flag');
    expect(stderrWith('20.0.0')).toBe('');
  });
});
