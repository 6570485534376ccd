import * as grpc from '@grpc/grpc-js';
import type { Timer } from '@lictor/base';
import { type CallOptions, cancelled, LictorError } from '@lictor/protocol/internal';
import { Assembler, type PartialValueBudget } from './assembler.ts';
import type { Body } from './body.ts';
import { decodeError, decodeValue, encodeRequest } from './codec.ts';
import { BLOCKING_SHARE, BULK_METHODS, type ServerRpcLimits, SLICED_BYTES } from './limits.ts';
import {
  KIND,
  LAST_CALL_METADATA,
  NEXT_CHANGES,
  type ServerRpcDeps,
  SUBSCRIBED,
  type SubscriptionChange,
  TRANSFER_METHODS,
  TRANSFER_PART,
} from './protocol.ts';
import { decodeFrame, type FrameRecord, invalidFrame, MAX_CALL_ID } from './record.ts';
import { RemoteSubscriptions } from './remote-subscriptions.ts';
import { type Outgoing, RecordSender } from './sender.ts';
import type { SlicedCodec } from './sliced-codec.ts';

export interface ServerConnectionOptions {
  readonly address: string;
  readonly calls: grpc.MethodDefinition<Buffer, Buffer>;
  readonly credentials: grpc.ChannelCredentials;
  readonly channelOptions: grpc.ChannelOptions;
  readonly metadata: grpc.Metadata;
  readonly limits: ServerRpcLimits;
  readonly budget: PartialValueBudget;
  readonly codec: SlicedCodec;
  /** Called when the connection ends; `failure` is undefined when it was idle or closed on purpose. */
  readonly onEnd: (failure: LictorError | undefined) => void;
  readonly onOpen: () => void;
}

interface PendingCall {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: LictorError) => void;
  readonly outgoing: Outgoing;
  readonly signal: AbortSignal | undefined;
  /** Whether the whole reply has arrived and is being decoded. */
  isAnswered: boolean;
  readonly unlisten: () => void;
}

const EMPTY = new Uint8Array(0);
/** Time limit for connecting, the handshakes and the first frame of the peer. */
const DIAL_TIMEOUT_MS = 5_000;
const IDLE_MS = 127_000;

/** The caller's end of one stream. Calls are held back until the peer's first frame, which says that it accepts calls. */
export class ServerConnection {
  readonly subscriptions = new RemoteSubscriptions({
    next: () => this.#callWhileOpen(NEXT_CHANGES, null, undefined) as Promise<SubscriptionChange[]>,
    cancel: (id) => this.#sendCancel(id),
  });
  readonly #options: ServerConnectionOptions;
  readonly #deps: ServerRpcDeps;
  readonly #client: grpc.Client;
  readonly #stream: grpc.ClientDuplexStream<Buffer, Buffer>;
  readonly #sender: RecordSender;
  readonly #assembler: Assembler;
  readonly #pending = new Map<number, PendingCall>();
  /** The ids of the calls whose transfers are open. */
  readonly #transfers = new Set<number>();
  #nextId = 1;
  #isOpen = false;
  #isEnded = false;
  /** The id of the last call that the callee has begun, which it reports when it ends the stream. Later calls can safely be repeated. */
  #lastCall = Infinity;
  #lastUseMs: number;
  #timer: Timer;

  constructor(options: ServerConnectionOptions, deps: ServerRpcDeps) {
    this.#options = options;
    this.#deps = deps;
    const { address, calls, credentials, channelOptions, metadata, limits, budget } = options;
    this.#client = new grpc.Client(address, credentials, channelOptions);
    const { path, requestSerialize, responseDeserialize } = calls;
    const stream = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
    this.#stream = stream;
    this.#sender = new RecordSender((frame, taken) => void stream.write(frame, taken));
    this.#assembler = new Assembler(budget, limits.maxInFlight);
    this.#lastUseMs = deps.clock.monotonic();
    this.#timer = deps.clock.setTimer(DIAL_TIMEOUT_MS, () => this.#end(this.#notConnected('i/o timeout')));
    stream.on('data', (frame: Buffer) => this.#receive(frame));
    stream.on('error', (error: grpc.ServiceError) => {
      const lastCall = Number(error.metadata.get(LAST_CALL_METADATA)[0]);
      if (Number.isSafeInteger(lastCall)) this.#lastCall = lastCall;
      this.#lost(error.details);
    });
    stream.on('end', () => this.#lost('EOF'));
  }

  call(method: string, request: unknown, options: CallOptions): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const body = this.#encode(method, request, options);
      const id = this.#takeId();
      const { signal } = options;
      const onAbort = (): void => this.#abort(id);
      signal?.addEventListener('abort', onAbort, { once: true });
      const unlisten = (): void => signal?.removeEventListener('abort', onAbort);
      const answer = (reply: unknown): void => {
        if (options.wantsUpdates === true && reply === SUBSCRIBED) resolve(this.subscriptions.open(id, signal));
        else resolve(TRANSFER_METHODS.has(method) ? this.#withTransfer(id, reply, signal) : reply);
      };
      this.#pending.set(id, {
        resolve: answer,
        reject,
        outgoing: this.#sender.send(KIND.request, id, body),
        signal,
        isAnswered: false,
        unlisten,
      });
    });
  }

  /** Whether the callee would take one more call on this stream. */
  hasRoomFor({ query }: CallOptions): boolean {
    return this.#load < this.#options.limits.maxInFlight * ((query?.minIndex ?? 0) > 0 ? BLOCKING_SHARE : 1);
  }

  close(): void {
    this.#end(undefined);
  }

  get #load(): number {
    return this.#pending.size + this.#transfers.size;
  }

  /** Completes the reply to a call that has opened a transfer. */
  #withTransfer(id: number, reply: unknown, signal: AbortSignal | undefined): object {
    this.#transfers.add(id);
    const close = (): void => {
      this.#transfers.delete(id);
      this.#sendCancel(id);
    };
    signal?.addEventListener('abort', close, { once: true });
    return { ...(reply as object), value: (part: Uint8Array) => this.#callWhileOpen(TRANSFER_PART, [id, part], signal) };
  }

  /** Makes a call that has a meaning only on this stream. */
  async #callWhileOpen(method: string, request: unknown, signal: AbortSignal | undefined): Promise<unknown> {
    if (signal?.aborted === true) throw cancelled();
    if (this.#isEnded) throw new LictorError('unavailable', 'rpc error making call: the connection was closed');
    return this.call(method, request, signal === undefined ? {} : { signal });
  }

  #sendCancel(id: number): void {
    if (!this.#isEnded && this.#isOpen) this.#sender.send(KIND.cancel, id, EMPTY);
  }

  #encode(method: string, request: unknown, options: CallOptions): Uint8Array | Body {
    const { maxRequestBytes, maxBulkRequestBytes } = this.#options.limits;
    // A part uses the room of its transfer.
    if (method !== TRANSFER_PART && !this.hasRoomFor(options)) throw this.#overloaded('too many calls in flight');
    const body = encodeRequest(method, request, options);
    const limit = BULK_METHODS.has(method) ? maxBulkRequestBytes : maxRequestBytes;
    if (body.length > limit) {
      throw new LictorError('too-large', `rpc error making call: a request of ${body.length} bytes exceeds ${limit}`);
    }
    if (!this.#sender.hasRoomFor(body, this.#options.limits)) throw this.#overloaded('too many bytes wait to be sent');
    return body;
  }

  #overloaded(why: string): LictorError {
    this.#deps.metrics.incrCounter('rpc.peer.overloaded');
    return new LictorError('unavailable', `rpc error making call: ${why}`);
  }

  #takeId(): number {
    do {
      this.#nextId = this.#nextId >= MAX_CALL_ID ? 1 : this.#nextId + 1;
    } while (this.#pending.has(this.#nextId) || this.#transfers.has(this.#nextId) || this.subscriptions.has(this.#nextId));
    return this.#nextId;
  }

  #receive(frame: Buffer): void {
    if (this.#isEnded) return;
    if (!this.#isOpen) this.#open();
    try {
      for (const record of decodeFrame(frame)) {
        if (this.#isEnded) return;
        this.#take(record);
      }
    } catch (thrown) {
      this.#refuse(thrown);
    }
  }

  #refuse(thrown: unknown): void {
    if (this.#isEnded) return;
    const error = LictorError.from(thrown);
    this.#deps.metrics.incrCounter('rpc.peer.rejected');
    this.#deps.logger.warn('closed a server connection that sent invalid data', { address: this.#options.address, error: error.message });
    this.#lost(error.message);
  }

  #open(): void {
    this.#isOpen = true;
    this.#sender.open();
    this.#lastUseMs = this.#deps.clock.monotonic();
    this.#watchIdleness(IDLE_MS);
    this.#options.onOpen();
  }

  #take(record: FrameRecord): void {
    const { kind, id } = record;
    if (kind !== KIND.reply && kind !== KIND.error) throw invalidFrame('the callee sent a request');
    const pending = this.#pending.get(id);
    // The call was cancelled while its reply was on the way.
    if (pending === undefined) return;
    if (!pending.outgoing.isSent && kind === KIND.reply) throw invalidFrame('a reply to a call that was not sent yet');
    if (pending.isAnswered) throw invalidFrame('a second reply');
    const body = this.#assembler.add(record, () => this.#options.limits.maxReplyBytes);
    if (body === 'partial') return;
    if (body === 'too-large') {
      this.#deps.metrics.incrCounter('rpc.peer.too_large');
      this.#cancel(id, pending, new LictorError('too-large', 'rpc error making call: the reply is too large'));
      return;
    }
    if (kind === KIND.error) this.#reject(id, pending, decodeError(body));
    else if (body.length <= SLICED_BYTES) this.#resolve(id, pending, decodeValue(body));
    else this.#decode(id, pending, body);
  }

  /** Decodes a long reply in slices. The call stays pending meanwhile, so that it can be cancelled. */
  #decode(id: number, pending: PendingCall, body: Uint8Array): void {
    pending.isAnswered = true;
    this.#options.codec.decode(body, pending.signal).then(
      (value) => {
        if (this.#pending.get(id) === pending) this.#resolve(id, pending, value);
      },
      (thrown: unknown) => {
        if (this.#pending.get(id) === pending) this.#refuse(thrown);
      },
    );
  }

  #resolve(id: number, pending: PendingCall, value: unknown): void {
    this.#forget(id, pending);
    pending.resolve(value);
  }

  #reject(id: number, pending: PendingCall, error: LictorError): void {
    this.#forget(id, pending);
    pending.reject(error);
  }

  #abort(id: number): void {
    const pending = this.#pending.get(id);
    if (pending !== undefined) this.#cancel(id, pending, cancelled());
  }

  #cancel(id: number, pending: PendingCall, error: LictorError): void {
    this.#forget(id, pending);
    this.#sendCancel(id);
    pending.reject(error);
  }

  #forget(id: number, { outgoing, unlisten }: PendingCall): void {
    this.#pending.delete(id);
    this.#assembler.drop(id);
    this.#sender.drop(id);
    outgoing.isDropped = true;
    unlisten();
    if (this.#pending.size === 0) this.#lastUseMs = this.#deps.clock.monotonic();
  }

  #watchIdleness(delayMs: number): void {
    const { clock } = this.#deps;
    this.#timer.cancel();
    this.#timer = clock.setTimer(delayMs, () => {
      const idleMs = this.#load > 0 ? 0 : clock.monotonic() - this.#lastUseMs;
      if (idleMs >= IDLE_MS) this.#end(undefined);
      else this.#watchIdleness(IDLE_MS - idleMs);
    });
  }

  #lost(details: string): void {
    this.#end(this.#isOpen ? new LictorError('outcome-unknown', `rpc error making call: ${details}`) : this.#notConnected(details));
  }

  #notConnected(details: string): LictorError {
    return new LictorError('unavailable', `rpc error getting client: failed to get conn: ${details}`);
  }

  #end(failure: LictorError | undefined): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#timer.cancel();
    this.#sender.close();
    this.#assembler.clear();
    this.#stream.cancel();
    this.#client.close();
    this.#options.onEnd(failure);
    const message = failure?.message ?? 'rpc error making call: the connection was closed';
    for (const [id, { outgoing, reject, unlisten }] of this.#pending) {
      unlisten();
      const mayBeCarriedOut = outgoing.isSent && id <= this.#lastCall;
      reject(new LictorError(mayBeCarriedOut ? 'outcome-unknown' : 'unavailable', message));
    }
    this.#pending.clear();
  }
}
