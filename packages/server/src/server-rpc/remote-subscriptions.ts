import { cancelled, LictorError, type ReadReply, type Subscriber, type Subscription } from '@lictor/protocol/internal';
import { applyEdits } from './list-edits.ts';
import type { SubscriptionChange } from './protocol.ts';
import { invalidFrame } from './record.ts';

export interface SubscriptionStream {
  next(): Promise<readonly SubscriptionChange[]>;
  cancel(id: number): void;
}

/** Keeps the newest answer, or the end, from the reply to a read until its caller follows the updates. */
class RemoteSubscription implements Subscription, Subscriber {
  subscriber: Subscriber | undefined;
  readonly cancel: () => void;
  #missed: ReadReply<unknown> | 'end' | undefined;

  constructor(cancel: () => void) {
    this.cancel = cancel;
  }

  follow(subscriber: Subscriber): void {
    const missed = this.#missed;
    [this.subscriber, this.#missed] = [subscriber, undefined];
    if (missed === 'end') subscriber.onEnd();
    else if (missed !== undefined) subscriber.onUpdate(missed);
  }

  onUpdate(reply: ReadReply<unknown>): void {
    if (this.subscriber === undefined) this.#missed = reply;
    else this.subscriber.onUpdate(reply);
  }

  onEnd(): void {
    this.#missed = 'end';
    this.subscriber?.onEnd();
  }
}

/** The caller's end of the subscriptions of one stream. */
export class RemoteSubscriptions {
  readonly #stream: SubscriptionStream;
  readonly #open = new Map<number, RemoteSubscription>();
  /** The last values. One stays until the callee has confirmed the end of its subscription, because a change on its way may refer to it. */
  readonly #values = new Map<number, unknown>();
  #isReceiving = false;

  constructor(stream: SubscriptionStream) {
    this.#stream = stream;
  }

  has(id: number): boolean {
    return this.#open.has(id) || this.#values.has(id);
  }

  /** Resolves with the first answer of a subscription that the callee has opened. @throws LictorError `cancelled`, `unavailable` */
  open(id: number, signal: AbortSignal | undefined): Promise<ReadReply<unknown>> {
    const updates = new RemoteSubscription(this.#cancel.bind(this, id));
    const { promise, resolve, reject } = Promise.withResolvers<ReadReply<unknown>>();
    const onAbort = (): void => {
      updates.cancel();
      reject(cancelled());
    };
    signal?.addEventListener('abort', onAbort);
    updates.follow({
      onUpdate: (reply) => {
        updates.subscriber = undefined;
        resolve({ ...reply, updates });
      },
      onEnd: () => reject(new LictorError('unavailable', 'rpc error making call: the subscription has ended')),
    });
    this.#open.set(id, updates);
    if (!this.#isReceiving) void this.#receive();
    return promise.finally(() => signal?.removeEventListener('abort', onAbort));
  }

  /** Ends all subscriptions, so that their subscribers read again. */
  endAll(): void {
    for (const subscription of this.#open.values().toArray()) {
      subscription.cancel();
      subscription.onEnd();
    }
  }

  #cancel(id: number): void {
    if (this.#open.delete(id)) this.#stream.cancel(id);
  }

  async #receive(): Promise<void> {
    this.#isReceiving = true;
    try {
      while (this.#open.size + this.#values.size > 0) for (const change of await this.#stream.next()) this.#apply(change);
    } catch {
      this.#values.clear();
      this.endAll();
    }
    this.#isReceiving = false;
  }

  #apply(change: SubscriptionChange): void {
    const [id] = change;
    const subscription = this.#open.get(id);
    if (change.length === 1) {
      this.#open.delete(id);
      this.#values.delete(id);
      return subscription?.onEnd();
    }
    let value = change[2];
    if (change.length === 4) {
      const [, , baseId, edits] = change;
      const base = this.#values.get(baseId);
      if (base === undefined) throw invalidFrame('a change refers to an unknown subscription');
      value = edits === null ? base : applyEdits(base as unknown[], edits);
    }
    this.#values.set(id, value);
    subscription?.onUpdate({ meta: change[1], value });
  }
}
