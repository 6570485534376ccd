import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { finished } from 'node:stream/promises';
import { type RunningChild, startChild } from '../../../framework/child-process.ts';
import { withErrorPrefix } from '../../../framework/command.ts';
import type { Io } from '../../../framework/io.ts';

const HOT_RESTART_OPTION = /^--(?:disable-hot-restart|restart-epoch|hot-restart-version|drain-time-s|parent-shutdown-time-s)(?:[= ]|$)/;

export interface EnvoyLaunch {
  /** An absolute path, from `findEnvoyBinary`. */
  readonly binary: string;
  readonly bootstrap: string;
  readonly args: readonly string[];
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
