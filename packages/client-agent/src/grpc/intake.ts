import { Readable } from 'node:stream';
import * as grpc from '@grpc/grpc-js';
import { ReceiveBudget } from './receive-budget.ts';
import { UnauthorizedCalls } from './unauthorized-calls.ts';

const MAX_UNREAD_BYTES = 128 * 1024 * 1024;
/** 10,000 dataplanes may connect at once, each with three calls. Envoy's first request lists its extensions, and has about 60 KiB. */
const UNAUTHORIZED_LIMITS = { maxCalls: 30_000, maxBytes: 768 * 1024 * 1024 };
const MESSAGE_PREFIX_BYTES = 5;

/** The share of one call in the limits. */
export interface CallAccount {
  noteRead(message: Uint8Array): void;
  markAuthorized(): void;
}

/**
 * Limits the memory that callers can fill. Calls that have shown a right and those that have not have separate limits, so that the latter
 * cannot cause the end of the former. grpc-js has no options for this, so this reads its own fields of the call.
 */
export class Intake {
  readonly #unauthorized = new UnauthorizedCalls(UNAUTHORIZED_LIMITS);
  readonly #budget = new ReceiveBudget(MAX_UNREAD_BYTES);
  /** The metadata is the one object that an interceptor and a method both get. */
  readonly #accounts = new WeakMap<grpc.Metadata, CallAccount>();

  add(call: grpc.ServerInterceptingCallInterface): void {
    if (!('stream' in call && call.stream instanceof Readable && 'metadata' in call && call.metadata instanceof grpc.Metadata)) return;
    const { stream, metadata } = call;
    let unreadBytes = 0;
    let release: ((bytes: number) => void) | undefined;
    stream.on('data', ({ length }: Buffer) => {
      unreadBytes += length;
      if ('decoder' in call) dropDecodedParts(call.decoder);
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

  accountOf(metadata: grpc.Metadata): CallAccount | undefined {
    return this.#accounts.get(metadata);
  }
}

/** grpc-js keeps the parts of a complete message until the next one begins. Even its flag is a view of all that the socket read with it. */
function dropDecodedParts(decoder: unknown): void {
  if (typeof decoder !== 'object' || decoder === null) return;
  if ('readPartialMessage' in decoder && 'readMessageRemaining' in decoder && decoder.readMessageRemaining === 0)
    decoder.readPartialMessage = [];
  if ('readCompressFlag' in decoder && Buffer.isBuffer(decoder.readCompressFlag))
    decoder.readCompressFlag = Buffer.alloc(1, decoder.readCompressFlag[0]);
}
