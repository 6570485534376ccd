import { readdirSync, readFileSync } from 'node:fs';
import { sleep } from '@lictor/base';
import { systemClock } from '@lictor/base/system';

const POLL_MS = 20;

/**
 * A process with the descendants that it has when this object is created. Only Linux lists those. A process group cannot do this job, because
 * Node creates one only with a new session, which would take the program away from its terminal.
 */
export class ProcessTree {
  readonly #pid: number;
  readonly #children: readonly ProcessTree[];

  constructor(pid: number) {
    this.#pid = pid;
    this.#children = childrenOf(pid);
  }

  /** Sends SIGTERM to the process. Its children get it only if they outlive it, so that a program can stop its workers in its own order. */
  async terminate(): Promise<void> {
    this.#send('SIGTERM');
    while (isRunning(this.#pid)) await sleep(systemClock, POLL_MS);
    await Promise.all(this.#children.map((child) => child.terminate()));
  }

  /** Sends SIGKILL to all processes, including those that they have started since. */
  kill(): void {
    const children = [...childrenOf(this.#pid), ...this.#children];
    this.#send('SIGKILL');
    for (const child of children) child.kill();
  }

  #send(signal: NodeJS.Signals): void {
    try {
      process.kill(this.#pid, signal);
    } catch {
      // The process has ended, or has become another user's.
    }
  }
}

function childrenOf(pid: number): ProcessTree[] {
  try {
    const ids = readdirSync(`/proc/${pid}/task`).flatMap((thread) => readProc(`${pid}/task/${thread}/children`).match(/\d+/g) ?? []);
    return ids.map((id) => new ProcessTree(Number(id)));
  } catch {
    return [];
  }
}

/** A zombie has ended, and stays for good in a container whose first process reaps none. */
function isRunning(pid: number): boolean {
  return /^State:\t[^ZX]/m.test(readProc(`${pid}/status`));
}

function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return '';
  }
}
