import { basename } from 'node:path';
import { keepProcessAlive } from '@lictor/base/system';
import { commandTable } from './commands/table.ts';
import { type Command, describeError, EXIT } from './framework/command.ts';
import { dispatch } from './framework/dispatch.ts';
import { type Io, print, stopRequested } from './framework/io.ts';
import { ProcessOutput } from './framework/output.ts';
import { handleSignals, onSignal, setDefaultSignals } from './framework/signals.ts';
import { surviveShortages } from './framework/uncaught.ts';

const COMPLETION_FLAGS = new Set([
  '-autocomplete-install',
  '--autocomplete-install',
  '-autocomplete-uninstall',
  '--autocomplete-uninstall',
]);
/** How long the output of a stopped command may wait for a slow reader. */
const DRAIN_MS = 1_000;

/**
 * Runs the process's command line, then ends the process.
 * @param onStarted Is called when a long-running command has started. Default: nothing is called
 */
export async function main(onStarted?: () => void): Promise<never> {
  setDefaultSignals();
  const stop = new AbortController();
  const { signal } = stop;
  let running: Command | undefined;
  const onOutputError = (error: Error & { readonly code?: string }): void => {
    if (!running?.handlesSignals) endOnBrokenPipe(error);
    if (!outlives(running, error.code)) stop.abort(new Error('the output has no reader'));
  };
  const stdout = new ProcessOutput(1, onOutputError);
  const stderr = new ProcessOutput(2, onOutputError);
  const finished = runCommandLine(process.argv.slice(2), processIo({ stdout, stderr, signal, onStarted }), (command) => {
    running = command;
    if (!command.handlesSignals) return;
    handleSignals(command, stop);
    for (const output of [stdout, stderr]) output.stopBlocking(command);
    if (command.outlives !== undefined) surviveShortages(stderr);
  });
  const exitCode = await keepProcessAlive(finished);
  const stopping = running?.outlives === undefined ? stopRequested(stop) : Promise.resolve();
  await Promise.race([Promise.all([stdout.flushed(), stderr.flushed()]), stopping.then(() => after(DRAIN_MS))]);
  process.exit(exitCode);
}

/** True when the command continues after its output has failed. EPIPE means a closed pipe, EIO a closed terminal, and ENOSPC a full disk. */
function outlives({ outlives: kept }: Command, code: string | undefined): boolean {
  return kept === 'any reader' || (kept === 'its terminal' && code !== 'EPIPE');
}

/**
 * Runs a command line in this process, and prints its errors instead of throwing them.
 * @param argv The arguments after the program's name, such as `['kv', 'get', 'color']`
 * @param beforeRun Is called with the command that was found, before it runs. Default: nothing is called
 * @returns the exit code
 */
export async function runCommandLine(
  argv: readonly string[],
  io: Io,
  beforeRun: (command: Command) => void = () => undefined,
): Promise<number> {
  try {
    if (io.env.COMP_LINE !== undefined) return await complete(io.env.COMP_LINE, io);
    if (argv.length === 1 && COMPLETION_FLAGS.has(argv[0] ?? '')) return await changeCompletion(argv[0] ?? '', io);
    const decision = await dispatch(commandTable, argv, io);
    if (decision.kind === 'done') return decision.exitCode;
    beforeRun(decision.command);
    return await decision.command.run(decision.args, io);
  } catch (error) {
    io.stderr.write(`Error: ${describeError(error)}\n`);
    if (io.env.LICTOR_DEBUG && error instanceof Error) io.stderr.write(`${error.stack}\n`);
    return EXIT.failure;
  }
}

async function complete(line: string, io: Io): Promise<number> {
  const { candidates } = await import('./completion/candidates.ts');
  for (const word of await candidates(commandTable, line)) print(io, word);
  return EXIT.ok;
}

async function changeCompletion(flag: string, io: Io): Promise<number> {
  const { installCompletion, uninstallCompletion } = await import('./completion/install.ts');
  const target = { home: io.env.HOME ?? '', program: io.program, executable: io.executable ?? io.program };
  await (flag.endsWith('-autocomplete-install') ? installCompletion(target) : uninstallCompletion(target));
  return EXIT.ok;
}

function processIo(parts: Pick<Io, 'stdout' | 'stderr' | 'signal' | 'onStarted'>): Io {
  return {
    ...parts,
    get stdin() {
      return process.stdin as AsyncIterable<Uint8Array>;
    },
    get terminal() {
      return process.stdout.isTTY && process.stdin.isTTY ? { input: process.stdin, output: process.stdout } : undefined;
    },
    env: process.env,
    // The folder is read on demand, because that fails after the folder was removed.
    get cwd() {
      return process.cwd();
    },
    onSignal,
    inheritsProcess: true,
    program: basename(process.env.LICTOR_PROGRAM ?? 'lictor'),
    executable: process.env.LICTOR_EXECUTABLE ?? process.argv[1] ?? 'lictor',
  };
}

function after(delayMs: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, delayMs));
}

/** Ends the process when the reader has closed the pipe, as in `lictor kv get x | head`. */
function endOnBrokenPipe(error: Error & { readonly code?: string }): never {
  process.exit(error.code === 'EPIPE' ? EXIT.ok : EXIT.failure);
}
