import { Metadata, status } from '@grpc/grpc-js';
import { cancelled, LictorError, type ReadReply, rulesOf } from '@lictor/protocol/internal';
import { Assembler, type PartialValueBudget } from './assembler.ts';
import type { Body } from './body.ts';
import { type DecodedRequest, decodeRequest, encodeError, encodeValue, methodOf, toRequest } from './codec.ts';
import { needsSteps } from './encode-steps.ts';
import { BULK_METHODS, MAX_SUBSCRIPTIONS, type ServerRpcLimits, SLICED_BYTES } from './limits.ts';
import {
  KIND,
  LAST_CALL_METADATA,
  NEXT_CHANGES,
  type ServerRpcCall,
  type ServerRpcDeps,
  type ServerRpcStream,
  SUBSCRIBED,
  TRANSFER_METHODS,
  TRANSFER_PART,
} from './protocol.ts';
import { decodeFrame, type FrameRecord, invalidFrame } from './record.ts';
import { RecordSender } from './sender.ts';
import { ServedSubscriptions } from './served-subscriptions.ts';
import type { SlicedCodec } from './sliced-codec.ts';
import type { AdmittingHandler } from './write-admission.ts';

/** Limits and codec that the streams of one service share. */
export interface ServiceResources {
  readonly limits: ServerRpcLimits;
  readonly budget: PartialValueBudget;
  readonly codec: SlicedCodec;
}

type Transfer = (part: Uint8Array) => Promise<unknown>;

interface ServedCall {
  readonly controller: AbortController;
  /** Whether the caller may repeat the call elsewhere. False while the request is being decoded. */
  isRepeatable: boolean;
  /** The value of a call that has opened a transfer. */
  transfer?: Transfer;
}

/** The callee's end of a stream, which carries out the calls and sends their replies. */
export class ServedStream {
  readonly #call: ServerRpcStream;
  readonly #peer: string;
  readonly #handler: AdmittingHandler;
  readonly #limits: ServerRpcLimits;
  readonly #codec: SlicedCodec;
  readonly #deps: ServerRpcDeps;
  readonly #onEnd: () => void;
  readonly #sender: RecordSender;
  readonly #assembler: Assembler;
  readonly #inFlight = new Map<number, ServedCall>();
  /** The calls that are answered, and whose transfers are open. */
  readonly #transfers = new Map<number, ServedCall>();
  readonly #subscriptions = new ServedSubscriptions();
  #isEnded = false;
  #lastCall = 0;
  /** Called when no call is in progress any more; undefined unless the stream is draining. */
  #onDrained: (() => void) | undefined;

  constructor(call: ServerRpcStream, handler: AdmittingHandler, shared: ServiceResources, deps: ServerRpcDeps, onEnd: () => void) {
    const { limits, budget, codec } = shared;
    this.#call = call;
    this.#peer = call.getPeer();
    this.#handler = handler;
    this.#limits = limits;
    this.#codec = codec;
    this.#deps = deps;
    this.#onEnd = onEnd;
    this.#assembler = new Assembler(budget, limits.maxInFlight);
    this.#sender = new RecordSender((frame, taken) => {
      call.write(frame, () => {
        taken();
        if (call.isPaused() && !this.#isBacklogged) call.resume();
      });
    });
  }

  start(): void {
    const call = this.#call;
    call.on('data', (frame: Buffer) => this.#receive(frame));
    for (const event of ['cancelled', 'error', 'close']) call.on(event, () => this.#close());
    call.on('end', () => {
      this.#close();
      call.end();
    });
    call.write(Buffer.alloc(0));
    this.#sender.open();
  }

  /** Refuses new calls and those in progress that can be repeated elsewhere. Resolves when all others have been answered. */
  drain(): Promise<void> {
    return new Promise((resolve) => {
      this.#onDrained = resolve;
      for (const [id, served] of this.#inFlight) if (served.isRepeatable) this.#reject(id, served);
      this.#noteDrained();
    });
  }

  end(why: { readonly code: status; readonly details: string }): void {
    if (this.#isEnded) return;
    this.#close();
    const metadata = new Metadata();
    metadata.set(LAST_CALL_METADATA, String(this.#lastCall));
    this.#call.emit('error', { ...why, metadata });
  }

  get #isBacklogged(): boolean {
    return this.#sender.shortBytes > this.#limits.maxShortBytes;
  }

  #receive(frame: Buffer): void {
    try {
      for (const record of decodeFrame(frame)) {
        if (this.#isEnded) return;
        this.#take(record);
      }
    } catch (thrown) {
      this.#refuse(thrown);
    }
    // The stream is paused while the caller does not read its replies, so that it cannot queue up further calls.
    if (this.#isBacklogged) this.#call.pause();
  }

  #refuse(thrown: unknown): void {
    if (this.#isEnded) return;
    this.#deps.metrics.incrCounter('rpc.peer.rejected');
    this.#deps.logger.warn('closed a server connection that sent invalid data', {
      peer: this.#peer,
      error: LictorError.from(thrown).message,
    });
    this.end({ code: status.INVALID_ARGUMENT, details: 'invalid RPC frame' });
  }

  #take(record: FrameRecord): void {
    const { kind, id } = record;
    if (kind === KIND.cancel) this.#cancel(id);
    else if (kind === KIND.request) this.#request(record);
    else throw invalidFrame('the caller sent a reply');
  }

  #request(record: FrameRecord): void {
    const { id } = record;
    if (this.#inFlight.has(id) || this.#transfers.has(id) || this.#subscriptions.has(id))
      throw invalidFrame('the id of the call is in use');
    const body = this.#assembler.add(record, (first) => this.#limitBytes(first));
    if (body === 'partial') return;
    if (this.#onDrained !== undefined) {
      this.#sendError(id, stopping());
    } else if (body === 'too-large') {
      this.#deps.metrics.incrCounter('rpc.peer.too_large');
      this.#sendError(id, new LictorError('too-large', 'rpc error making call: the request is too large'));
    } else if (this.#inFlight.size >= this.#limits.maxInFlight) {
      this.#deps.metrics.incrCounter('rpc.peer.overloaded');
      this.#sendError(id, new LictorError('unavailable', 'rpc error making call: too many calls in flight'));
    } else {
      this.#serve(id, body);
    }
  }

  #serve(id: number, body: Uint8Array): void {
    const served: ServedCall = { controller: new AbortController(), isRepeatable: false };
    const { signal } = served.controller;
    this.#lastCall = Math.max(this.#lastCall, id);
    this.#inFlight.set(id, served);
    if (body.length <= SLICED_BYTES) {
      this.#run(id, served, decodeRequest(body), body.length);
      return;
    }
    this.#codec
      .decode(body, signal)
      .then((decoded) => this.#run(id, served, toRequest(decoded), body.length))
      .catch((thrown: unknown) => {
        if (!signal.aborted) this.#refuse(thrown);
      });
  }

  #run(id: number, served: ServedCall, { method, request, options }: DecodedRequest, bytes: number): void {
    const { signal } = served.controller;
    if (signal.aborted) return;
    // Draining began while the request was decoded; nothing was carried out yet.
    if (this.#onDrained !== undefined) return this.#reject(id, served);
    served.isRepeatable = method === NEXT_CHANGES || rulesOf(method)?.isRepeatable === true;
    this.#answer(
      { method, request, options: { ...options, signal, ...(this.#subscriptions.size >= MAX_SUBSCRIPTIONS && { wantsUpdates: false }) } },
      bytes,
    )
      .then((value) => this.#reply(id, served, TRANSFER_METHODS.has(method) ? this.#keepTransfer(id, served, value) : value))
      .catch((thrown: unknown) => this.#settle(id, served, () => this.#sendError(id, LictorError.from(thrown))));
  }

  async #answer(call: ServerRpcCall, bytes: number): Promise<unknown> {
    if (call.method === NEXT_CHANGES) return this.#subscriptions.next();
    if (call.method !== TRANSFER_PART) return this.#handler(call, this.#peer, bytes);
    const [id, part] = Array.isArray(call.request) ? (call.request as unknown[]) : [];
    const transfer = this.#transfers.get(id as number)?.transfer;
    if (transfer === undefined || !(part instanceof Uint8Array)) throw new LictorError('invalid-argument', 'no part of an open transfer');
    return transfer(part);
  }

  /** Returns the reply without its transfer, which stays here for the caller's parts. */
  #keepTransfer(id: number, served: ServedCall, reply: unknown): object {
    const { value, ...rest } = reply as { readonly value: Transfer };
    if (this.#transfers.size >= this.#limits.maxInFlight) throw new LictorError('unavailable', 'rpc error making call: too many transfers');
    served.transfer = value;
    if (!served.controller.signal.aborted) this.#transfers.set(id, served);
    return rest;
  }

  /** Sends the reply. A long one is encoded in slices, during which the call can still be cancelled. */
  #reply(id: number, served: ServedCall, value: unknown): void | Promise<void> {
    const updates = (value as ReadReply<unknown> | undefined)?.updates;
    if (this.#inFlight.get(id) !== served) return updates?.cancel();
    if (updates !== undefined) {
      this.#settle(id, served, () => this.#sender.send(KIND.reply, id, encodeValue(SUBSCRIBED)));
      return this.#subscriptions.add(id, value as ReadReply<unknown>, updates);
    }
    if (!needsSteps(value)) {
      const body = encodeValue(value);
      this.#settle(id, served, () => this.#sendReply(id, body));
      return;
    }
    return this.#codec
      .encode(value, this.#limits.maxReplyBytes, served.controller.signal)
      .then((body) => this.#settle(id, served, () => this.#sendReply(id, body)));
  }

  /** Ends a call with `send`, unless it was cancelled or its connection has ended meanwhile. */
  #settle(id: number, served: ServedCall, send: () => void): void {
    if (this.#inFlight.get(id) !== served) return;
    this.#inFlight.delete(id);
    send();
    this.#noteDrained();
  }

  /** Refuses a call that has changed nothing, so that the caller can ask another server. */
  #reject(id: number, served: ServedCall): void {
    this.#settle(id, served, () => this.#sendError(id, stopping()));
    served.controller.abort(cancelled());
  }

  #noteDrained(): void {
    if (this.#inFlight.size === 0) this.#onDrained?.();
  }

  #sendReply(id: number, body: Uint8Array | Body): void {
    const { maxReplyBytes } = this.#limits;
    if (body.length > maxReplyBytes) {
      this.#sendError(id, new LictorError('too-large', `a reply of ${body.length} bytes exceeds ${maxReplyBytes}`));
      return;
    }
    if (this.#sender.hasRoomFor(body, this.#limits)) {
      this.#sender.send(KIND.reply, id, body);
      return;
    }
    this.#deps.metrics.incrCounter('rpc.peer.overloaded');
    this.#sendError(id, new LictorError('outcome-unknown', 'rpc error making call: the caller does not take its replies'));
  }

  #sendError(id: number, error: LictorError): void {
    this.#sender.send(KIND.error, id, encodeError(error));
  }

  #cancel(id: number): void {
    this.#assembler.drop(id);
    this.#sender.drop(id);
    const served = this.#inFlight.get(id) ?? this.#transfers.get(id);
    this.#inFlight.delete(id);
    this.#transfers.delete(id);
    this.#subscriptions.cancel(id);
    served?.controller.abort(cancelled());
    this.#noteDrained();
  }

  #limitBytes(first: FrameRecord): number {
    const isBulk = BULK_METHODS.has(methodOf(first.body) ?? '');
    return isBulk ? this.#limits.maxBulkRequestBytes : this.#limits.maxRequestBytes;
  }

  #close(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const abandoned = [...this.#inFlight.values(), ...this.#transfers.values()];
    this.#inFlight.clear();
    this.#transfers.clear();
    this.#subscriptions.close();
    this.#assembler.clear();
    this.#sender.close();
    this.#onEnd();
    for (const { controller } of abandoned) controller.abort(cancelled());
    this.#onDrained?.();
  }
}

function stopping(): LictorError {
  return new LictorError('unavailable', 'rpc error making call: this server is shutting down');
}
