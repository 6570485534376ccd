import type { Readable } from 'node:stream';
import type * as grpc from '@grpc/grpc-js';
import { LictorError } from '@lictor/protocol/internal';
import { ByteBudget } from './byte-budget.ts';
import type { CallInternals } from './call-internals.ts';
import { UnauthorizedCalls } from './unauthorized-calls.ts';

const MAX_UNREAD_BYTES = 128 * 1024 * 1024;
/** 10,000 dataplanes may connect at once, each with three calls. Envoy's first request lists its extensions, and has about 60 KiB. */
const UNAUTHORIZED_LIMITS = { maxCalls: 30_000, maxBytes: 768 * 1024 * 1024 };
const MESSAGE_PREFIX_BYTES = 5;

/** Records what one call counts towards the limits. */
export interface CallAccount {
  noteRead(message: Uint8Array): void;
  markAuthorized(): void;
}

/**
 * Limits the memory that callers can fill. Authorised calls and calls that are not yet authorised have separate limits, so that a caller
 * without permissions cannot end the calls of others.
 */
export class CallMemoryLimiter {
  readonly #unauthorized = new UnauthorizedCalls(UNAUTHORIZED_LIMITS);
  readonly #budget = new ReceiveBudget(MAX_UNREAD_BYTES);
  /** The accounts are keyed by the metadata, because it is the only object that both the interceptor and the method get. */
  readonly #accounts = new WeakMap<grpc.Metadata, CallAccount>();

  add(call: grpc.ServerInterceptingCallInterface & CallInternals): void {
    const { stream, metadata } = call;
    let unreadBytes = 0;
    let release: ((bytes: number) => void) | undefined;
    stream.on('data', ({ length }: Buffer) => {
      unreadBytes += length;
      dropDecodedParts(call.decoder);
    });
    this.#unauthorized.add(stream, JSON.stringify([call.getHost(), metadata]).length);
    this.#accounts.set(metadata, {
      noteRead: ({ length }) => {
        unreadBytes -= MESSAGE_PREFIX_BYTES + length;
        release?.(MESSAGE_PREFIX_BYTES + length);
      },
      markAuthorized: () => {
        if (this.#unauthorized.delete(stream)) release = this.#budget.watch(stream, unreadBytes);
      },
    });
  }

  /** @throws LictorError `internal` when grpc-js has given the method other metadata than the interceptor */
  accountOf(metadata: grpc.Metadata): CallAccount {
    const account = this.#accounts.get(metadata);
    if (account === undefined) throw new LictorError('internal', 'the limits on gRPC calls do not know this call');
    return account;
  }
}

/**
 * Releases the buffers of a decoded message, which grpc-js keeps until the next message begins. Its compression flag is copied too, because
 * that byte is a view of the whole chunk that the socket has read.
 */
function dropDecodedParts(decoder: CallInternals['decoder']): void {
  if (decoder.readMessageRemaining === 0) decoder.readPartialMessage = [];
  decoder.readCompressFlag = Buffer.alloc(1, decoder.readCompressFlag[0]);
}

/**
 * Limits the bytes that all calls together have sent and no method has read yet. Without it, every stream could hold a request of the largest
 * size that it never completes. The requests of proxies are small and read at once, so they are the last to be affected.
 */
export class ReceiveBudget {
  readonly #budget: ByteBudget<Readable>;

  constructor(maxBytes: number) {
    this.#budget = new ByteBudget(maxBytes, (stream) => stream.destroy());
  }

  /** Counts the bytes that a paused stream delivers. Returns a function that subtracts the bytes of a message when a method has read it. */
  watch(stream: Readable, unreadBytes = 0): (bytes: number) => void {
    const add = (bytes: number): void => this.#budget.set(stream, Math.max(0, this.#budget.get(stream) + bytes));
    stream.on('data', ({ length }: Buffer) => add(length));
    stream.once('close', () => this.#budget.set(stream, 0));
    add(unreadBytes);
    return (bytes) => add(-bytes);
  }
}
