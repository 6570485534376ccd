import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import type { Io } from './io.ts';
import { ignoresHangup } from './signals.ts';

/** Node resets the signals of its children, so under `nohup` a shell ignores SIGHUP again and then becomes the program. */
const IGNORE_HANGUP = ['/bin/sh', '-c', 'trap "" HUP; exec "$@"', 'sh'];

export interface ChildOptions {
  /** With `shell` the words are one command line for `$SHELL -c` (or /bin/sh); without it they are a program and its arguments. */
  readonly shell: boolean;
  readonly env: Readonly<Record<string, string>>;
  /** The text for its standard input; when absent, `passStdin` decides. */
  readonly input?: string;
  /** Passes this process's standard input on; without it the child has none. */
  readonly passStdin?: boolean;
}

/** The parts of the command's Io that a child process uses. */
export type ChildIo = Pick<Io, 'env' | 'cwd' | 'stdout' | 'stderr' | 'onSignal' | 'inheritsProcess'>;

export interface RunningChild {
  readonly pid: number;
  /** Resolves with undefined after success, or with the reason in Go's words: `exit status 1`, `signal: killed`. It never rejects. */
  readonly ended: Promise<string | undefined>;
  /** Resolves with the status that a shell would report: the exit code, or 128 and the number of the signal. */
  readonly status: Promise<number>;
  kill(signal: NodeJS.Signals): void;
}

/** Starts a program that shares this process's output and receives its signals. @throws Error */
export async function startChild(words: readonly string[], io: ChildIo, options: ChildOptions): Promise<RunningChild> {
  const command = options.shell ? [io.env.SHELL || '/bin/sh', '-c', words.join(' ')] : words;
  const [program = '', ...args] = ignoresHangup(io.env) ? [...IGNORE_HANGUP, ...command] : command;
  const stdin = options.input === undefined ? (options.passStdin ? 'inherit' : 'ignore') : 'pipe';
  const output = io.inheritsProcess ? 'inherit' : 'pipe';
  const child = spawn(program, args, { cwd: io.cwd, env: { ...io.env, ...options.env }, stdio: [stdin, output, output] });
  forwardOutput(child, io);
  await new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve);
    child.once('error', (error) => reject(new Error(describeStart(program, error))));
  });
  const stopForwarding = io.onSignal((signal) => void child.kill(signal));
  const ended = new Promise<string | undefined>((resolve) => {
    child.once('close', (code, signal) => {
      stopForwarding();
      resolve(describeEnd(code, signal));
    });
  });
  if (options.input !== undefined) {
    // A program that does not read its input may close it early, which is no error.
    child.stdin?.once('error', () => undefined);
    child.stdin?.end(options.input);
  }
  const status = ended.then(() => (child.signalCode === null ? (child.exitCode ?? 1) : 128 + constants.signals[child.signalCode]));
  return { pid: child.pid as number, ended, status, kill: (signal) => void child.kill(signal) };
}

function forwardOutput(child: ChildProcess, io: ChildIo): void {
  child.stdout?.on('data', (chunk: Uint8Array) => io.stdout.write(chunk));
  child.stderr?.on('data', (chunk: Uint8Array) => io.stderr.write(chunk));
}

function describeStart(program: string, error: Error & { readonly code?: string }): string {
  if (error.code === 'ENOENT') return `exec: ${JSON.stringify(program)}: executable file not found in $PATH`;
  return error.message;
}

/** Go's names of the signals, which stand in Consul's errors and log lines. */
export const SIGNAL_TEXTS: Readonly<Record<string, string>> = {
  SIGHUP: 'hangup',
  SIGINT: 'interrupt',
  SIGQUIT: 'quit',
  SIGABRT: 'aborted',
  SIGKILL: 'killed',
  SIGSEGV: 'segmentation fault',
  SIGPIPE: 'broken pipe',
  SIGTERM: 'terminated',
};

function describeEnd(code: number | null, signal: NodeJS.Signals | null): string | undefined {
  if (signal !== null) return `signal: ${SIGNAL_TEXTS[signal] ?? signal}`;
  return code === 0 ? undefined : `exit status ${code ?? -1}`;
}
