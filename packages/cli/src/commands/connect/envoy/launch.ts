import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, isAbsolute, join, resolve } from 'node:path';
import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { promisify } from 'node:util';
import { envoyVersionWarning } from '@lictor/protocol/internal';
import { type RunningChild, startChild } from '../../../framework/child-process.ts';
import { CommandFailure, withErrorPrefix } from '../../../framework/command.ts';
import { type Io, printError } from '../../../framework/io.ts';

const VERSION_TIMEOUT_MS = 30_000;
const RELEASES_URL = 'https://github.com/envoyproxy/envoy/releases';

const HOT_RESTART_OPTION = /^--(?:disable-hot-restart|restart-epoch|hot-restart-version|drain-time-s|parent-shutdown-time-s)(?:[= ]|$)/;

export interface EnvoyLaunch {
  /** An absolute path, from `findEnvoyBinary`. */
  readonly binary: string;
  readonly bootstrap: string;
  readonly args: readonly string[];
}

/** The absolute path of Envoy. `given` is a path, a name to find in PATH, or empty. @throws CommandFailure */
export function findEnvoyBinary(given: string, io: Pick<Io, 'env' | 'cwd'>): string {
  const name = given || 'envoy';
  const folders = name.includes('/') ? [io.cwd] : (io.env.PATH ?? '').split(delimiter).filter((folder) => isAbsolute(folder));
  const path = folders.map((folder) => resolve(folder, name)).find(isProgram);
  if (path !== undefined) return path;
  const problem = `Couldn't find envoy binary: ${JSON.stringify(name)} is not an executable file`;
  throw new CommandFailure(
    name.includes('/') ? problem : `${problem} in $PATH. Lictor does not contain Envoy: get it from ${RELEASES_URL}`,
  );
}

/** Warns of a version that Lictor does not know. @throws CommandFailure when the program does not run */
export async function checkEnvoyBinary(binary: string, io: Io): Promise<void> {
  const { stdout } = await withErrorPrefix("Couldn't get envoy version for compatibility check", () =>
    promisify(execFile)(binary, ['--version'], { env: io.env, timeout: VERSION_TIMEOUT_MS }),
  );
  warnOfEnvoyVersion(/version: \w*\/(\d+\.\d+\.\d+)/.exec(stdout)?.[1] ?? 'of an unknown version', io);
}

export function warnOfEnvoyVersion(version: string, io: Io): void {
  const warning = envoyVersionWarning(version);
  if (warning !== undefined) printError(io, `Warning: ${warning}`);
}

/**
 * Replaces this process with Envoy, so that a supervisor sees Envoy itself and no Node stays in memory. Where that is impossible, Envoy
 * runs as a child. @returns the child's exit status
 */
export async function execEnvoy(launch: EnvoyLaunch, io: Io): Promise<number> {
  if (io.inheritsProcess && process.execve !== undefined) process.execve(launch.binary, await prepareCommandLine(launch), { ...io.env });
  return (await startEnvoy(launch, io)).status;
}

/** Starts Envoy as a child that gets the signals of `io`. */
export async function startEnvoy(launch: EnvoyLaunch, io: Io): Promise<RunningChild> {
  return startChild(await prepareCommandLine(launch), io, { shell: false, env: {} });
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

async function prepareCommandLine({ binary, bootstrap, args }: EnvoyLaunch): Promise<string[]> {
  const path = join(tmpdir(), `envoy-${randomUUID()}-bootstrap.json`);
  await withErrorPrefix(`Failed to pass the bootstrap through ${path}`, () => offerInPipe(path, bootstrap));
  // With hot restart, a second Envoy on the machine would fail to bind the first one's control socket.
  const hotRestart = args.some((argument) => HOT_RESTART_OPTION.test(argument)) ? [] : ['--disable-hot-restart'];
  return [binary, '--config-path', path, ...hotRestart, ...args];
}

/**
 * Offers the bootstrap in a named pipe, which keeps its token off disks and command lines. The writer is a process of its own, because
 * Envoy is about to replace this one. A shell starts the writer and exits, so that the writer is no child of Envoy, which would never reap
 * it.
 */
async function offerInPipe(path: string, text: string): Promise<void> {
  const writer = [process.execPath, ...process.execArgv, process.argv[1] ?? '', 'connect', 'envoy', 'pipe-bootstrap', path];
  const shell = spawn('/bin/sh', ['-c', 'command -p mkfifo -m 600 "$0" && { "$@" <&3 >/dev/null 2>&1 & }', path, ...writer], {
    // Node has made both outputs non-blocking. Passing them to a child restores the blocking mode that Envoy expects.
    stdio: ['ignore', 'inherit', 'inherit', 'pipe'],
  });
  const input = shell.stdio[3] as Duplex;
  await Promise.all([once(shell, 'exit'), finished(input.end(text), { readable: false })]);
  if (shell.exitCode !== 0) throw new Error('mkfifo has failed');
}
