// The pinned Node runs everything, whatever Node the machine has (docs/decisions/0001-toolchain.md). This file and its callers
// must themselves run on Node 20.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { findPinnedNode, isNodeNewEnough, MINIMUM_VERSION } from '../../packages/cli/bin/pinned-node.cjs';
import { onPackageManagerGone } from './processes.mjs';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const MANIFEST = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const STAMP = join(ROOT, 'node_modules', '.lictor-installed');
/** The verbose compiler prints remarks that begin with the time, a list of its projects, and empty lines. */
const COMPILER_REMARK = /^\d+:\d+:\d+.* - |^ +\* |^$/;

/** The path of a Node that may run Lictor, or an explanation and exit. */
export function pinnedNode() {
  const pinned = findPinnedNode(ROOT);
  if (pinned !== undefined) return pinned;
  if (isNodeNewEnough()) return process.execPath;
  fail(
    `Lictor needs Node.js ${MINIMUM_VERSION} or newer. This is ${process.version}, and none is packaged for ` +
      `${process.platform}-${process.arch}. Install a newer Node and run the command again.`,
  );
}

/** Installs the workspace from the lockfile unless that was done already for this very lockfile. */
export function install() {
  const lockfile = join(ROOT, 'pnpm-lock.yaml');
  const fingerprint = String(statSync(lockfile).mtimeMs) + String(statSync(lockfile).size);
  if (existsSync(STAMP) && readFileSync(STAMP, 'utf8') === fingerprint) return;
  step('installing packages');
  pnpm(['install', '--frozen-lockfile', '--ignore-scripts', '--reporter=append-only']);
  writeFileSync(STAMP, fingerprint);
}

/** Compiles the packages that have changed, and bundles the command. */
export async function build() {
  step('compiling the packages');
  await compile();
  step('bundling the command and the web UI');
  run(pinnedNode(), [join(ROOT, 'scripts', 'bundle.mjs')]);
}

/** Runs the compiler and names each project that it builds, because a first build is otherwise silent for a long time. */
async function compile() {
  const args = [join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc'), '-b', 'tsconfig.json', '--verbose', '--pretty', 'false'];
  const compiler = spawn(pinnedNode(), args, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'], env: environment() });
  createInterface({ input: compiler.stdout }).on('line', (line) => {
    const shown = progressOf(line);
    if (shown !== undefined) process.stdout.write(`${shown}\n`);
  });
  const [status] = await once(compiler, 'close');
  if (status !== 0) process.exit(status ?? 1);
}

/** @returns what to show for a line of `tsc --build --verbose`: the project that it builds, nothing for its other remarks, and errors unchanged */
function progressOf(line) {
  const [, project] = /Building project '(.+)\/tsconfig\.json'/.exec(line) ?? [];
  if (project !== undefined) return `    ${project}`;
  return COMPILER_REMARK.test(line) ? undefined : line;
}

/** pnpm through npx, so that a machine with only Node and npm is enough. */
export function pnpm(args) {
  run('npx', ['--yes', MANIFEST.packageManager, ...args], { shell: process.platform === 'win32' });
}

/** Runs to the end with our standard output; a failure ends this process with the same status. */
export function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: 'inherit', env: environment(), ...options });
  if (result.error) fail(`${command}: ${result.error.message}`);
  if (result.status !== 0) process.exit(result.status ?? 1);
}

/** Starts and hands over: signals reach the child, its exit status becomes ours, and it ends when what started us is gone. */
export function handOver(command, args) {
  const child = spawn(command, args, { cwd: ROOT, stdio: 'inherit', env: environment() });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => child.kill(signal));
  onPackageManagerGone(() => child.kill('SIGTERM'));
  child.on('exit', (code, signal) => process.exit(signal === null ? (code ?? 1) : 1));
}

/** Our environment with the pinned Node first on PATH, so that `#!/usr/bin/env node` finds it too. */
export function environment() {
  const separator = process.platform === 'win32' ? ';' : ':';
  return { ...process.env, PATH: `${join(ROOT, 'node_modules', '.bin')}${separator}${process.env.PATH ?? ''}` };
}

export function step(text) {
  process.stdout.write(`==> ${text}\n`);
}

export function fail(text) {
  process.stderr.write(`${text}\n`);
  process.exit(1);
}
