import type { Steps } from '@lictor/base';
import { SliceQueue } from '@lictor/base/system';
import { LictorError, type ObservedTraffic, type TrafficQuery, type TrafficReport } from '@lictor/protocol/internal';
import type { ServerDirectory } from '../cluster/directory.ts';
import type { ReadContext } from '../queries/acl.ts';
import type { TrafficOperations } from '../rpc/endpoints/traffic.ts';
import { COPY_METHOD, isCopyRequest, isRelayRequest, RELAY_METHOD, TrafficLink, type TrafficLinkDeps } from './link.ts';
import { listTraffic } from './list.ts';
import { TrafficStore } from './store.ts';

/** The lowest feature level of servers that accept relayed traffic. */
const FIRST_LEVEL = 3;
const MAX_WAITING_QUERIES = 256;

export interface TrafficObserverDeps extends Omit<TrafficLinkDeps, 'store'> {
  readonly directory: Pick<ServerDirectory, 'members' | 'onChange'>;
}

/** Keeps the reports of traffic, and shares them with the other servers, so that each of them can answer for the whole datacenter. */
export class TrafficObserver implements TrafficOperations {
  readonly #deps: TrafficObserverDeps & TrafficLinkDeps;
  /** The links to the other live servers, by node id. */
  readonly #links = new Map<string, TrafficLink>();
  /** Reports have their own queue, so that they do not wait for long queries. */
  readonly #relays: SliceQueue;
  readonly #queries: SliceQueue;
  #waitingQueries = 0;
  #unsubscribe: (() => void) | undefined;

  constructor(deps: TrafficObserverDeps) {
    this.#deps = { ...deps, store: new TrafficStore(deps.clock) };
    this.#relays = new SliceQueue(deps.clock);
    this.#queries = new SliceQueue(deps.clock);
  }

  start(): void {
    this.#unsubscribe = this.#deps.directory.onChange(() => this.#followServers());
    this.#followServers();
  }

  stop(): void {
    this.#unsubscribe?.();
    for (const link of this.#links.values()) link.close();
  }

  /** Records a report and relays it. The server's clock dates the report, so that a reporter cannot change past counts. */
  report(report: TrafficReport): void {
    const atMs = this.#deps.clock.now();
    this.#deps.store.add(report, atMs);
    for (const link of this.#links.values()) link.relay(report, atMs);
  }

  async list(query: TrafficQuery, context: ReadContext, signal?: AbortSignal): Promise<ObservedTraffic> {
    const { store, clock } = this.#deps;
    if (this.#waitingQueries >= MAX_WAITING_QUERIES) throw new LictorError('rate-limited', 'too many queries of traffic are waiting');
    this.#waitingQueries++;
    return this.#queries.run(listTraffic(store, query, context, clock.now()), signal).finally(() => this.#waitingQueries--);
  }

  /** Answers a relay or copy request from another server. Returns undefined for any other call. */
  answer(method: string, request: unknown): Promise<unknown> | undefined {
    if (method === COPY_METHOD && isCopyRequest(request))
      return Promise.resolve({ index: 0, value: this.#deps.store.page(request.firstKey) });
    if (method !== RELAY_METHOD || !isRelayRequest(request)) return undefined;
    if (request.hasGap) {
      this.#links.get(request.from)?.requestCopy();
      // The copy brings only the edges.
      this.#deps.store.instances.noteLoss(this.#deps.clock.now());
    }
    return this.#relays.run(this.#addAll(request.reports)).then(() => ({ index: 0, value: null }));
  }

  *#addAll(reports: readonly { readonly atMs: number; readonly report: TrafficReport }[]): Steps<void> {
    for (const { report, atMs } of reports) yield this.#deps.store.add(report, atMs);
  }

  #followServers(): void {
    const { directory, nodeId } = this.#deps;
    const others = directory
      .members()
      .filter(({ id, status, featureLevel = 0 }) => id !== nodeId && status === 'alive' && featureLevel >= FIRST_LEVEL);
    for (const [id, link] of this.#links) {
      if (others.some((other) => other.id === id && other.rpcAddress === link.address)) continue;
      link.close();
      this.#links.delete(id);
    }
    for (const { id, rpcAddress } of others) if (!this.#links.has(id)) this.#links.set(id, new TrafficLink(rpcAddress, this.#deps));
  }
}
