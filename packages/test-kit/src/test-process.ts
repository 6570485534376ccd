import { type ChildProcessByStdio, spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';

export interface Finished {
  /** Null when a signal ended the program. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  /** Variables besides those of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Standard input; empty by default. */
  readonly input?: string;
  /** Ends the program by SIGTERM after this time. */
  readonly timeoutMs?: number;
}

/** Ends a test that would hang. Slow and busy machines stay below it. */
const TIMEOUT_MS = 60_000;

export type TestProcessOptions = Pick<RunOptions, 'env' | 'cwd'>;

/** A running program whose output a test waits for. */
export class TestProcess {
  readonly name: string;
  readonly exited: Promise<number | null>;
  #output = '';
  #waiters: (() => void)[] = [];
  readonly #child: ChildProcessByStdio<Writable, Readable, Readable>;

  constructor(command: string, args: readonly string[], { env, cwd }: TestProcessOptions = {}) {
    this.name = `${command.split('/').at(-1)} ${args.join(' ')}`;
    this.#child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'], env: { ...process.env, ...env }, cwd });
    const collect = (chunk: Buffer): void => {
      this.#output += chunk.toString();
      this.#wake();
    };
    this.#child.stdout.on('data', collect);
    this.#child.stderr.on('data', collect);
    this.#child.stdin.on('error', () => undefined);
    this.exited = new Promise((done) => {
      this.#child.on('exit', (code) => {
        done(code);
        this.#wake();
      });
      this.#child.on('error', () => done(null));
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Everything printed so far, standard output and standard error in order of arrival. */
  get output(): string {
    return this.#output;
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Resolves with the first match in the output after `from` characters. @throws Error when the program ends without one */
  async waitFor(pattern: RegExp, from = 0, timeoutMs = TIMEOUT_MS): Promise<RegExpExecArray> {
    const deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      const match = pattern.exec(this.#output.slice(from));
      if (match !== null) return match;
      const remainingMs = deadlineMs - performance.now();
      if (remainingMs <= 0 || !this.running) throw new Error(`${this.name}: no ${pattern} in:\n${this.#output}`);
      await new Promise<void>((wake) => {
        const timer = setTimeout(wake, remainingMs);
        this.#waiters.push(() => {
          clearTimeout(timer);
          wake();
        });
      });
    }
  }

  write(text: string): void {
    this.#child.stdin.write(text);
  }

  endInput(): void {
    this.#child.stdin.end();
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Sends a signal and waits for the exit code. A program that does not end is killed after a minute. */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<number | null> {
    if (!this.running) return this.exited;
    this.#child.kill(signal);
    const force = setTimeout(() => this.#child.kill('SIGKILL'), TIMEOUT_MS);
    const code = await this.exited;
    clearTimeout(force);
    return code;
  }

  #wake(): void {
    for (const waiter of this.#waiters.splice(0)) waiter();
  }
}

/** Runs a program to its end. @throws Error when it cannot be started */
export function run(command: string, args: readonly string[], { env, cwd, input = '', timeoutMs }: RunOptions = {}): Promise<Finished> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: 'pipe', env: { ...process.env, ...env }, cwd, timeout: timeoutMs });
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const) child[name].setEncoding('utf8').on('data', (text: string) => (output[name] += text));
    // The program may end without reading its input.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
    child.once('error', reject);
    child.once('close', (code) => resolve({ code, ...output }));
  });
}
