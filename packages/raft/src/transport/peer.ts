import * as grpc from '@grpc/grpc-js';
import { type Clock, freeBytes, type Logger, type Metrics } from '@lictor/base';
import { entryBytes, type NodeId } from '../core/entry.ts';
import type { Message, SnapshotRequest } from '../core/message.ts';
import type { StoredSnapshot } from '../driver/ports.ts';
import { encodeFrame, MAX_MESSAGES } from './codec.ts';
import { CommitNotices } from './commit-notices.ts';
import { EXCHANGE } from './protocol.ts';
import { sendSnapshot } from './snapshot-stream.ts';

export interface GrpcTransportDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

export interface PeerOptions {
  readonly metadata: grpc.Metadata;
  readonly credentials: grpc.ChannelCredentials;
  readonly channel: grpc.ChannelOptions;
}

/**
 * The maximum size of the messages that wait for a slow peer. Further ones are dropped, and the core sends again whatever the peer still
 * needs.
 */
const MAX_QUEUED_BYTES = 32 * 1024 * 1024;
/**
 * Messages of one turn of the event loop are sent as one frame of up to this size. A large value so has a frame of its own, which the follower's
 * state can share instead of copying it.
 */
const FRAME_BYTES = 512 * 1024;
const MESSAGE_BYTES = 64;
const RETRY_MS = 100;

type Stream = grpc.ClientWritableStream<Buffer>;

/** The connection to one other server. */
export class Peer {
  readonly id: NodeId;
  readonly address: string;
  readonly #options: PeerOptions;
  readonly #deps: GrpcTransportDeps;
  readonly #notices: CommitNotices;
  #client: grpc.Client;
  #stream: Stream | undefined;
  #queue: Message[] = [];
  #queuedBytes = 0;
  #isFlushing = false;
  #isBlocked = false;
  #retryAtMs = 0;
  #closed = false;
  #hasLoggedRefusal = false;

  constructor(id: NodeId, address: string, options: PeerOptions, deps: GrpcTransportDeps) {
    this.id = id;
    this.address = address;
    this.#options = options;
    this.#deps = deps;
    this.#client = new grpc.Client(address, options.credentials, options.channel);
    this.#notices = new CommitNotices(deps.clock, (notice) => this.#enqueue(notice));
  }

  send(message: Message): void {
    if (message.type !== 'append' || !this.#notices.holds(message)) this.#enqueue(message);
  }

  #enqueue(message: Message): void {
    const bytes = sizeOf(message);
    if (this.#closed || this.#queuedBytes + bytes > MAX_QUEUED_BYTES) {
      this.#deps.metrics.incrCounter('raft.rpc.dropped', 1);
      return;
    }
    this.#queue.push(message);
    this.#queuedBytes += bytes;
    this.#scheduleFlush();
  }

  /** Opens the stream before there is a message. A peer that could not reach this server so learns that it is back. */
  connect(): void {
    this.#openStream();
  }

  /** The peer has called, so it is running. A channel that waits before its next attempt to connect is replaced by one that does not. */
  heardFrom(): void {
    this.#retryAtMs = 0;
    if (this.#closed || this.#client.getChannel().getConnectivityState(false) !== grpc.connectivityState.TRANSIENT_FAILURE) return;
    this.#stream?.cancel();
    this.#stream = undefined;
    this.#isBlocked = false;
    this.#client.close();
    this.#client = new grpc.Client(this.address, this.#options.credentials, this.#options.channel);
    this.connect();
  }

  async sendSnapshot(message: SnapshotRequest, snapshot: StoredSnapshot): Promise<boolean> {
    if (this.#closed) return false;
    // Use a separate channel, so that heartbeats do not wait behind the data.
    const client = new grpc.Client(this.address, this.#options.credentials, this.#options.channel);
    try {
      await sendSnapshot(client, this.#options.metadata, message, snapshot);
      return true;
    } catch (error) {
      this.#deps.logger.warn('a snapshot could not be delivered', { peer: this.id, address: this.address, error });
      return false;
    } finally {
      client.close();
    }
  }

  close(): void {
    this.#closed = true;
    this.#notices.drop();
    this.#stream?.cancel();
    this.#client.close();
    this.#drop();
  }

  #scheduleFlush(): void {
    if (this.#isFlushing || this.#isBlocked) return;
    this.#isFlushing = true;
    queueMicrotask(() => {
      this.#isFlushing = false;
      this.#flush();
    });
  }

  #flush(): void {
    const stream = this.#openStream();
    if (stream === undefined) {
      this.#drop();
      return;
    }
    while (this.#queue.length > 0 && !this.#isBlocked) {
      const frame = encodeFrame(this.#takeFrame());
      this.#isBlocked = !stream.write(frame, () => freeBytes(frame));
    }
  }

  #takeFrame(): readonly Message[] {
    let count = 0;
    let bytes = 0;
    for (const message of this.#queue) {
      const size = sizeOf(message);
      if (count === MAX_MESSAGES || (count > 0 && bytes + size > FRAME_BYTES)) break;
      bytes += size;
      count++;
    }
    this.#queuedBytes -= bytes;
    return this.#queue.splice(0, count);
  }

  #openStream(): Stream | undefined {
    if (this.#stream !== undefined || this.#closed) return this.#stream;
    if (this.#deps.clock.monotonic() < this.#retryAtMs) return undefined;
    const { path, requestSerialize, responseDeserialize } = EXCHANGE;
    const stream = this.#client.makeClientStreamRequest(path, requestSerialize, responseDeserialize, this.#options.metadata, (error) =>
      this.#ended(stream, error),
    );
    stream.on('drain', () => {
      this.#isBlocked = false;
      this.#scheduleFlush();
    });
    stream.on('error', () => undefined);
    this.#isBlocked = false;
    this.#stream = stream;
    return stream;
  }

  #ended(stream: Stream, error: grpc.ServiceError | null): void {
    if (this.#stream !== stream) return;
    this.#stream = undefined;
    this.#isBlocked = false;
    this.#retryAtMs = this.#deps.clock.monotonic() + RETRY_MS;
    this.#drop();
    if (error === null || this.#closed || this.#hasLoggedRefusal) return;
    // Log an error that an operator can fix, once. The core reports peers that are unreachable.
    this.#hasLoggedRefusal = error.code === grpc.status.FAILED_PRECONDITION || error.code === grpc.status.PERMISSION_DENIED;
    if (this.#hasLoggedRefusal)
      this.#deps.logger.error('a raft peer refuses this server', { peer: this.id, address: this.address, error: error.details });
  }

  #drop(): void {
    if (this.#queue.length > 0) this.#deps.metrics.incrCounter('raft.rpc.dropped', this.#queue.length);
    this.#queue = [];
    this.#queuedBytes = 0;
  }
}

function sizeOf(message: Message): number {
  if (message.type !== 'append') return MESSAGE_BYTES;
  return message.entries.reduce((sum, entry) => sum + entryBytes(entry), MESSAGE_BYTES);
}
