import { type ChildProcessByStdio, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';

const WRAPPER = fileURLToPath(new URL('../bin/lictor', import.meta.url));
const ENTRY = fileURLToPath(new URL('../bin/lictor.mjs', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'lictor wrapper-'));
afterAll(() => rmSync(folder, { recursive: true }));

const AGENT = ['agent', '-dev', '-http-port=-1', '-dns-port=-1', '-grpc-port=-1', '-hcl', 'ports { grpc_tls = -1 serf_lan = -1 }'];
// Runs the sources, because the bundle may be old or missing.
const env = { ...process.env, LICTOR_SOURCE: '1' };

function start(
  program: string,
  args: readonly string[],
  options: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv } = {},
): { code: number | null; stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8', env, ...options });
  return { code: status, stdout, stderr };
}

describe('bin/lictor', () => {
  it('works from any folder, through chained symlinks, and under another name', () => {
    mkdirSync(join(folder, 'bin'));
    symlinkSync(WRAPPER, join(folder, 'bin', 'first'));
    symlinkSync('first', join(folder, 'bin', 'consul'));
    const { code, stderr } = start(join(folder, 'bin', 'consul'), ['kv'], { cwd: folder });
    expect([code, stderr.split('\n')[0]]).toEqual([1, 'Usage: consul kv <subcommand> [options] [args]']);
  });

  it('is found on PATH', () => {
    const { code, stderr } = start('/bin/sh', ['-c', 'consul bogus'], { env: { ...env, PATH: `${join(folder, 'bin')}:/usr/bin:/bin` } });
    expect([code, stderr.split('\n')[0]]).toEqual([127, 'Usage: consul [--version] [--help] <command> [<args>]']);
  });

  it('passes arguments unchanged', () => {
    const { code, stderr } = start(WRAPPER, ['kv', 'put', 'a b', '', '*', 'c']);
    expect([code, stderr]).toEqual([1, 'Error! Too many arguments (expected 1 or 2, got 4)\n']);
  });

  it('uses the Node in LICTOR_NODE', () => {
    const fake = join(folder, 'node');
    writeFileSync(fake, '#!/bin/sh\necho "fake node: $*"\n', { mode: 0o755 });
    expect(start(WRAPPER, ['version'], { env: { ...env, LICTOR_NODE: fake } }).stdout).toMatch(/^fake node: .*lictor\.cjs version\n$/);
  });

  it('replaces itself by the process that it starts, so that signals reach it', async () => {
    const child = spawn(WRAPPER, AGENT, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    expect(await outputUntilStopped(child)).toContain('signal=terminated');
    if (child.exitCode === null) await once(child, 'exit');
    expect([child.exitCode, child.signalCode]).toEqual([1, null]);
  });

  it('ends with npx, whose signals reach only the intermediate shell', async () => {
    const command = [WRAPPER, ...AGENT].map((word) => `'${word}'`).join(' ');
    const shell = spawn('/bin/sh', ['-c', `${command}; true`], {
      env: { ...env, npm_lifecycle_event: 'npx' },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    expect(await outputUntilStopped(shell)).toContain('signal=terminated');
  });
});

/** Stops `child` when the agent runs. Resolves when all processes have closed the output. */
async function outputUntilStopped(child: ChildProcessByStdio<null, Readable, null>): Promise<string> {
  let output = '';
  for await (const chunk of child.stdout.setEncoding('utf8') as AsyncIterable<string>) {
    output += chunk;
    // A second signal could arrive when the exiting process no longer handles it.
    if (!child.killed && output.includes('Consul agent running!')) child.kill('SIGTERM');
  }
  return output;
}

describe('in a folder where nothing is installed', () => {
  const clone = join(folder, 'a clone');
  const wrapper = join(clone, 'packages/cli/bin/lictor');
  const message = `Lictor is not installed yet. Run this once, then try again:\n\n    cd '${clone}' && npm run prepare\n`;
  cpSync(fileURLToPath(new URL('../bin', import.meta.url)), join(clone, 'packages/cli/bin'), { recursive: true });

  it.each([
    ['bin/lictor', wrapper, ['version']],
    ['bin/lictor.mjs', process.execPath, [`${wrapper}.mjs`, 'version']],
  ])('%s names the command to run', (_, program, args) => {
    expect(start(program, args)).toEqual({ code: 1, stdout: '', stderr: message });
  });
});

describe('under a Node that is too old', () => {
  // Only the reported version distinguishes this fake old Node from the real one.
  const old = join(folder, 'old-node.mjs');
  writeFileSync(old, "Object.defineProperty(process.versions, 'node', { value: '20.20.2' });");
  const environment = { ...process.env, NODE_OPTIONS: `--import="${old}"` };
  const entry = join(folder, 'installed/node_modules/@lictor/cli/bin/lictor.mjs');
  cpSync(fileURLToPath(new URL('../bin', import.meta.url)), join(entry, '..'), { recursive: true });
  mkdirSync(join(entry, '../../dist/bundle'), { recursive: true });
  writeFileSync(join(entry, '../../dist/bundle/lictor.cjs'), '');

  it('names the required version when npm installed none', () => {
    const { code, stderr } = start(process.execPath, [entry, 'version'], { env: environment });
    expect([code, stderr.split(',')[0]]).toEqual([1, 'Lictor needs Node.js 24.17 or newer']);
  });

  it('runs the pinned Node that npm installed above the package', () => {
    const modules = fileURLToPath(new URL('../node_modules', import.meta.url));
    const [pinned = ''] = readdirSync(modules).filter((name) => name.startsWith('node-'));
    const binary = join(folder, 'installed/node_modules', pinned, 'bin/node');
    mkdirSync(join(binary, '..'), { recursive: true });
    writeFileSync(binary, '#!/bin/sh\necho "pinned node: $*"\n', { mode: 0o755 });
    for (const [program, args] of [
      [join(entry, '../lictor'), ['version']],
      [process.execPath, [entry, 'version']],
    ] as const)
      expect(start(program, args, { env: environment }).stdout).toMatch(/^pinned node: .*lictor\.cjs version\n$/);
  });
});

describe('the pinned Node', () => {
  it('is searched for in the same packages by the shell and by Node', () => {
    const packages = (file: string) => [...new Set(readFileSync(file, 'utf8').match(/node-[a-z0-9-]+\/bin\/node(\.exe)?/g))].sort();
    expect(packages(WRAPPER)).toEqual(packages(join(WRAPPER, '../pinned-node.cjs')));
  });
});

describe('bin/lictor.mjs', () => {
  it('runs from a clone without the wrapper', () => {
    const { code, stdout } = start(process.execPath, [ENTRY, 'version']);
    expect([code, stdout.split('\n')[0]]).toEqual([0, 'Consul v1.21.0']);
  });
});
