import type { ReadStream, WriteStream } from 'node:tty';

/** An output of a command. */
export interface Output {
  write(chunk: string | Uint8Array): void;
  /**
   * Returns a promise that resolves when the reader has taken the queued data, or undefined when nothing is queued. Default: commands do
   * not wait for the reader.
   */
  drained?(): Promise<void> | undefined;
}

/** The terminal of an interactive command, such as `top`. */
export interface Terminal {
  readonly input: ReadStream;
  readonly output: WriteStream;
}

/** A command's connection to its process. Tests run commands in their own process with another Io. */
export interface Io {
  /** The output for results. */
  readonly stdout: Output;
  /** The output for errors and warnings. */
  readonly stderr: Output;
  /** The input, which a command reads for the argument `-` and for confirmations. */
  readonly stdin: AsyncIterable<Uint8Array>;
  /** The terminal, when both standard input and standard output are one. Default: none, so commands print plain text. */
  readonly terminal?: Terminal | undefined;
  /** The environment variables, such as CONSUL_HTTP_ADDR. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The folder against which relative paths are resolved. */
  readonly cwd: string;
  /** Aborts when the process is asked to stop (SIGINT, SIGTERM, SIGHUP), for commands with `handlesSignals`. */
  readonly signal: AbortSignal;
  /**
   * Listens to signals while a command with `handlesSignals` runs: to the named ones, or to all that a child process could need. A signal
   * without a listener ends the process. @returns a function that removes the listener
   */
  readonly onSignal: (listener: (signal: NodeJS.Signals) => void, signals?: readonly NodeJS.Signals[]) => () => void;
  /** A long-running command calls this once it has started, so that the process can keep its compiled code. Default: none. */
  readonly onStarted?: (() => void) | undefined;
  /**
   * Whether child processes inherit the standard output and error of this process. Default: false, which copies their output to `stdout`
   * and `stderr`.
   */
  readonly inheritsProcess?: boolean;
  /** The name by which the program was called, for usage texts. */
  readonly program: string;
  /** The program's path, which shells call for completion. Default: `program`. */
  readonly executable?: string;
}

/** Prints a line on standard output. */
export function print(io: Io, line: string): void {
  io.stdout.write(`${line}\n`);
}

/** Waits until the reader of standard output has caught up, so that a long output does not fill the memory. */
export async function waitForReader({ stdout, signal }: Io): Promise<void> {
  const reader = stdout.drained?.();
  if (reader === undefined || signal.aborted) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const onAbort = (): void => resolve();
  signal.addEventListener('abort', onAbort, { once: true });
  await Promise.race([reader, promise]);
  signal.removeEventListener('abort', onAbort);
}

/** Prints a line on standard error. */
export function printError(io: Io, line: string): void {
  io.stderr.write(`${line}\n`);
}

export function stopRequested({ signal }: Pick<Io, 'signal'>): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve(), { once: true })));
}
