import { createServer, type Server, type Socket } from 'node:net';
import type { Clock, Logger } from '@lictor/base';
import {
  type DatagramOptions,
  type DatagramPeer,
  type DatagramSocket,
  openReplySocket,
  SliceQueue,
  startListening,
  takesReservedDescriptor,
} from '@lictor/base/system';
import type { DnsHandler } from './handler.ts';
import { withLengthPrefix } from './recursor.ts';

export interface DnsServerDeps {
  /** Answers each message, usually from `createDnsHandler`. */
  readonly handler: DnsHandler;
  /** Closes idle TCP connections. */
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The most questions that one thread answers at a time. Further ones are dropped, as by a full socket buffer. */
export const MAX_PENDING = 4096;
const MAX_TCP_CONNECTIONS = 512;
/** The time after which an idle TCP connection is closed. */
const TCP_IDLE_MS = 8000;

/** Serves DNS over UDP and TCP on the same address and port. */
export class DnsListener {
  readonly #deps: DnsServerDeps;
  readonly #listen: DatagramOptions;
  readonly #connections = new Set<Socket>();
  readonly #slices: SliceQueue;
  #udp: DatagramSocket | undefined;
  #tcp: Server | undefined;
  #pending = 0;

  constructor(listen: DatagramOptions, deps: DnsServerDeps) {
    this.#listen = listen;
    this.#deps = deps;
    this.#slices = new SliceQueue(deps.clock);
  }

  /** The port. With port 0 the kernel chooses one for TCP, and UDP uses the same. */
  get port(): number {
    const address = this.#tcp?.address();
    return typeof address === 'object' && address !== null ? address.port : this.#listen.port;
  }

  /** Opens both sockets. @throws the error of listen(2) or bind(2) */
  async start(): Promise<void> {
    this.#tcp = await this.#startTcp();
    try {
      this.#udp = await openReplySocket(
        { ...this.#listen, port: this.port },
        {
          onMessage: (message, peer) => this.answerDatagram(message, peer),
          onError: (error) => this.#deps.logger.error('dns: udp socket error', { error: error.message }),
        },
      );
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  async stop(): Promise<void> {
    for (const connection of this.#connections) connection.destroy();
    const { udp, tcp } = { udp: this.#udp, tcp: this.#tcp };
    this.#udp = undefined;
    this.#tcp = undefined;
    await Promise.all([udp?.close(), tcp === undefined ? undefined : new Promise<void>((closed) => tcp.close(() => closed()))]);
  }

  /** Answers a datagram that has arrived at this address, also at the socket of another thread. */
  answerDatagram(message: Buffer, peer: DatagramPeer): void {
    void this.#answer(message, 'udp', peer.address, (reply) => this.#udp?.send(reply, peer));
  }

  #startTcp(): Promise<Server> {
    return new Promise((resolve, reject) => {
      const server = createServer({ allowHalfOpen: true }, (socket) =>
        takesReservedDescriptor(socket) ? socket.destroy() : this.#serve(socket),
      );
      server.maxConnections = MAX_TCP_CONNECTIONS;
      server.once('error', reject);
      startListening(server, this.#listen).once('listening', () => {
        server.off('error', reject);
        server.on('error', (error) => this.#deps.logger.error('dns: tcp listener error', { error: error.message }));
        resolve(server);
      });
    });
  }

  /** Answers the messages of a TCP connection in order. Each has two bytes of length before it (RFC 1035 section 4.2.2). */
  #serve(socket: Socket): void {
    this.#connections.add(socket);
    let received: Buffer = Buffer.alloc(0);
    let idle = this.#armIdle(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => {
      idle.cancel();
      this.#connections.delete(socket);
    });
    const peer = socket.remoteAddress ?? '';
    let answered = Promise.resolve();
    const next = async (): Promise<void> => {
      while (!socket.destroyed && received.length >= 2 && received.length >= 2 + received.readUInt16BE(0)) {
        const end = 2 + received.readUInt16BE(0);
        const message = received.subarray(2, end);
        received = received.subarray(end);
        await this.#answer(message, 'tcp', peer, (reply) => socket.write(withLengthPrefix(reply)));
        // An answer can be a thousand times as long as its question, so a client that does not read gets no more and becomes idle.
        if (socket.writableNeedDrain) await new Promise((resolve) => socket.once('drain', resolve));
        if (received.length > 0) await this.#slices.turn();
      }
      socket.resume();
    };
    socket.on('data', (chunk: Buffer) => {
      idle.cancel();
      idle = this.#armIdle(socket);
      received = Buffer.concat([received, chunk]);
      socket.pause();
      answered = next();
    });
    // A client that has closed its sending side still gets its answers.
    socket.on('end', () => void answered.then(() => socket.end()));
  }

  #armIdle(socket: Socket): { cancel(): void } {
    return this.#deps.clock.setTimer(TCP_IDLE_MS, () => socket.destroy());
  }

  async #answer(message: Buffer, transport: 'udp' | 'tcp', peer: string, send: (reply: Buffer) => void): Promise<void> {
    if (this.#pending >= MAX_PENDING) return;
    this.#pending++;
    try {
      const reply = await this.#deps.handler(message, transport, peer);
      if (reply !== undefined) send(reply);
    } finally {
      this.#pending--;
    }
  }
}
