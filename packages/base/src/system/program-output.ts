import { execFile } from 'node:child_process';

const TIMEOUT_MS = 30_000;
const MAX_OUTPUT_BYTES = 1024 * 1024;

export interface ProgramOptions {
  readonly signal: AbortSignal;
  /** Default: the environment of this process. */
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/**
 * Runs a program that the operator has named, without a shell and without input, and returns what it prints. It has 30 seconds and 1 MiB.
 * @throws Error without the program's arguments and output, because both may contain credentials
 */
export function outputOf(program: string, args: readonly string[], options: ProgramOptions): Promise<string> {
  return new Promise((resolve, reject) => {
    const limits = { timeout: TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES, killSignal: 'SIGKILL' } as const;
    const child = execFile(program, args, { ...options, ...limits }, (error, stdout) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${program} has failed: ${error.code ?? 'killed'}`));
    });
    child.stdin?.end();
  });
}
