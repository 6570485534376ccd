import { once, setMaxListeners } from 'node:events';
import { createServer, isIP, type Server } from 'node:net';
import { joinHostPort, messageOf } from '@lictor/base';
import { type DatagramSocket, openDatagrams, preferIpv4, resolveHost, startListening } from '@lictor/base/system';
import { GossipError } from '../errors.ts';
import type { Address } from '../swim/index.ts';
import { MAX_STREAM_BYTES } from '../wire/index.ts';
import { parseAddress } from './address.ts';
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
    const onFailed = (): void => this.#handlers?.onTrouble('send-failed', to);
    const sendTo = (address: string): void => this.#udp?.send(packet, { address, port }, onFailed);
    if (isIP(host) !== 0) sendTo(host);
    else resolveHost(host).then(preferIpv4).then(sendTo).catch(onFailed);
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
    await once(startListening(tcp, { host, port }), 'listening');
    const address = tcp.address();
    if (address === null || typeof address === 'string') throw new GossipError('unreachable', 'no port');
    // After the start, an error means a failed accept, which the client also notices.
    tcp.on('error', () => handlers.onTrouble('stream-broken', host));
    await this.#bindDatagrams(address.port, handlers);
    return address.port;
  }

  async #bindDatagrams(port: number, handlers: TransportHandlers): Promise<void> {
    const { host } = this.#options;
    this.#udp = await openDatagrams(
      { host, port, receiveBufferBytes: RECEIVE_BUFFER_BYTES },
      {
        onError: () => handlers.onTrouble('send-failed', host),
        onMessage: (packet, from) => {
          if (handlers.isAllowed(from.address)) handlers.onPacket(joinHostPort(from.address, from.port), packet);
          else handlers.onTrouble('not-allowed', from.address);
        },
      },
    );
  }

  async #close(): Promise<void> {
    const [udp, tcp] = [this.#udp, this.#tcp];
    this.#udp = undefined;
    this.#tcp = undefined;
    this.#streams?.stop();
    await Promise.all([udp?.close(), tcp?.[Symbol.asyncDispose]()]);
  }
}
