import * as grpc from '@grpc/grpc-js';
import type { NodeId } from '../core/entry.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import type { StoredSnapshot, Transport, TransportHandler } from '../driver/ports.ts';
import { decodeFrame, MAX_FRAME_BYTES } from './codec.ts';
import { type GrpcTransportDeps, Peer, type PeerOptions } from './peer.ts';
import { EXCHANGE, METADATA, SNAPSHOT, widenReceiveWindow } from './protocol.ts';
import { receiveSnapshot } from './snapshot-stream.ts';

export type RaftCall = grpc.ServerReadableStream<Buffer, Buffer> | grpc.ServerDuplexStream<Buffer, Buffer>;

export interface GrpcTransportOptions {
  /** This server's id, as in `RaftOptions`. */
  readonly id: NodeId;
  /** The id of this server's cluster. Calls from servers of another cluster are refused, whatever address they used. */
  readonly clusterId: string;
  /**
   * The Raft service is added to this server, which its creator binds and stops. Create it with `GRPC_SERVER_OPTIONS`, or large frames are
   * refused.
   */
  readonly server: grpc.Server;
  /** Returns why a caller must not use the service, or undefined if it may. The reason is sent to the caller. Default: every caller may. */
  readonly authorize?: (call: RaftCall) => string | undefined;
  /** Returns the credentials for the connection to another server. Default: plain text. */
  readonly clientCredentials?: (address: string, id: NodeId) => grpc.ChannelCredentials;
}

/** The transport only adds its service to the server, so the caller may pass one that is not created yet. */
type Options = Omit<GrpcTransportOptions, 'server'> & { readonly server: Pick<grpc.Server, 'addService'> };

/** Limits the memory that a peer can use, and detects dead connections by pings. */
export const GRPC_SERVER_OPTIONS: grpc.ServerOptions = {
  'grpc.max_receive_message_length': MAX_FRAME_BYTES,
  'grpc.max_send_message_length': MAX_FRAME_BYTES,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
};

/**
 * Options for every channel between nodes of a cluster. Proxy variables and DNS settings that are meant for external services must not
 * affect them.
 */
export const GRPC_CHANNEL_OPTIONS: grpc.ChannelOptions = {
  ...GRPC_SERVER_OPTIONS,
  'grpc.use_local_subchannel_pool': 1,
  // grpc-js obeys grpc_proxy, https_proxy and http_proxy by default, but a web proxy does not carry Raft.
  'grpc.enable_http_proxy': 0,
  // Otherwise a TXT record beside a server's name could set timeouts and retries.
  'grpc.service_config_disable_resolution': 1,
};

const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  ...GRPC_CHANNEL_OPTIONS,
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // A stream gets its reply only at the end, so grpc-js would keep up to a megabyte of sent messages for a retry: many minutes of
  // heartbeats, each holding a shared 64 KiB slab. The core itself sends again whatever was lost.
  'grpc.enable_retries': 0,
  // The buffer for retries is filled even when they are disabled.
  'grpc.per_rpc_retry_buffer_size': 0,
};

/**
 * Carries Raft messages over gRPC. Each peer has one long-lived stream of frames. A snapshot gets its own channel, so that heartbeats do
 * not wait behind it. Callers receive UNAVAILABLE before `start` and after `stop`.
 */
export class GrpcTransport implements Transport {
  readonly #options: Options;
  readonly #deps: GrpcTransportDeps;
  readonly #peers = new Map<NodeId, Peer>();
  /** A function for each open call that ends it. */
  readonly #calls = new Set<() => void>();
  #handler: TransportHandler | undefined;

  constructor(options: Options, deps: GrpcTransportDeps) {
    this.#options = options;
    this.#deps = deps;
    options.server.addService(
      { exchange: EXCHANGE, snapshot: SNAPSHOT },
      {
        exchange: (call: grpc.ServerReadableStream<Buffer, Buffer>, done: grpc.sendUnaryData<Buffer>) => this.#serveExchange(call, done),
        snapshot: (call: grpc.ServerDuplexStream<Buffer, Buffer>) => this.#serveSnapshot(call),
      },
    );
  }

  start(handler: TransportHandler): Promise<void> {
    this.#handler = handler;
    return Promise.resolve();
  }

  setPeers(addresses: ReadonlyMap<NodeId, string>): void {
    for (const [id, peer] of this.#peers) {
      if (addresses.get(id) === peer.address) continue;
      peer.close();
      this.#peers.delete(id);
    }
    for (const [id, address] of addresses) {
      if (id === this.#options.id || this.#peers.has(id)) continue;
      const peer = new Peer(id, address, this.#peerOptions(id, address), this.#deps);
      this.#peers.set(id, peer);
      peer.connect();
    }
  }

  send(message: Message): void {
    this.#peers.get(message.to)?.send(message);
  }

  sendSnapshot(message: SnapshotRequest, snapshot: StoredSnapshot): Promise<boolean> {
    return this.#peers.get(message.to)?.sendSnapshot(message, snapshot) ?? Promise.resolve(false);
  }

  stop(): Promise<void> {
    this.#handler = undefined;
    for (const peer of this.#peers.values()) peer.close();
    this.#peers.clear();
    for (const end of this.#calls) end();
    this.#calls.clear();
    return Promise.resolve();
  }

  #peerOptions(id: NodeId, address: string): PeerOptions {
    const metadata = new grpc.Metadata();
    metadata.set(METADATA.cluster, this.#options.clusterId);
    metadata.set(METADATA.from, this.#options.id);
    const credentials = this.#options.clientCredentials?.(address, id) ?? grpc.credentials.createInsecure();
    return { metadata, credentials, channel: CHANNEL_OPTIONS };
  }

  #serveExchange(call: grpc.ServerReadableStream<Buffer, Buffer>, done: grpc.sendUnaryData<Buffer>): void {
    call.on('error', () => undefined);
    const refusal = this.#refusal(call);
    if (refusal !== undefined) {
      done(refusal);
      return;
    }
    this.#track(call, () => done(STOPPED));
    this.#peers.get(String(call.metadata.get(METADATA.from)[0]))?.heardFrom();
    call.on('data', (frame: Buffer) => {
      try {
        for (const message of decodeFrame(frame)) this.#receive(message, call.metadata);
      } catch (error) {
        this.#count('rejected');
        this.#deps.logger.warn('closed a raft connection after an invalid frame', { peer: call.getPeer(), error });
        call.destroy();
        done({ code: grpc.status.INVALID_ARGUMENT, details: 'not a frame' });
      }
    });
    call.on('end', () => done(null, Buffer.alloc(0)));
  }

  #serveSnapshot(call: grpc.ServerDuplexStream<Buffer, Buffer>): void {
    const refusal = this.#refusal(call);
    if (refusal !== undefined) {
      call.emit('error', refusal);
      return;
    }
    this.#track(call, () => call.emit('error', STOPPED));
    receiveSnapshot(call, (meta) => this.#handler?.receiveSnapshot(meta) ?? Promise.reject(new Error(STOPPED.details))).then(
      (message) => this.#receive(message, call.metadata),
      (error: unknown) => {
        this.#count('rejected');
        this.#deps.logger.warn('a snapshot could not be received', { peer: call.getPeer(), error });
      },
    );
  }

  #track(call: RaftCall, end: () => void): void {
    widenReceiveWindow(call);
    this.#calls.add(end);
    for (const event of ['close', 'end', 'error', 'cancelled']) call.on(event, () => this.#calls.delete(end));
  }

  /** Accepts only messages that the caller sends in its own name and to this server. */
  #receive(message: Message, metadata: grpc.Metadata): void {
    if (message.from === metadata.get(METADATA.from)[0] && message.to === this.#options.id) this.#handler?.receive(message);
    else this.#count('rejected');
  }

  /** Checks authorisation first, so that other callers learn nothing about this server. */
  #refusal(call: RaftCall): CallStatus | undefined {
    const denied = this.#authorize(call);
    if (denied !== undefined) {
      this.#count('denied');
      return { code: grpc.status.PERMISSION_DENIED, details: denied };
    }
    const [cluster] = call.metadata.get(METADATA.cluster);
    if (cluster !== this.#options.clusterId) {
      this.#count('rejected');
      const details = `this server belongs to cluster ${this.#options.clusterId}, not ${String(cluster)}`;
      return { code: grpc.status.FAILED_PRECONDITION, details };
    }
    return this.#handler === undefined ? STOPPED : undefined;
  }

  /** Denies the call if the check fails. */
  #authorize(call: RaftCall): string | undefined {
    try {
      return this.#options.authorize?.(call);
    } catch (error) {
      this.#deps.logger.error('a raft caller could not be authorised', { peer: call.getPeer(), error });
      return 'not authorised';
    }
  }

  #count(what: 'rejected' | 'denied'): void {
    this.#deps.metrics.incrCounter(`raft.rpc.${what}`, 1);
  }
}

type CallStatus = Pick<grpc.StatusObject, 'code' | 'details'>;

const STOPPED: CallStatus = { code: grpc.status.UNAVAILABLE, details: 'raft is not running on this server' };
