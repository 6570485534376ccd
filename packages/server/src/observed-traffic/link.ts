import type { Clock, Logger, Timer } from '@lictor/base';
import { schema, type TrafficReport, trafficReport } from '@lictor/protocol/internal';
import type { RemoteCalls } from '../forward/forwarder.ts';
import { trafficPage, type TrafficStore } from './store.ts';

/**
 * The methods by which servers share traffic. They carry no token, so they are not part of the agents' contract: only callers that may use
 * Raft reach them.
 */
export const RELAY_METHOD = 'Traffic.Relay';
export const COPY_METHOD = 'Traffic.Copy';

const { boolean, float, guard, list, object, string } = schema;
/**
 * Checks a relay request. With `hasGap` the sender says that reports were lost, so the receiver should copy all edges from the server with
 * the id `from`.
 */
export const isRelayRequest = guard(
  object({ from: string(), hasGap: boolean(), reports: list(object({ atMs: float(), report: trafficReport })) }),
);
export const isCopyRequest = guard(object({ firstKey: string() }));
const isPageReply = guard(object({ value: trafficPage }));

const GATHER_MS = 100;
const RETRY_MS = 2000;
const CALL_TIMEOUT_MS = 10_000;
/** The number of edges in one relay request. That many fit within the request limit even when each has the largest size. */
const MAX_RELAYED_EDGES = 1024;
const MAX_WAITING_EDGES = 20_000;

export interface TrafficLinkDeps {
  readonly nodeId: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly remote: RemoteCalls;
  readonly store: TrafficStore;
}

/**
 * Shares observed traffic with one other server. Each report is relayed at most once. When reports are lost, the other server copies all
 * edges instead.
 */
export class TrafficLink {
  readonly address: string;
  readonly #deps: TrafficLinkDeps;
  readonly #waiting: { readonly atMs: number; readonly report: TrafficReport }[] = [];
  #waitingEdges = 0;
  #hasGap: boolean;
  #needsCopy = true;
  /**
   * The copy in progress: the key of its next page, and the latest `sinceMs` of its pages. The other server may restart between pages, so
   * the copy covers only the shortest of their periods.
   */
  #copy: { readonly next: string; readonly sinceMs: number } | undefined;
  #timer: Timer | undefined;
  #abort: AbortController | undefined;
  #isClosed = false;

  constructor(address: string, deps: TrafficLinkDeps) {
    this.address = address;
    this.#deps = deps;
    this.#hasGap = deps.store.size > 0;
    this.#schedule(GATHER_MS);
  }

  relay(report: TrafficReport, atMs: number): void {
    // After a gap the report need not be queued, because the other server will copy all edges, which include it.
    this.#hasGap ||= this.#waitingEdges >= MAX_WAITING_EDGES;
    if (this.#hasGap) return;
    this.#waiting.push({ atMs, report });
    this.#waitingEdges += report.Edges.length;
    this.#schedule(GATHER_MS);
  }

  requestCopy(): void {
    this.#needsCopy = true;
    this.#schedule(GATHER_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#abort?.abort();
  }

  get #hasNews(): boolean {
    return this.#hasGap || this.#waiting.length > 0;
  }

  get #isCopying(): boolean {
    return this.#needsCopy || this.#copy !== undefined;
  }

  #schedule(delayMs: number): void {
    if (!this.#isClosed) this.#timer ??= this.#deps.clock.setTimer(delayMs, () => void this.#work());
  }

  async #work(): Promise<void> {
    let delayMs = GATHER_MS;
    try {
      do {
        if (this.#hasNews) await this.#relayWaiting();
        if (this.#isCopying) await this.#copyPage();
      } while (!this.#isClosed && (this.#isCopying || this.#waitingEdges >= MAX_RELAYED_EDGES));
    } catch (error) {
      this.#deps.logger.debug('failed to share observed traffic', { server: this.address, error });
      delayMs = RETRY_MS;
    }
    this.#timer = undefined;
    if (this.#hasNews || this.#isCopying) this.#schedule(delayMs);
  }

  async #relayWaiting(): Promise<void> {
    const hasGap = this.#hasGap;
    let edges = 0;
    const last = this.#waiting.findIndex(({ report }) => (edges += report.Edges.length) >= MAX_RELAYED_EDGES && !hasGap);
    const reports = this.#waiting.splice(0, last === -1 ? this.#waiting.length : last + 1);
    this.#waitingEdges -= edges;
    this.#hasGap = false;
    try {
      await this.#call(RELAY_METHOD, { from: this.#deps.nodeId, hasGap, reports: hasGap ? [] : reports });
    } catch (error) {
      this.#hasGap = true;
      throw error;
    }
  }

  async #copyPage(): Promise<void> {
    const { store } = this.#deps;
    if (this.#copy === undefined) this.#needsCopy = false;
    const copy = (this.#copy ??= { next: '', sinceMs: Number.NEGATIVE_INFINITY });
    const reply = await this.#call(COPY_METHOD, { firstKey: copy.next });
    if (!isPageReply(reply)) throw new Error(`malformed reply: ${COPY_METHOD}`);
    store.merge(reply.value);
    const { next } = reply.value;
    const sinceMs = Math.max(copy.sinceMs, reply.value.sinceMs);
    this.#copy = next === undefined ? undefined : { next, sinceMs };
    if (next === undefined) store.sinceMs = Math.min(store.sinceMs, sinceMs);
  }

  #call(method: string, request: object): Promise<unknown> {
    const abort = (this.#abort = new AbortController());
    const timeout = this.#deps.clock.setTimer(CALL_TIMEOUT_MS, () => abort.abort());
    return this.#deps.remote.call(this.address, method, request, { signal: abort.signal }).finally(() => timeout.cancel());
  }
}
