import type { ReadReply, Subscriber, Subscription } from '@lictor/protocol/internal';
import type { Caller, Evaluation, SharedQueries, SharedQuery } from './shared-queries.ts';
import type { TableReader } from '../state/reader.ts';
import type { TokenWatch } from './tokens.ts';

/** What all subscriptions of a server need to repeat their reads. */
export interface SubscriptionSource<Call> {
  readonly queries: SharedQueries;
  /** Returns the query for the permissions that the call's token has now. @throws LictorError when it may no longer make the read */
  open(call: Call): SharedQuery;
  watchToken(call: Call): TokenWatch | undefined;
  /** Returns the reply for a subscriber that has got `before` with `index`, or undefined when it would learn nothing new. */
  replyAfter(call: Call, before: Evaluation, index: number, now: Evaluation): ReadReply<unknown> | undefined;
  /** Is called when the number of waiting callers may have changed. */
  measure(): void;
}

/**
 * A caller of a shared query that waits again after each answer. A server has a dozen of them for each proxy, so it has no timer, signal or
 * promise. Any error ends it, and the subscriber learns the reason from its next read.
 */
export class StateSubscription<Call> implements Subscription, Caller {
  minIndex = 0;
  watch: TokenWatch | undefined;
  readonly isStale = false;
  readonly #source: SubscriptionSource<Call>;
  readonly #call: Call;
  #query: SharedQuery;
  #last: Evaluation;
  #index: number;
  #subscriber: Subscriber | undefined;

  /** @param index that of the reply which has carried the present answer of `query` */
  constructor(source: SubscriptionSource<Call>, call: Call, query: SharedQuery, index: number) {
    this.#source = source;
    this.#call = call;
    this.#query = query;
    this.#last = query.evaluation;
    this.#index = index;
  }

  /** This is about what it takes to bring a change to a proxy. The first change of a burst goes out at once, and the rest follow together. */
  get costMs(): number {
    return 0.5;
  }

  follow(subscriber: Subscriber): void {
    this.#subscriber = subscriber;
    this.resolve();
  }

  cancel(): void {
    if (this.#subscriber === undefined) return;
    this.#subscriber = undefined;
    this.#source.queries.remove(this.#query, this);
    this.watch?.leave();
    this.#source.measure();
  }

  evaluate(reader: TableReader): Evaluation {
    return this.#query.evaluate(reader);
  }

  /** Ignores the answer that has woken it, because the token may have lost a permission since that was evaluated. */
  resolve(): void {
    if (this.#subscriber === undefined) return;
    let reply: ReadReply<unknown> | undefined;
    try {
      reply = this.#waitAgain();
    } catch {
      return this.reject();
    }
    if (reply !== undefined) this.#subscriber.onUpdate(reply);
  }

  reject(): void {
    const subscriber = this.#subscriber;
    this.cancel();
    subscriber?.onEnd();
  }

  #waitAgain(): ReadReply<unknown> | undefined {
    const source = this.#source;
    const { watch } = this;
    // The former watch is left last, so that it need not be set up again.
    this.watch = source.watchToken(this.#call);
    watch?.leave();
    this.#query = source.open(this.#call);
    const { evaluation } = this.#query;
    const reply = source.replyAfter(this.#call, this.#last, this.#index, evaluation);
    this.#last = evaluation;
    this.#index = reply?.meta.index ?? this.#index;
    this.minIndex = evaluation.index;
    source.queries.add(this.#query, this);
    source.measure();
    return reply;
  }
}
