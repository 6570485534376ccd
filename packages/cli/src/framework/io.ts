import type { ReadStream, WriteStream } from 'node:tty';

/** An output of a command. */
export interface Output {
  write(chunk: string | Uint8Array): void;
  /** Resolves when the reader has read the queued data; undefined when there is none. */
  drained?(): Promise<void> | undefined;
}

export interface Terminal {
  readonly input: ReadStream;
  readonly output: WriteStream;
}

/** A command's connection to its process. Tests run commands in their own process with another Io. */
export interface Io {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly stdin: AsyncIterable<Uint8Array>;
  /** Present when both standard input and standard output are a terminal. */
  readonly terminal?: Terminal | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** Aborts when the process is asked to stop (SIGINT, SIGTERM, SIGHUP), for commands with `handlesSignals`. */
  readonly signal: AbortSignal;
  /**
   * Listens to signals while a command with `handlesSignals` runs: to the named ones, or to all that a child process could need. A signal
   * without a listener ends the process. @returns a function that removes the listener
   */
  readonly onSignal: (listener: (signal: NodeJS.Signals) => void, signals?: readonly NodeJS.Signals[]) => () => void;
  /** True in a real process, where child processes inherit standard output and error. */
  readonly inheritsProcess?: boolean;
  /** The name by which the program was called, for usage texts. */
  readonly program: string;
  /** The program's path, which shells call for completion; when absent, they call it by its name. */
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
