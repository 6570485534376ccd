import { type Clock, sleep } from '@lictor/base';
import type { PredecessorMessage, ServingIds, SuccessorMessage } from './messages.ts';

const REPORT_INTERVAL_MS = 50;

/** The process that this one replaces, as its successor sees it. */
export class Predecessor {
  /** Resolves when the predecessor has been replaced, or has ended. */
  readonly left: Promise<void>;
  #hasLeft = false;
  /** Settles when every socket that was asked for has been answered. */
  #lastTake: Promise<unknown> = Promise.resolve();
  #onSocket: ((handle: object | undefined) => void) | undefined;

  constructor() {
    const left = Promise.withResolvers<void>();
    const leave = (): void => {
      this.#hasLeft = true;
      this.#onSocket?.(undefined);
      left.resolve();
    };
    this.left = left.promise;
    process.on('message', (message, handle) => {
      const { kind } = message as PredecessorMessage;
      if (kind === 'socket') this.#onSocket?.(handle ?? undefined);
      if (kind === 'replaced') leave();
    });
    process.once('disconnect', leave);
    if (!process.connected) leave();
  }

  /** Asks for one socket at a time, because Node queues further handles, and a socket could be closed while it waits there. */
  readonly take = (key: string): Promise<object | undefined> => {
    const ask = (): Promise<object | undefined> =>
      new Promise((resolve) => {
        if (this.#hasLeft) return resolve(undefined);
        this.#onSocket = resolve;
        send({ kind: 'take', key });
      });
    const taken = this.#lastTake.then(ask);
    this.#lastTake = taken;
    return taken;
  };

  /** Tells the predecessor what this process serves, until the predecessor has left. */
  async report(serving: ServingIds, clock: Clock): Promise<void> {
    while (!this.#hasLeft) {
      await sleep(clock, REPORT_INTERVAL_MS);
      const ids = serving();
      // The predecessor may close its sockets upon this message, so those that are being taken must have arrived.
      await this.#lastTake;
      if (ids !== undefined) send({ kind: 'serving', ids });
    }
  }
}

/** Ignores a closed channel, which `disconnect` reports. */
function send(message: SuccessorMessage): void {
  process.send?.(message, () => undefined);
}
