import { type Backoff, backoffMs, type BlockingQuery, type Clock, followQuery, type Logger, type Random } from '@lictor/base';
import { tapMarkOf, tappedInstanceOf } from '@lictor/mesh/internal';
import {
  type CallOptions,
  LictorError,
  type ProxySnapshot,
  type ProxyTapOrder,
  type ReadReply,
  type ServerRpc,
  type TapOrder,
  UnknownMethodError,
} from '@lictor/protocol/internal';
import type { ReadTaps, SnapshotTaps, TappedProxy } from '../proxy-snapshot/source.ts';

/** The pauses after failures stay short, because a reader waits for them after an election. */
const RETRY: Backoff = { firstMs: 250, maxMs: 4000 };
const OLD_SERVER_PAUSE_MS = 60_000;
const IDLE_INTERVAL_MS = 1000;

export interface TapFollowerDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** The orders for one service of one proxy, which are followed while that service is tapped. */
interface FollowedOrders {
  readonly ended: AbortController;
  orders: readonly TapOrder[];
}

interface Subscriber extends TappedProxy {
  snapshot: ProxySnapshot | undefined;
  readonly followed: Map<string, FollowedOrders>;
  taps: readonly ProxyTapOrder[] | undefined;
}

/**
 * Finds out which of this agent's proxies are tapped.
 *
 * 1. While the agent has proxies, one call for all of them waits for the marks of tapped services. It needs no token, and shows no name.
 * 2. Only a proxy whose service has a mark asks for its orders, with its own token.
 * 3. A proxy has no orders while the leader cannot confirm them.
 */
export class TapFollower implements SnapshotTaps {
  readonly #deps: TapFollowerDeps;
  readonly #subscribers = new Set<Subscriber>();
  #marks: ReadonlySet<number> = new Set();
  #following: AbortController | undefined;

  constructor(deps: TapFollowerDeps) {
    this.#deps = deps;
  }

  subscribe(proxy: TappedProxy, signal: AbortSignal): ReadTaps {
    const subscriber: Subscriber = { ...proxy, snapshot: undefined, followed: new Map(), taps: undefined };
    signal.addEventListener('abort', () => this.#leave(subscriber), { once: true });
    return (snapshot) => {
      if (snapshot === subscriber.snapshot || signal.aborted) return subscriber.taps;
      subscriber.snapshot = snapshot;
      this.#subscribers.add(subscriber);
      this.#following ??= this.#followMarks();
      this.#followOrders(subscriber);
      return subscriber.taps;
    };
  }

  stop(): void {
    for (const subscriber of this.#subscribers) this.#leave(subscriber);
  }

  #leave(subscriber: Subscriber): void {
    for (const { ended } of subscriber.followed.values()) ended.abort();
    this.#subscribers.delete(subscriber);
    if (this.#subscribers.size > 0) return;
    this.#following?.abort();
    this.#following = undefined;
    this.#marks = new Set();
  }

  #followMarks(): AbortController {
    const ended = new AbortController();
    const ask = (options: CallOptions) => this.#deps.server.call('Tap.Marks', {}, options);
    void this.#follow(ask, ended.signal, (marks) => {
      if (marks.length === 0 && this.#marks.size === 0) return;
      this.#marks = new Set(marks);
      for (const subscriber of this.#subscribers) this.#followOrders(subscriber);
    });
    return ended;
  }

  /** Follows the orders of exactly those services of the proxy that have a mark. */
  #followOrders(subscriber: Subscriber): void {
    const { followed, token, snapshot } = subscriber;
    if (snapshot === undefined || (this.#marks.size === 0 && followed.size === 0)) return;
    const tapped = new Set(destinationsOf(snapshot).filter((service) => this.#marks.has(tapMarkOf(service))));
    for (const [service, { ended, orders }] of followed) {
      if (tapped.has(service)) continue;
      ended.abort();
      followed.delete(service);
      if (orders.length > 0) publish(subscriber);
    }
    for (const destination of tapped.difference(followed)) {
      const entry: FollowedOrders = { ended: new AbortController(), orders: [] };
      followed.set(destination, entry);
      const ask = (options: CallOptions) => this.#deps.server.call('Tap.Orders', { destination }, { ...options, token });
      void this.#follow(ask, entry.ended.signal, (orders) => {
        if (orders.length === 0 && entry.orders.length === 0) return;
        entry.orders = orders;
        publish(subscriber);
      });
    }
  }

  /** Calls back with each new list, and with an empty one after a failure. */
  async #follow<T>(
    ask: (options: CallOptions) => Promise<ReadReply<readonly T[]>>,
    signal: AbortSignal,
    onList: (list: readonly T[]) => void,
  ): Promise<void> {
    const { clock, random, logger } = this.#deps;
    const query: BlockingQuery<ReadReply<readonly T[]>> = {
      ask: (cursor) => ask({ signal, query: { minIndex: Number(cursor ?? 0) } }),
      // The index is a hash, which has no order.
      cursorOf: ({ meta }) => String(meta.index),
      idleIntervalMs: IDLE_INTERVAL_MS,
      onFailure: (thrown, failures) => {
        const { message } = LictorError.from(thrown);
        logger.debug('failed to follow taps', { error: message });
        onList([]);
        return thrown instanceof UnknownMethodError ? OLD_SERVER_PAUSE_MS : backoffMs(RETRY, failures - 1, random);
      },
    };
    for await (const { answer, isNews } of followQuery(query, clock, signal)) if (isNews && !signal.aborted) onList(answer.value);
  }
}

/** The services whose callers a proxy sees. Of the gateways, only the terminating one sees any. */
function destinationsOf({ Service, Gateway }: ProxySnapshot): readonly string[] {
  return Gateway === undefined ? [Service] : Gateway.Terminated.map((terminated) => terminated.Service);
}

function publish(subscriber: Subscriber): void {
  const { node: Node, snapshot, followed } = subscriber;
  const Instance = snapshot?.Registration ? tappedInstanceOf(snapshot.Registration) : '';
  subscriber.taps = [...followed].flatMap(([Destination, { orders }]) =>
    orders.map((order) => ({ ...order, Destination, Node, Instance })),
  );
  subscriber.onChange();
}
