import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { type Clock, lazyPromise } from '@lictor/base';

export interface LoopbackAddress {
  readonly host: string;
  readonly port: number;
}

const HOST = '127.0.0.1';
/** How long an accepted connection may wait for this process to claim it, and how many may wait. */
const CLAIM_TIMEOUT_MS = 10_000;
const MAX_UNCLAIMED = 1024;

/**
 * A port on which this process connects to itself, because grpc-js opens a real socket for every connection of a channel.
 *
 * 1. An accepted connection is handed out only to `claim`, which takes its other end as the proof. Other programs on the machine can
 *    connect too, but nothing is read from them or sent to them.
 * 2. Neither the port nor the accepted ends keep the process alive.
 */
export class Loopback {
  readonly #clock: Clock;
  readonly #server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => this.#accept(socket)).unref();
  /**
   * `#unclaimed` and `#claims` are keyed by the client's address and port. Both are needed, because `accept` and `claim` come in either
   * order.
   */
  readonly #unclaimed = new Map<string, () => Socket>();
  readonly #claims = new Map<string, (socket: Socket) => void>();
  readonly #accepted = new Set<Socket>();
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
    // A failed `accept` leaves the port open, and a failed `listen` is reported by `open`.
    this.#server.on('error', () => undefined);
  }

  /** Opens the port at the first call, and returns its address. @throws the error of `listen`, after which the next call tries again */
  readonly open = lazyPromise(() => this.#listen());

  /** Calls back with the accepted end of a connection that this process has made to the port, unless the connection closes first. */
  claim(connected: Socket, onAccepted: (socket: Socket) => void): void {
    const key = `${connected.localAddress} ${connected.localPort}`;
    const take = this.#unclaimed.get(key);
    if (take !== undefined) return onAccepted(take());
    this.#claims.set(key, onAccepted);
    connected.once('close', () => this.#claims.get(key) === onAccepted && this.#claims.delete(key));
  }

  /** Closes the port and all its connections. */
  close(): void {
    this.#isClosed = true;
    if (this.#server.listening) this.#server.close();
    for (const socket of this.#accepted) socket.destroy();
  }

  async #listen(): Promise<LoopbackAddress> {
    // Without `exclusive`, the workers of node:cluster would share one port and get each other's connections.
    await once(this.#server.listen({ host: HOST, port: 0, exclusive: true }), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    if (this.#isClosed) this.#server.close();
    return { host: HOST, port };
  }

  #accept(socket: Socket): void {
    const key = `${socket.remoteAddress} ${socket.remotePort}`;
    this.#accepted.add(socket.unref());
    socket.on('error', () => undefined).once('close', () => this.#accepted.delete(socket));
    const onAccepted = this.#claims.get(key);
    if (onAccepted === undefined) return this.#hold(key, socket);
    this.#claims.delete(key);
    onAccepted(socket);
  }

  /**
   * Keeps an accepted connection until it is claimed. When too many wait, the oldest one is closed: it most likely belongs to another
   * program, because this process claims its own within a turn of the event loop.
   */
  #hold(key: string, socket: Socket): void {
    const [oldest] = this.#unclaimed.values();
    if (this.#unclaimed.size >= MAX_UNCLAIMED) oldest?.().destroy();
    const timer = this.#clock.setTimer(CLAIM_TIMEOUT_MS, () => socket.destroy());
    const take = (): Socket => {
      timer.cancel();
      if (this.#unclaimed.get(key) === take) this.#unclaimed.delete(key);
      return socket;
    };
    this.#unclaimed.set(key, take);
    socket.once('close', take);
  }
}
