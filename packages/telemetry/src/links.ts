import { createSocket } from 'node:dgram';
import { connect, isIPv4 } from 'node:net';
import { Writable } from 'node:stream';
import { callbackify } from 'node:util';
import { type Clock, type Logger, messageOf } from '@lictor/base';
import { lookupHost, preferIpv4, resolveHost } from '@lictor/base/system';

export const RECONNECT_MS = 5_000;
export const MAX_UNSENT_BYTES = 1024 * 1024;
const LOOKUP_INTERVAL_MS = 30_000;

interface Target {
  readonly host: string;
  readonly port: number;
}

/** A connection that is opened again after a failure. Packets are dropped while it is down or its server reads too slowly. */
export class Link {
  readonly #open: () => Writable;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #stream: Writable | undefined;
  #openedMs = -Infinity;
  #lastWrite = Promise.resolve();
  #isFailing = false;

  constructor(open: () => Writable, clock: Clock, logger: Logger) {
    this.#open = open;
    this.#clock = clock;
    this.#logger = logger;
  }

  send(packet: string): void {
    if (!this.#stream?.writable && this.#clock.monotonic() - this.#openedMs >= RECONNECT_MS) {
      this.#stream?.destroy();
      this.#openedMs = this.#clock.monotonic();
      try {
        this.#stream = this.#open().on('error', (error) => this.#failed(messageOf(error)));
      } catch (error) {
        this.#failed(messageOf(error));
      }
    }
    const stream = this.#stream;
    if (!stream?.writable) return;
    if (stream.writableLength >= MAX_UNSENT_BYTES) return this.#failed('the server reads too slowly');
    this.#lastWrite = new Promise((resolve) => {
      stream.write(packet, (error) => {
        if (!error && stream.writableLength === 0) this.#succeeded();
        resolve();
      });
    });
  }

  /** Resolves when all packets so far have left or were dropped. */
  sent(): Promise<void> {
    return this.#lastWrite;
  }

  close(): void {
    this.#stream?.destroy();
  }

  #failed(error: string): void {
    if (!this.#isFailing) this.#logger.warn('export failed', { error });
    this.#isFailing = true;
  }

  #succeeded(): void {
    if (this.#isFailing) this.#logger.info('export works again');
    this.#isFailing = false;
  }
}

export function openTcp({ host, port }: Target): Writable {
  // The socket is resumed, because a paused one would not notice that the server has closed the connection.
  return connect({ host: host || '127.0.0.1', port, lookup: lookupHost }).resume();
}

/**
 * Opens a stream that sends each write as a datagram. The host's address is cached, so that few writes wait for a lookup.
 */
export function openUdp({ host, port }: Target, clock: Clock): Writable {
  const sockets = [createSocket('udp4'), createSocket('udp6')] as const;
  let found = { address: '', atMs: -Infinity };
  const send = callbackify(async (packet: Buffer): Promise<void> => {
    if (clock.monotonic() - found.atMs >= LOOKUP_INTERVAL_MS) {
      found = { address: preferIpv4(await resolveHost(host || '127.0.0.1')), atMs: clock.monotonic() };
    }
    const socket = sockets[isIPv4(found.address) ? 0 : 1];
    return new Promise((resolve, reject) => socket.send(packet, port, found.address, (error) => (error ? reject(error) : resolve())));
  });
  const stream = new Writable({
    write: (packet: Buffer, _encoding, done) => send(packet, done),
    destroy: (error, done) => {
      for (const socket of sockets) socket.close();
      done(error);
    },
  });
  for (const socket of sockets) socket.on('error', (error) => stream.destroy(error)).unref();
  return stream;
}
