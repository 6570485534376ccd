import * as grpc from '@grpc/grpc-js';
import type { Clock } from '@lictor/base';
import { LictorError } from '@lictor/protocol/internal';
import { GRPC_CHANNEL_OPTIONS } from '@lictor/raft/internal';
import { LRUCache } from 'lru-cache';
import type { HeartbeatTransport } from './discovery.ts';
import { decodeHeartbeat, encodeHeartbeat, MAX_HEARTBEAT_BYTES } from './heartbeat-codec.ts';
import type { ServerHeartbeat } from './member-table.ts';

const same = (bytes: Buffer): Buffer => bytes;
/** The path is part of the wire format, which servers of different versions share. */
const EXCHANGE: grpc.MethodDefinition<Buffer, Buffer> = {
  path: '/lictor.cluster.v1.Cluster/Greet',
  requestStream: false,
  responseStream: false,
  requestSerialize: same,
  requestDeserialize: same,
  responseSerialize: same,
  responseDeserialize: same,
};

/** The statuses which mean that no server answered. Any other status is a refusal by a server. */
const NO_ANSWER: ReadonlySet<grpc.status> = new Set([grpc.status.UNAVAILABLE, grpc.status.DEADLINE_EXCEEDED, grpc.status.CANCELLED]);
const DEADLINE_MS = 2000;
/** The number of channels that are kept. Without a limit, channels to former servers would pile up. */
const MAX_CLIENTS = 128;
const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  ...GRPC_CHANNEL_OPTIONS,
  'grpc.max_receive_message_length': MAX_HEARTBEAT_BYTES,
  'grpc.max_send_message_length': MAX_HEARTBEAT_BYTES,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1000,
};

type HeartbeatCall = grpc.ServerUnaryCall<Buffer, Buffer>;

/** Answers heartbeats on a server's RPC port. `refusal` returns why a caller may not act as a server, or undefined when it may. */
export function addHeartbeatService(
  server: Pick<grpc.Server, 'addService'>,
  answer: (heartbeat: ServerHeartbeat) => ServerHeartbeat,
  refusal: (call: HeartbeatCall) => string | undefined = () => undefined,
): void {
  const exchange = (call: HeartbeatCall, done: grpc.sendUnaryData<Buffer>): void => {
    const refused = refusal(call);
    if (refused !== undefined) {
      done({ code: grpc.status.PERMISSION_DENIED, details: refused });
      return;
    }
    try {
      done(null, encodeHeartbeat(answer(decodeHeartbeat(call.request))));
    } catch (thrown) {
      const { code, message } = LictorError.from(thrown);
      done({ code: code === 'invalid-argument' ? grpc.status.INVALID_ARGUMENT : grpc.status.FAILED_PRECONDITION, details: message });
    }
  };
  server.addService({ exchange: EXCHANGE }, { exchange });
}

/** Sends heartbeats over gRPC, with one channel to each address. */
export class GrpcHeartbeatTransport implements HeartbeatTransport {
  readonly #clock: Clock;
  readonly #credentials: () => grpc.ChannelCredentials;
  readonly #clients = new LRUCache<string, grpc.Client>({ max: MAX_CLIENTS, dispose: (client) => client.close() });

  constructor(clock: Clock, credentials: () => grpc.ChannelCredentials) {
    this.#clock = clock;
    this.#credentials = credentials;
  }

  exchange(address: string, heartbeat: ServerHeartbeat): Promise<ServerHeartbeat> {
    const deadline = this.#clock.now() + DEADLINE_MS;
    return new Promise((resolve, reject) => {
      this.#client(address).makeUnaryRequest(EXCHANGE.path, same, same, encodeHeartbeat(heartbeat), { deadline }, (error, bytes) => {
        try {
          if (error !== null)
            reject(new LictorError(NO_ANSWER.has(error.code) ? 'unavailable' : 'rejected', error.details, { cause: error }));
          else resolve(decodeHeartbeat(bytes ?? Buffer.alloc(0)));
        } catch (thrown) {
          reject(LictorError.from(thrown));
        }
      });
    });
  }

  close(): void {
    this.#clients.clear();
  }

  #client(address: string): grpc.Client {
    const known = this.#clients.get(address);
    if (known !== undefined) return known;
    const client = new grpc.Client(address, this.#credentials(), CHANNEL_OPTIONS);
    this.#clients.set(address, client);
    return client;
  }
}
