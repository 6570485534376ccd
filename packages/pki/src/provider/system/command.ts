import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { killGroup, readAnswer } from '@lictor/base/system';
import { CommandCaProvider, type CommandResult } from '../plugin/command.ts';
import type { CaProvider } from '../provider.ts';

const MAX_OUTPUT_BYTES = 1024 * 1024;
const MAX_ERROR_LENGTH = 1024;

/**
 * Creates the provider that a server uses for a plug-in with `args`, so that a command can be run through `caProviderContract`.
 * @param args the program and its first arguments; no shell reads them
 */
export function createCommandCaProvider(args: readonly string[]): CaProvider {
  return new CommandCaProvider((operation, input, signal) => run([...args, operation], input, signal));
}

async function run([program = '', ...args]: readonly string[], input: string, signal: AbortSignal | undefined): Promise<CommandResult> {
  signal?.throwIfAborted();
  // The command leads a process group of its own, so that an abort also ends the programs that it has started.
  const child = spawn(program, args, { detached: true, stdio: 'pipe' });
  // A command may end without reading its input.
  child.stdin?.on('error', () => undefined).end(input);
  try {
    await once(child, 'spawn');
    const [stdout, stderr] = await Promise.all([
      readAnswer(child.stdout, MAX_OUTPUT_BYTES),
      readEnd(child.stderr),
      once(child, 'close', { signal }),
    ]);
    return { exit: child.exitCode ?? child.signalCode ?? '', stdout: stdout.toString(), stderr };
  } catch (error) {
    // A program that could not be started has no pipes at the limit of open files.
    child.stdout?.destroy();
    child.stderr?.destroy();
    killGroup(child.pid);
    signal?.throwIfAborted();
    throw error;
  }
}

/** Returns the last lines. A line that was cut is left out, because the rest of a secret could no longer be recognised. */
async function readEnd(stream: Readable): Promise<string> {
  let end = '';
  let isCut = false;
  for await (const text of stream.setEncoding('utf8')) {
    end += String(text);
    isCut ||= end.length > MAX_ERROR_LENGTH;
    end = end.slice(-MAX_ERROR_LENGTH);
  }
  return (isCut ? end.replace(/^.*/, '...') : end).trim();
}
