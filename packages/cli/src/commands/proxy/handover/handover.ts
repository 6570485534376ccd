import { resolve } from 'node:path';
import { createNotifySocket } from '@lictor/agent/internal';
import { type Clock, type Logger, messageOf } from '@lictor/base';
import { HandoverSockets } from '@lictor/proxy/internal';
import { CommandFailure } from '../../../framework/command.ts';
import type { Io } from '../../../framework/io.ts';
import { claimPidFile, removePidFile, writePidFile } from '../../../framework/pid-file.ts';
import { type ServingIds, SUCCESSOR_VARIABLE } from './messages.ts';
import { Predecessor } from './predecessor.ts';
import { Successor } from './successor.ts';

export interface HandoverSettings {
  /** The file with the ID of the process that serves, or empty. */
  readonly pidFile: string;
  readonly timeoutMs: number;
}

/**
 * Replaces a proxy's process on SIGUSR2 without refusing a connection.
 *
 * 1. The process starts its own command line again, and goes on serving.
 * 2. The successor asks for each listening socket when its proxy has a certificate. Both processes then accept connections.
 * 3. When the successor serves all that this process serves, systemd and the PID file are told, and this process drains.
 * 4. After any failure until then, the successor is stopped and this process stays.
 */
export class Handover {
  readonly sockets: HandoverSockets;
  readonly #settings: HandoverSettings;
  readonly #io: Io;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #predecessor: Predecessor | undefined;
  readonly #replaced = Promise.withResolvers<void>();
  /** Set while this process is ready and does not drain. */
  #serving: ServingIds | undefined;
  #successor: Successor | undefined;

  /** @throws CommandFailure when the PID file cannot be written */
  constructor(settings: HandoverSettings, io: Io, { clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#settings = { ...settings, pidFile: settings.pidFile && resolve(io.cwd, settings.pidFile) };
    this.#io = io;
    this.#clock = clock;
    this.#logger = logger;
    this.#predecessor = io.env[SUCCESSOR_VARIABLE] === '1' && process.send !== undefined ? new Predecessor() : undefined;
    this.sockets = new HandoverSockets(this.#predecessor?.take);
    void this.#predecessor?.left.then(() => this.sockets.predecessorHasLeft());
    // The listener stays for good, because the signal would otherwise end a process that drains.
    io.onSignal(() => void this.#onSignal(), ['SIGUSR2']);
    try {
      if (this.#predecessor === undefined) claimPidFile(this.#settings.pidFile);
    } catch (error) {
      throw new CommandFailure(`==> ${messageOf(error)}`);
    }
  }

  /** Begins to take part in handovers, once the proxy has started. Resolves when a successor has replaced this process. */
  untilReplaced(serving: ServingIds): Promise<void> {
    if (this.#predecessor === undefined) writePidFile(this.#settings.pidFile);
    this.#serving = serving;
    void this.#predecessor?.report(serving, this.#clock);
    return this.#replaced.promise;
  }

  /** Ends a handover in progress, because this process stops. */
  close(): void {
    this.#serving = undefined;
    this.#successor?.dismiss();
    removePidFile(this.#settings.pidFile);
  }

  async #onSignal(): Promise<void> {
    const serving = this.#serving;
    if (serving === undefined) return this.#logger.warn('no handover: the proxy is starting or stopping');
    if (this.#successor !== undefined || this.sockets.isShared) return this.#logger.warn('no handover: one is in progress');
    if (process.pid === 1) return this.#logger.error('no handover: the container would end with this process');
    let successor: Successor | undefined;
    try {
      successor = this.#successor = new Successor({
        sockets: this.sockets,
        serving,
        clock: this.#clock,
        timeoutMs: this.#settings.timeoutMs,
      });
      this.#logger.info('handover: starting a successor', { pid: successor.pid });
      await successor.ready;
      await this.#handOverTo(successor);
    } catch (error) {
      successor?.dismiss();
      this.#logger.error('handover failed: this process goes on serving', { error: messageOf(error) });
    } finally {
      this.#successor = undefined;
    }
  }

  async #handOverTo(successor: Successor): Promise<void> {
    const { pid = 0 } = successor;
    try {
      await this.#announce(pid);
      if (!successor.isRunning || this.#serving === undefined) throw new Error('one of the two processes has stopped meanwhile');
    } catch (error) {
      if (this.#serving !== undefined) await this.#announce(process.pid).catch(() => undefined);
      throw error;
    }
    this.#successor = undefined;
    this.sockets.replaced();
    successor.confirm();
    this.#logger.info('handover: the successor serves, and this process drains', { pid });
    this.#replaced.resolve();
  }

  /** Names the process that serves. Without the message, systemd would stop the whole unit when this process exits. */
  async #announce(pid: number): Promise<void> {
    writePidFile(this.#settings.pidFile, pid);
    await createNotifySocket(this.#io.env['NOTIFY_SOCKET'] ?? '', (note) => this.#logger.debug(note))?.send(`MAINPID=${pid}`);
  }
}
