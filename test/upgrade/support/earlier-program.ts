import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { requires } from '@lictor/test-kit';
import { ROOT, run } from '../../support/process.ts';

/** Whether the commits of earlier releases are here. A shallow clone and a source tarball lack them. */
export function hasHistory(): boolean {
  const { stdout } = spawnSync('git', ['rev-parse', '--is-shallow-repository'], { cwd: ROOT, encoding: 'utf8' });
  return requires('the whole git history', stdout === 'false\n');
}

/**
 * Builds the program of an earlier commit with that commit's own lockfile and scripts, and keeps it for the next run: in `LICTOR_CACHE`, or
 * else in `node_modules/.cache`.
 * @returns the path of the program
 */
export async function earlierProgram(commit: string): Promise<string> {
  const folder = join(process.env['LICTOR_CACHE'] ?? join(ROOT, 'node_modules/.cache'), `lictor-${commit}`);
  const program = join(folder, 'packages/cli/bin/lictor');
  const stamp = join(folder, '.complete');
  if (existsSync(stamp)) return program;
  const { code } = await run('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: ROOT });
  if (code !== 0)
    throw new Error(`this clone does not have commit ${commit}, whose program this test runs: fetch the whole history of the repository`);
  // The build cannot run in the cache: below a folder named node_modules, Vite ignores the tsconfig.json of the web UI.
  const workspace = mkdtempSync(join(tmpdir(), 'lictor-release-'));
  try {
    await build(commit, workspace);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(dirname(folder), { recursive: true });
    await must('mv', [workspace, folder], ROOT);
  } finally {
    rmSync(workspace, { recursive: true, force: true });
  }
  writeFileSync(stamp, '');
  return program;
}

async function build(commit: string, folder: string): Promise<void> {
  await must('sh', ['-c', `git -C "$1" archive ${commit} | tar -x -C "$2"`, 'sh', ROOT, folder], ROOT);
  const install = `(await import(${JSON.stringify(join(folder, 'scripts/lib/runtime.mjs'))})).install()`;
  await must('node', ['--input-type=module', '-e', install], folder);
  await must(join(folder, 'node_modules/.bin/node'), ['scripts/bundle.mjs'], folder);
}

async function must(command: string, args: readonly string[], cwd: string): Promise<void> {
  const { code, stdout, stderr } = await run(command, args, { cwd });
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}:\n${stdout}\n${stderr}`);
}
