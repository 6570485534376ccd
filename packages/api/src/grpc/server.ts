import assert from 'node:assert';
import type { Socket } from 'node:net';
import * as grpc from '@grpc/grpc-js';
import type { Clock, Logger, Metrics } from '@lictor/base';
import type { SliceQueue } from '@lictor/base/system';
import type { GrpcSettings } from '@lictor/config/internal';
import { LictorError, Secret } from '@lictor/protocol/internal';
import type { ApiAudit, AuditEntry } from '../contracts/index.ts';
import { assertCallInternals } from './call-internals.ts';
import { type CallAccount, CallMemoryLimiter } from './call-memory-limiter.ts';
import type { GrpcMethod, GrpcServices } from './call.ts';
import { grpcStatusOf } from './status.ts';

export interface GrpcServerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly slices: SliceQueue;
  readonly defaultToken: () => Secret;
  readonly audit?: ApiAudit | undefined;
  /** Options of grpc-js that override the default limits on messages, streams and idle time. */
  readonly limits?: grpc.ChannelOptions;
}

type Stream = grpc.ServerDuplexStream<Uint8Array, Uint8Array>;

/** A gateway with 10,000 clusters names all of them and their versions when it resumes. */
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
const MAX_STREAMS_PER_CONNECTION = 128;
const FIRST_MESSAGE_TIMEOUT_MS = 10_000;
const IDLE_TIMEOUT_MS = 300_000;
const LABELS = { server_type: 'external' };

/** Serves gRPC on connections that are accepted, and decrypted, elsewhere. */
export class GrpcServer {
  readonly #deps: GrpcServerDeps;
  readonly #server: grpc.Server;
  readonly #injector: grpc.ConnectionInjector;
  readonly #limiter = new CallMemoryLimiter();
  #streamCount = 0;

  constructor(services: GrpcServices, settings: GrpcSettings, deps: GrpcServerDeps) {
    this.#deps = deps;
    this.#server = new grpc.Server({
      'grpc.enable_channelz': 0,
      'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
      'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION,
      'grpc.max_connection_idle_ms': IDLE_TIMEOUT_MS,
      'grpc.keepalive_time_ms': settings.keepaliveIntervalMs,
      'grpc.keepalive_timeout_ms': settings.keepaliveTimeoutMs,
      ...deps.limits,
      interceptors: [(_method, call) => this.#intercept(call)],
    });
    for (const [service, methods] of Object.entries(services)) {
      for (const [name, method] of Object.entries(methods)) {
        this.#server.register(`/${service}/${name}`, (stream: Stream) => this.#serve(stream, method), asBuffer, asBuffer, 'bidi');
      }
    }
    this.#injector = this.#server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  }

  accept(socket: Socket): void {
    this.#injector.injectConnection(socket);
  }

  stop(): void {
    this.#server.forceShutdown();
  }

  #intercept(call: grpc.ServerInterceptingCallInterface): grpc.ServerInterceptingCall {
    try {
      assertCallInternals(call);
    } catch (thrown) {
      const error = LictorError.from(thrown);
      this.#deps.logger.error('call refused', { error });
      return refuse(call, grpc.status.INTERNAL, error.message);
    }
    this.#limiter.add(call);
    // grpc-js would inflate all messages of a frame at once, to a thousand times their size, and has no option against that.
    if (call.incomingEncoding !== 'identity') return refuse(call, grpc.status.UNIMPLEMENTED, 'compressed requests are not supported');
    return new grpc.ServerInterceptingCall(call);
  }

  #serve(stream: Stream, method: GrpcMethod): void {
    const { clock, logger, metrics, slices, defaultToken } = this.#deps;
    const given = metadataOf(stream, 'x-consul-token');
    const token = given === '' ? defaultToken() : new Secret(given);
    const audited = this.#audit(stream, token);
    const ended = new AbortController();
    const { signal } = ended;
    const end = (thrown?: unknown): void => {
      if (signal.aborted) return;
      ended.abort();
      timeout.cancel();
      metrics.setGauge('grpc.server.streams', --this.#streamCount, LABELS);
      const error = thrown === undefined ? undefined : LictorError.from(thrown);
      audited?.complete({ status: statusNameOf(stream, error), error });
      if (error === undefined) return void stream.end();
      logger[error.code === 'internal' ? 'error' : 'debug']('call failed', { method: stream.getPath(), error });
      stream.emit('error', grpcStatusOf(error));
    };
    const timeout = clock.setTimer(FIRST_MESSAGE_TIMEOUT_MS, () => end(new LictorError('deadline-exceeded', 'no request has arrived')));
    stream.once('cancelled', () => end());
    metrics.incrCounter('grpc.server.request.count', 1, LABELS);
    if (method.isUnary !== true) metrics.incrCounter('grpc.server.stream.count', 1, LABELS);
    metrics.setGauge('grpc.server.streams', ++this.#streamCount, LABELS);

    let account: CallAccount;
    try {
      account = this.#limiter.accountOf(stream.metadata);
    } catch (error) {
      return end(error);
    }
    const messages = stream.iterator({ destroyOnReturn: false }) as AsyncIterator<Uint8Array, undefined>;
    const receive = async (): Promise<Uint8Array | undefined> => {
      const next = await messages.next().catch(() => undefined);
      await slices.turn();
      if (next?.value !== undefined) account.noteRead(next.value);
      return signal.aborted ? undefined : next?.value;
    };
    // This function is not async, because it would keep the message until the call ends.
    const start = (message: Uint8Array | undefined): Promise<void> => {
      timeout.cancel();
      if (message === undefined) throw new LictorError('invalid-argument', 'the call has no request');
      let first: Uint8Array | undefined = message;
      return method({
        token,
        peer: stream.getPeer().replace(/^unknown$|:\d+$/, ''),
        signal,
        peek: () => first ?? assert.fail('the first message has been read'),
        read: async () => {
          const unread = first;
          first = undefined;
          return unread ?? receive();
        },
        send: senderOf(stream, signal),
        markAuthorized: () => account.markAuthorized(),
        fail: end,
      });
    };
    receive()
      .then(start)
      .then(() => end(), end);
  }

  #audit(stream: Stream, token: Secret): AuditEntry | undefined {
    return this.#deps.audit?.begin({
      protocol: 'grpc',
      operation: 'CALL',
      endpoint: stream.getPath(),
      remoteAddress: stream.getPeer(),
      userAgent: metadataOf(stream, 'user-agent'),
      host: stream.getHost(),
      token,
    });
  }
}

function metadataOf(stream: Stream, name: string): string {
  return String(stream.metadata.get(name)[0] ?? '');
}

function statusNameOf(stream: Stream, error: LictorError | undefined): string {
  if (error !== undefined) return grpc.status[grpcStatusOf(error).code];
  return stream.cancelled ? 'CANCELLED' : 'OK';
}

function refuse(call: grpc.ServerInterceptingCallInterface, code: grpc.status, details: string): grpc.ServerInterceptingCall {
  return new grpc.ServerInterceptingCall(call, { start: () => call.sendStatus({ code, details }) });
}

/** A write to a stream that has ended may never call back, so the signal ends the waits. One listener serves all of them, because adding one is slow. */
function senderOf(stream: Stream, signal: AbortSignal): (message: Uint8Array) => Promise<void> {
  const waiting: (() => void)[] = [];
  const onWritten = (): void => waiting.shift()?.();
  signal.addEventListener('abort', () => waiting.splice(0).forEach((resolve) => resolve()));
  return (message) => {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      waiting.push(resolve);
      stream.write(message, onWritten);
    });
  };
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
