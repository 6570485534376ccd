import { type ChildProcess, type SendHandle, spawn } from 'node:child_process';
import type { Clock } from '@lictor/base';
import type { HandoverSockets } from '@lictor/proxy/internal';
import { type PredecessorMessage, type ServingIds, SUCCESSOR_VARIABLE, type SuccessorMessage } from './messages.ts';

export interface SuccessorDeps {
  readonly sockets: HandoverSockets;
  readonly serving: ServingIds;
  readonly clock: Clock;
  readonly timeoutMs: number;
}

/** A new process with this one's command line, which gets the listening sockets that it asks for. */
export class Successor {
  /** Resolves when the successor serves every proxy that this process serves. Rejects when it has ended or its time is over. */
  readonly ready: Promise<void>;
  readonly #child: ChildProcess;

  constructor({ sockets, serving, clock, timeoutMs }: SuccessorDeps) {
    const [program, ...args] = ownCommandLine();
    const env = { ...process.env, [SUCCESSOR_VARIABLE]: '1' };
    const child = (this.#child = spawn(program, args, { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }));
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    let missing: readonly string[] = [];
    const timer = clock.setTimer(timeoutMs, () => {
      const detail = missing.length === 0 ? '' : `: it does not serve ${missing.join(', ')}`;
      reject(new Error(`the successor was not ready within ${timeoutMs / 1000}s${detail}`));
    });
    this.ready = promise.finally(() => timer.cancel());
    child.on('error', reject);
    child.on('exit', (code, signal) => reject(new Error(`the successor has ended with ${signal ?? `exit status ${code}`}`)));
    child.on('message', (message: SuccessorMessage) => {
      if (message.kind === 'take') this.#send({ kind: 'socket' }, sockets.handleOf(message.key));
      if (message.kind !== 'serving') return;
      missing = [...new Set(serving()).difference(new Set(message.ids))];
      if (missing.length === 0) resolve();
    });
  }

  /** Undefined when the program could not be started. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Tells the successor that the sockets are its own now. */
  confirm(): void {
    this.#send({ kind: 'replaced' });
  }

  /** Makes the successor drain the connections that it has accepted, and end. */
  dismiss(): void {
    this.#child.kill('SIGTERM');
  }

  /** Ignores a closed channel, which `exit` reports. */
  #send(message: PredecessorMessage, handle?: object): void {
    this.#child.send(message, handle as SendHandle, () => undefined);
  }
}

/** Uses the path by which the `lictor` script was called, so that the successor is the release that is installed there now. */
function ownCommandLine(): readonly [string, ...string[]] {
  const script = process.env.LICTOR_EXECUTABLE;
  return script ? [script, ...process.argv.slice(2)] : [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
}
