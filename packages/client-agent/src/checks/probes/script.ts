import { spawn } from 'node:child_process';
import { errorCodeOf, messageOf } from '@lictor/base';
import { killGroup } from '@lictor/base/system';
import { formatDuration } from '@lictor/protocol/internal';
import { OutputBuffer } from '../output-buffer.ts';
import { byExitCode, type Probe } from '../runner.ts';
import { type ProbeContext, SCRIPT_TIMEOUT_MS, startDeadline, timeoutMs } from './context.ts';

/**
 * Runs the arguments without a shell, in a process group of its own, which is killed at the timeout. Exit code 0 is passing, 1 warning,
 * anything else critical.
 */
export function createScriptProbe(context: ProbeContext): Probe {
  const limitMs = timeoutMs(context.definition, SCRIPT_TIMEOUT_MS);
  const [command = '', ...args] = context.definition.ScriptArgs;
  return async (signal) => {
    const output = new OutputBuffer(context.outputMaxBytes);
    using deadline = startDeadline(context.clock, limitMs, signal);
    try {
      const exitCode = await run(command, args, output, deadline.signal);
      if (!deadline.isOver()) return byExitCode(exitCode, output.toCapturedText());
      const captured = output.toCapturedText();
      const text = `Timed out (${formatDuration(limitMs)}) running check`;
      return { status: 'critical', output: captured === '' ? text : `${text}\n\n${captured}` };
    } catch (error) {
      return { status: 'critical', output: spawnErrorText(command, error) };
    }
  };
}

function run(command: string, args: readonly string[], output: OutputBuffer, signal: AbortSignal): Promise<number | null> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    child.once('error', reject);
    // A program that could not be started has no pipes at the limit of open files.
    if (child.pid === undefined) return;
    child.stdout.on('data', (chunk: Buffer) => output.write(chunk));
    child.stderr.on('data', (chunk: Buffer) => output.write(chunk));
    const kill = (): void => killGroup(child.pid);
    signal.addEventListener('abort', kill, { once: true });
    // The event is `exit` instead of `close`, because a grandchild that holds the pipes open must not delay the check's end.
    child.once('exit', (code) => {
      signal.removeEventListener('abort', kill);
      setImmediate(() => resolve(code));
    });
  });
}

function spawnErrorText(command: string, error: unknown): string {
  const code = errorCodeOf(error);
  if (code === 'ENOENT' && command.includes('/')) return `fork/exec ${command}: no such file or directory`;
  if (code === 'ENOENT') return `exec: "${command}": executable file not found in $PATH`;
  if (code === 'EACCES') return `fork/exec ${command}: permission denied`;
  return messageOf(error);
}
