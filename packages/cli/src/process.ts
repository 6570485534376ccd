import { basename } from 'node:path';
import { commandTable } from './commands/table.ts';
import { type Command, describeError, EXIT } from './framework/command.ts';
import { dispatch } from './framework/dispatch.ts';
import { type Io, type Output, print } from './framework/io.ts';
import { surviveShortages } from './framework/uncaught.ts';

/** The interval of a timer that keeps the process alive: the SDK's timers do not, and a command that only waits must not end. */
const KEEP_ALIVE_MS = 2 ** 31 - 1;
const COMPLETION_FLAGS = new Set([
  '-autocomplete-install',
  '--autocomplete-install',
  '-autocomplete-uninstall',
  '--autocomplete-uninstall',
]);
const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2', 'SIGCONT', 'SIGWINCH'] as const;
/** How long the output of a stopped command may wait for a slow reader. */
const DRAIN_MS = 1_000;

/**
 * Runs the process's command line, then ends the process.
 * @param onStarted Is called when a long-running command has started. Default: nothing is called
 */
export async function main(onStarted?: () => void): Promise<never> {
  const stop = new AbortController();
  const { signal } = stop;
  let running: Command | undefined;
  const onOutputError = (error: Error & { readonly code?: string }): void => {
    if (!running?.handlesSignals) endOnBrokenPipe(error);
    if (!outlives(running, error.code)) stop.abort(new Error('the output has no reader'));
  };
  process.stdout.on('error', onOutputError);
  process.stderr.on('error', onOutputError);
  // Node resets the signals that `nohup` has set to be ignored. The `lictor` script records it in this variable.
  const ignoresHangup = process.env.LICTOR_IGNORES_HANGUP === '1';
  if (ignoresHangup) process.on('SIGHUP', () => undefined);
  const keepAlive = setInterval(() => undefined, KEEP_ALIVE_MS);
  const exitCode = await runCommandLine(process.argv.slice(2), processIo(signal, onStarted), (command) => {
    running = command;
    if (command.outlives !== undefined) surviveShortages(outputTo(process.stderr));
    if (command.handlesSignals) stopOnSignals(stop, command.handlesHangup || ignoresHangup ? ['SIGINT', 'SIGTERM'] : STOP_SIGNALS);
  });
  clearInterval(keepAlive);
  await Promise.race([drained(process.stdout), ...(signal.aborted || running?.outlives !== undefined ? [after(DRAIN_MS)] : [])]);
  process.exit(exitCode);
}

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** The number of signals that end the process at once. The first one asks the command to stop, and the second one to stop without waiting. */
const SIGNALS_UNTIL_EXIT = 3;
/** Repeated signals within this time count once: under npm, Ctrl-C arrives from the terminal and from npm. */
const REPEAT_MS = 200;

function stopOnSignals(stop: AbortController, signals: readonly NodeJS.Signals[]): void {
  let count = 0;
  const onSignal = withoutRepeats((signal) => {
    count += 1;
    if (count >= SIGNALS_UNTIL_EXIT) process.exit(EXIT.failure);
    stop.abort(new Error(`received ${signal}`));
  });
  for (const signal of signals) process.on(signal, onSignal);
}

function withoutRepeats(listener: (signal: NodeJS.Signals) => void): (signal: NodeJS.Signals) => void {
  const heardAtMs = new Map<NodeJS.Signals, number>();
  return (signal) => {
    const previousMs = heardAtMs.get(signal) ?? Number.NEGATIVE_INFINITY;
    heardAtMs.set(signal, performance.now());
    if (performance.now() - previousMs > REPEAT_MS) listener(signal);
  };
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

function processIo(signal: AbortSignal, onStarted: Io['onStarted']): Io {
  return {
    stdout: outputTo(process.stdout),
    stderr: outputTo(process.stderr),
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
    signal,
    onSignal: (listener, signals = FORWARDED_SIGNALS) => {
      const heard = withoutRepeats(listener);
      for (const name of signals) process.on(name, heard);
      return () => {
        for (const name of signals) process.removeListener(name, heard);
      };
    },
    onStarted,
    inheritsProcess: true,
    program: basename(process.env.LICTOR_PROGRAM ?? 'lictor'),
    executable: process.env.LICTOR_EXECUTABLE ?? process.argv[1] ?? 'lictor',
  };
}

function outputTo(stream: NodeJS.WriteStream): Output {
  return {
    write: (chunk) => void stream.write(chunk),
    drained: () => (stream.writableNeedDrain ? new Promise((resolve) => stream.once('drain', resolve)) : undefined),
  };
}

function drained(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => resolve()));
}

function after(delayMs: number): Promise<void> {
  return new Promise((resolve) => void setTimeout(resolve, delayMs));
}

/** Ends the process when the reader has closed the pipe, as in `lictor kv get x | head`. */
function endOnBrokenPipe(error: Error & { readonly code?: string }): never {
  process.exit(error.code === 'EPIPE' ? EXIT.ok : EXIT.failure);
}
