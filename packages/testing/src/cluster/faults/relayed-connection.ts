import type { Socket } from 'node:net';
import { type Clock, sleep } from '@lictor/base';
import { resetSocket } from '@lictor/base/system';
import type { Link } from './links.ts';

/** Limits the data that a link holds back. A sender of more has to wait. */
const MAX_HELD_BYTES = 1024 * 1024;

/** The links for the two directions of a connection. */
export interface ConnectionLinks {
  /** From the caller to the callee. */
  readonly forward: Link;
  readonly backward: Link;
}

/**
 * Relays one TCP connection between two sockets that allow half-closes. Each direction follows the faults of its link. A cut link leaves
 * the connection half open, as a broken network does: data and the end of the connection are held back and arrive when the link heals.
 */
export class RelayedConnection {
  readonly closed: Promise<unknown>;
  readonly #sockets: readonly [Socket, Socket];
  readonly #clock: Clock;

  constructor(caller: Socket, callee: Socket, links: ConnectionLinks, clock: Clock) {
    this.#sockets = [caller, callee];
    this.#clock = clock;
    this.closed = Promise.all(this.#sockets.map((socket) => new Promise<void>((closed) => socket.once('close', () => closed()))));
    // An error is followed by 'close', which is relayed to the other side.
    for (const socket of this.#sockets) socket.on('error', () => undefined);
    this.#relay(caller, callee, links.forward);
    this.#relay(callee, caller, links.backward);
  }

  /** Resets both sides. */
  reset(): void {
    for (const socket of this.#sockets) resetSocket(socket);
  }

  /** Relays data and the end of one direction in order. */
  #relay(source: Socket, target: Socket, link: Link): void {
    let heldBytes = 0;
    let last = Promise.resolve();
    const follow = (bytes: number, deliver: () => void): void => {
      const { delayMs, isCut } = link.faults;
      heldBytes += bytes;
      const delayed = delayMs > 0 ? sleep(this.#clock, delayMs) : undefined;
      if (isCut || heldBytes > MAX_HELD_BYTES) source.pause();
      last = last.then(async () => {
        await delayed;
        await link.passable();
        heldBytes -= bytes;
        deliver();
        await drained(target);
        source.resume();
      });
    };
    source.on('data', (chunk: Buffer) => follow(chunk.length, () => void (target.writable && target.write(chunk))));
    source.on('end', () => follow(0, () => void (target.writable && target.end())));
    source.on('close', (hadError) => follow(0, () => (hadError ? resetSocket(target) : target.destroySoon())));
    // An accepted socket may have been paused until its caller was known.
    source.resume();
  }
}

/** Resolves when the socket can take more data, or when it has closed. */
function drained(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    if (!socket.writableNeedDrain || socket.destroyed) return resolve();
    socket.once('drain', resolve).once('close', () => resolve());
  });
}
