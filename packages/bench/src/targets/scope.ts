import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo, Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** Ends a measurement that hangs, so that the rows after it still run. */
const TIMEOUT_MS = 600_000;

/** What the command line says about every row. */
export interface Settings {
  readonly rounds: number;
  /** The factor for the duration of loads and pauses. */
  readonly time: number;
  /** The factor for the size of large states; 1 is the size that a row states. */
  readonly size: number;
}

/** Owns the programs, listeners and folders of one measurement. */
export class Scope {
  readonly settings: Settings;
  readonly #stack: AsyncDisposableStack;

  constructor(settings: Settings, stack: AsyncDisposableStack) {
    this.settings = settings;
    this.#stack = stack;
  }

  /** Runs `release` when the measurement ends, before whatever was deferred earlier. @throws ReferenceError when it has ended */
  defer(release: () => void | Promise<void>): void {
    this.#stack.defer(release);
  }

  get hasEnded(): boolean {
    return this.#stack.disposed;
  }

  createFolder(): string {
    const folder = mkdtempSync(join(tmpdir(), 'lictor-bench-'));
    this.defer(() => rmSync(folder, { recursive: true, force: true }));
    return folder;
  }

  /** Lets a server listen on loopback, and returns its port. */
  async listen(server: Server): Promise<number> {
    const sockets = new Set<Socket>();
    server.on('connection', (socket) => sockets.add(socket.once('close', () => sockets.delete(socket))));
    this.defer(() => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  /** Applies `--size` to a count. */
  sized(count: number): number {
    return Math.ceil(count * this.settings.size);
  }

  /** Applies `--time` to a duration. */
  timed(durationMs: number): number {
    return durationMs * this.settings.time;
  }

  pause(durationMs: number): Promise<void> {
    return sleep(this.timed(durationMs));
  }
}

const failers = new Set<(error: Error) => void>();

/** Runs a measurement, and releases what it has started, also when it fails or hangs. */
export async function withScope<T>(settings: Settings, measure: (scope: Scope) => Promise<T>): Promise<T> {
  const stack = new AsyncDisposableStack();
  const { promise: failed, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new Error('the measurement did not end')), TIMEOUT_MS * Math.max(1, settings.time, settings.size));
  failers.add(reject);
  try {
    return await Promise.race([measure(new Scope(settings, stack)), failed]);
  } finally {
    clearTimeout(timer);
    failers.delete(reject);
    await stack.disposeAsync();
  }
}

/** Fails the measurements that are running. */
export function failScopes(error: Error): void {
  for (const fail of failers) fail(error);
}
