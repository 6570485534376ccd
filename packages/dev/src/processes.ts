import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { type Clock, doneWithin } from '@lictor/base';
import { killGroup } from '@lictor/base/system';
import { formatDuration } from '@lictor/protocol/internal';
import type { DevHost } from './host.ts';
import { LineSplitter } from './lines.ts';
import type { MergedLog } from './merged-log.ts';
import type { PlannedInstance } from './plan.ts';
import type { RunningProgram, Launcher } from './supervisor.ts';

/** A daemon that has left its process group can keep the pipes open for good. */
const LAST_OUTPUT_MS = 1000;
/** Each line of its input lists the process groups that run. The input ends with this process, also after SIGKILL. */
const WATCHDOG = 'while read -r line; do groups=$line; done; for group in $groups; do kill -s KILL -- "-$group"; done';

export interface ProcessDeps extends Pick<DevHost, 'io' | 'waitForReader'> {
  readonly log: MergedLog;
  readonly clock: Clock;
  /** How long a program may take to end after SIGTERM. */
  readonly graceMs: number;
}

/** Runs each command by the shell in a process group of its own, so that a signal reaches its children and their children too. */
export class ProcessLauncher implements Launcher {
  readonly #deps: ProcessDeps;
  readonly #groups = new Set<number>();
  #watchdog: Writable | undefined;

  constructor(deps: ProcessDeps) {
    this.#deps = deps;
  }

  async launch({ id, launch }: PlannedInstance): Promise<RunningProgram> {
    const { io } = this.#deps;
    const cwd = resolve(io.cwd, launch.folder);
    if ((await stat(cwd).catch(() => undefined))?.isDirectory() !== true) throw new Error(`there is no folder ${launch.folder}`);
    // Python would hold its output back in a pipe, and the settings for another cluster's TLS would keep a program from this agent.
    const env = { PYTHONUNBUFFERED: '1', ...io.env, CONSUL_HTTP_SSL: undefined, ...launch.env };
    // The input stays open, because watchers end at its end. The fourth pipe closes with the last child, wherever its output goes.
    const child = spawn(launch.command, { cwd, env, shell: true, detached: true, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] });
    const group = child.pid;
    if (group === undefined) throw (await once(child, 'error'))[0];
    this.#groups.add(group);
    this.#informWatchdog();
    const closed = Promise.allSettled([once(child, 'close'), this.#copy(id, child.stdout), this.#copy(id, child.stderr)]);
    (child.stdio[3] as Readable).resume();
    return { ended: endOf(child), stop: () => this.#stop(id, group, closed) };
  }

  /** Kills all programs at once. */
  kill(): void {
    for (const group of this.#groups) killGroup(group);
  }

  close(): void {
    this.#watchdog?.end();
  }

  async #stop(id: string, group: number, closed: Promise<unknown>): Promise<void> {
    const { clock, graceMs, log } = this.#deps;
    killGroup(group, 'SIGTERM');
    if (!(await doneWithin(clock, graceMs, closed)))
      log.notice(id, `did not end within ${formatDuration(graceMs)}, and is killed`, 'warning');
    killGroup(group);
    this.#groups.delete(group);
    this.#informWatchdog();
    await doneWithin(clock, LAST_OUTPUT_MS, closed);
  }

  async #copy(id: string, stream: Readable | null): Promise<void> {
    const { log, waitForReader } = this.#deps;
    const lines = new LineSplitter();
    for await (const chunk of stream ?? []) {
      log.print(id, lines.push(chunk as Uint8Array));
      await waitForReader();
    }
    log.print(id, lines.end());
  }

  #informWatchdog(): void {
    if (this.#watchdog === undefined) {
      const watchdog = spawn('/bin/sh', ['-c', WATCHDOG], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
      // The programs run as well without their watchdog.
      watchdog.on('error', () => undefined).unref();
      this.#watchdog = watchdog.stdin.on('error', () => undefined);
    }
    this.#watchdog.write(`${[...this.#groups].join(' ')}\n`);
  }
}

function endOf(child: ChildProcess): Promise<string> {
  return new Promise((done) => {
    child.once('exit', (code, signal) => done(signal === null ? `ended with exit code ${code}` : `was ended by ${signal}`));
  });
}
