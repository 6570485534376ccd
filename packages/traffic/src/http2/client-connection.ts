import type { Socket } from 'node:net';
import type { Clock } from '@lictor/base';
import { Deadline, NEVER } from '../http/deadline.ts';
import type { HttpFailure } from '../http/exchange.ts';
import type { ClientExchange } from './client-exchange.ts';
import { ClientSession, type ClientSessionOwner } from './core/client-session.ts';
import { Wire } from './wire.ts';

const SETTINGS_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 60_000;
const NOT_READY: HttpFailure = { kind: 'connect', reason: 'the server has closed the connection or does not speak HTTP/2' };

/** One connection of a pool. It takes requests once the server's SETTINGS frame has given the limit of concurrent streams. */
export class ClientConnection implements ClientSessionOwner {
  readonly #wire: Wire<ClientSession>;
  readonly #deadline: Deadline;
  /** Undefined once it has been called. */
  #onSettled: ((failure?: HttpFailure) => void) | undefined;

  /**
   * @param onSettled Called once: when the connection is ready, or with the reason why it never will be
   * @param onSilent Called when the connection is retired because the server has stopped answering. Default: the server is not probed
   */
  constructor(socket: Socket, clock: Clock, onSettled: (failure?: HttpFailure) => void, onSilent?: () => void) {
    this.#onSettled = onSettled;
    this.#deadline = new Deadline(clock, () => (this.#onSettled === undefined ? this.retire() : this.close()));
    this.#deadline.set(SETTINGS_TIMEOUT_MS);
    this.#wire = new Wire(socket, {
      clock,
      // The timeouts of routes limit how long a request waits for a server that does not read.
      stallMs: NEVER,
      createSession: (output) => new ClientSession(output, clock, this),
      onSilent: onSilent && (() => this.#retireSilent(onSilent)),
      onEnded: () => {
        this.#deadline.cancel();
        this.#settle(NOT_READY);
      },
    });
  }

  get hasRoom(): boolean {
    return this.#wire.session.hasRoom && !this.#wire.hasEnded;
  }

  send(exchange: ClientExchange): void {
    const { session } = this.#wire;
    const { isIdleAfterUse } = session;
    this.#deadline.set(NEVER);
    exchange.start(session.openStream(exchange), isIdleAfterUse);
  }

  /** Takes no more requests, and closes after the last one. */
  retire(): void {
    this.#wire.session.retire();
  }

  close(): void {
    this.#wire.close();
  }

  onReady(): void {
    this.onIdle();
    this.#settle(undefined);
  }

  onIdle(): void {
    this.#deadline.set(IDLE_TIMEOUT_MS);
  }

  onGoaway(): void {
    this.#wire.watchPeer();
  }

  /** The open streams stay, because they may have reached the server and survive a short outage. */
  #retireSilent(onSilent: () => void): void {
    const { isRetired } = this.#wire.session;
    this.retire();
    this.#wire.watchPeer();
    if (!isRetired) onSilent();
  }

  #settle(failure: HttpFailure | undefined): void {
    const onSettled = this.#onSettled;
    this.#onSettled = undefined;
    onSettled?.(failure);
  }
}
