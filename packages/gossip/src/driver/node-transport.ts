import { createSocket, type Socket as DatagramSocket } from 'node:dgram';
import { once, setMaxListeners } from 'node:events';
import { createServer, isIP, type Server } from 'node:net';
import { joinHostPort, messageOf } from '@lictor/base';
import { LISTEN_BACKLOG, listenTarget, resolveHost } from '@lictor/base/system';
import { GossipError } from '../errors.ts';
import type { Address } from '../swim/index.ts';
import { MAX_STREAM_BYTES } from '../wire/index.ts';
import { parseAddress, plainIp } from './address.ts';
import type { Transport, TransportHandlers } from './ports.ts';
import { dial, IncomingStreams } from './streams.ts';

export interface NodeTransportOptions {
  /** An IP address of this machine. `0.0.0.0` and `::` listen on all. */
  readonly host: string;
  /** The port for datagrams and streams. 0 chooses one that is free for both. */
  readonly port: number;
  /** The time limit in ms for a stream that a peer has opened, usually the profile's `streamTimeoutMs`. */
  readonly streamTimeoutMs: number;
  /** The maximum number of open streams from peers. Default: 128. */
  readonly maxStreams?: number;
  /** The maximum number of open streams from one IP address. Default: 32. */
  readonly maxStreamsPerPeer?: number;
  /** The maximum size in bytes of a message on a stream. Default: 20 MiB. */
  readonly maxStreamBytes?: number;
  /** The maximum number of buffered bytes of all incoming streams together. Default: 64 MiB. */
  readonly maxHeldBytes?: number;
}

const MAX_STREAMS = 128;
const MAX_STREAMS_PER_PEER = 32;
const MAX_HELD_BYTES = 64 * 1024 * 1024;
/** The kernel buffers this much while the event loop is busy. */
const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024;
const BIND_TRIES = 10;

/** A transport over UDP and TCP on one port. */
export class NodeTransport implements Transport {
  readonly #options: NodeTransportOptions;
  readonly #maxBytes: number;
  readonly #stopped = new AbortController();
  #udp: DatagramSocket | undefined;
  #tcp: Server | undefined;
  #streams: IncomingStreams | undefined;
  #handlers: TransportHandlers | undefined;

  constructor(options: NodeTransportOptions) {
    this.#options = options;
    this.#maxBytes = options.maxStreamBytes ?? MAX_STREAM_BYTES;
    // There is one listener per open stream, but Node warns at more than ten.
    setMaxListeners(0, this.#stopped.signal);
  }

  async start(handlers: TransportHandlers): Promise<Address> {
    this.#handlers = handlers;
    const { host, port } = this.#options;
    // With port 0, a port that is free for TCP may be taken for UDP.
    for (let tries = port === 0 ? BIND_TRIES : 1; ; tries--) {
      try {
        return joinHostPort(host, await this.#bind(handlers));
      } catch (error) {
        await this.#close();
        if (tries > 1) continue;
        const reason = messageOf(error);
        throw new GossipError('unreachable', `gossip cannot listen on ${joinHostPort(host, port)}: ${reason}`, { cause: error });
      }
    }
  }

  send(to: Address, packet: Uint8Array): void {
    const { host, port } = parseAddress(to, 1);
    this.#udp?.send(packet, port, host, (error) => {
      if (error !== null) this.#handlers?.onTrouble('send-failed', to);
    });
  }

  exchange(to: Address, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    if (this.#stopped.signal.aborted) return Promise.reject(new GossipError('stopped', 'gossip has stopped'));
    return dial(to, request, { timeoutMs, maxBytes: this.#maxBytes, signal: this.#stopped.signal });
  }

  async resolve(host: string): Promise<readonly string[]> {
    try {
      return await resolveHost(host);
    } catch (error) {
      throw new GossipError('unreachable', `cannot resolve ${host}`, { cause: error });
    }
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#close();
  }

  async #bind(handlers: TransportHandlers): Promise<number> {
    const { host, port, streamTimeoutMs, maxStreams, maxStreamsPerPeer, maxHeldBytes } = this.#options;
    const limits = {
      timeoutMs: streamTimeoutMs,
      maxBytes: this.#maxBytes,
      maxStreams: maxStreams ?? MAX_STREAMS,
      maxStreamsPerPeer: maxStreamsPerPeer ?? MAX_STREAMS_PER_PEER,
      maxHeldBytes: maxHeldBytes ?? MAX_HELD_BYTES,
    };
    const streams = new IncomingStreams(limits, handlers);
    this.#streams = streams;
    const tcp = createServer({ noDelay: true }, (socket) => streams.accept(socket));
    this.#tcp = tcp;
    await once(tcp.listen(listenTarget({ host, port }), LISTEN_BACKLOG), 'listening');
    const address = tcp.address();
    if (address === null || typeof address === 'string') throw new GossipError('unreachable', 'no port');
    // After the start, an error means a failed accept, which the client also notices.
    tcp.on('error', () => handlers.onTrouble('stream-broken', host));
    await this.#bindDatagrams(address.port, handlers);
    return address.port;
  }

  async #bindDatagrams(port: number, handlers: TransportHandlers): Promise<void> {
    const { host } = this.#options;
    const udp = createSocket({ type: isIP(host) === 6 ? 'udp6' : 'udp4', recvBufferSize: RECEIVE_BUFFER_BYTES });
    this.#udp = udp;
    await new Promise<void>((resolve, reject) => udp.once('error', reject).bind({ port, address: host, exclusive: true }, resolve));
    udp.removeAllListeners('error').on('error', () => handlers.onTrouble('send-failed', host));
    udp.on('message', (packet, { address, port: fromPort }) => {
      const ip = plainIp(address);
      if (handlers.isAllowed(ip)) handlers.onPacket(joinHostPort(ip, fromPort), packet);
      else handlers.onTrouble('not-allowed', ip);
    });
  }

  async #close(): Promise<void> {
    const [udp, tcp] = [this.#udp, this.#tcp];
    this.#udp = undefined;
    this.#tcp = undefined;
    this.#streams?.stop();
    await Promise.all([closed(udp), closed(tcp?.listening === true ? tcp : undefined)]);
  }
}

function closed(closable: { close(callback: () => void): unknown } | undefined): Promise<void> {
  return new Promise((resolve) => {
    if (closable === undefined) return resolve();
    try {
      closable.close(() => resolve());
    } catch {
      // The socket was never open.
      resolve();
    }
  });
}
