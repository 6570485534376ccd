import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { requires, TestProcess, type TestProcessOptions } from '@lictor/test-kit';

export { freePortRange, freePorts } from '@lictor/base/testing';
export { type Finished, run, TestProcess, until } from '@lictor/test-kit';

export const ROOT = resolve(import.meta.dirname, '../..');
export const LICTOR = resolve(ROOT, 'packages/cli/bin/lictor');
/**
 * A command in its own terminal, as in a user's shell. `write('\\x03')` is Ctrl-C for all processes in it, and `endInput` closes the
 * terminal. Needs python3.
 */
export class TerminalProcess extends TestProcess {
  constructor(command: string, args: readonly string[], options: TestProcessOptions = {}) {
    super('python3', [resolve(ROOT, 'test/support/terminal.py'), command, ...args], options);
  }

  /** Returns the id of the command's process, not of the terminal's. */
  async commandPid(): Promise<number> {
    return Number((await this.waitFor(/^(\d+)$/m))[1]);
  }
}

/** Whether a process runs. A zombie does not count. */
export function isRunning(pid: number): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' });
  return stdout.trim() !== '' && !stdout.startsWith('Z');
}

export interface PortRange {
  readonly min: number;
  readonly max: number;
}

export function sidecarPortsFlag({ min, max }: PortRange): string {
  return `-hcl=ports { sidecar_min_port = ${min} sidecar_max_port = ${max} }`;
}

/** Returns which programs are not installed and prints the reason to skip a test. In CI a missing program is an error. */
export function missingPrograms(...names: readonly string[]): string[] {
  const isInstalled = (name: string): boolean => spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;
  return names.filter((name) => !requires(`${name} (.ci/install-packages, scripts/fetch-programs.sh)`, isInstalled(name)));
}
