import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import type { ExecJob } from '@lictor/protocol/internal';

/** A program that runs for a job. */
export interface JobProgram {
  /** Its standard output and error. The stream ends when the program and all its children have closed both. */
  readonly output: AsyncIterable<Buffer>;
  /** Its exit code, or -1 after a signal, as in Go. */
  readonly exitCode: Promise<number>;
  /** Drops all further output, and lets the program run on by itself, because ending it halfway could do more harm. Never rejects. */
  release(): Promise<void>;
}

/** @throws Error when the program cannot be started */
export type StartProgram = (job: ExecJob) => Promise<JobProgram>;

/** Starts a job's program with the agent's user, folder and environment, in a process group of its own. */
export const startJobProgram: StartProgram = async ({ Command, Args, Script }) => {
  if (Args.length > 0) return start(Args);
  if (Script === '') return start(inShell(Command));
  const folder = await mkdtemp(join(tmpdir(), 'rexec'));
  const removeScript = (): Promise<void> => rm(folder, { recursive: true, force: true }).catch(() => undefined);
  try {
    const path = join(folder, 'script');
    await writeFile(path, Buffer.from(Script, 'base64'), { mode: 0o700 });
    const program = await start(inShell(`'${path.replaceAll("'", "'\\''")}'`));
    return { ...program, release: () => program.release().then(removeScript) };
  } catch (error) {
    await removeScript();
    throw error;
  }
};

/** The outer shell gives both outputs one pipe, which keeps their order and which `spawn` cannot do. */
function inShell(command: string): readonly string[] {
  return ['/bin/sh', '-c', 'exec "$0" -c "$1" 2>&1', process.env['SHELL'] || '/bin/sh', command];
}

async function start([program = '', ...args]: readonly string[]): Promise<JobProgram> {
  const child = spawn(program, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  await once(child, 'spawn');
  const output = new PassThrough();
  const pipes = [child.stdout, child.stderr];
  for (const pipe of pipes) pipe.on('error', () => undefined).pipe(output, { end: false });
  const exitCode = new Promise<number>((resolve) => child.once('close', (code) => resolve(code ?? -1)));
  void exitCode.then(() => output.end());
  return {
    output,
    exitCode,
    release: async () => {
      child.unref();
      for (const pipe of pipes) {
        pipe.unpipe(output).resume();
        if (pipe instanceof Socket) pipe.unref();
      }
      output.end();
    },
  };
}
