import type { Clock } from '@lictor/base';
import { edgeKey } from '@lictor/mesh/internal';
import { foldName, schema, type TrafficReport } from '@lictor/protocol/internal';
import { OrderedMap } from '../state/ordered-map.ts';
import { edgeCopy, type EdgeFacts, EdgeHistory, factsOf } from './edge-history.ts';
import { InstanceCounts } from './instance-counts.ts';
import { HOUR_MS, RETENTION_MS } from './window.ts';

const LIMITS = { edges: 20_000, edgesPerDestination: 2000 };
const PAGE_EDGES = 32;

const { float, list, object, optional, string } = schema;
/** One page of a copy of a server's edges. `next` is the key at which the next page begins. */
export const trafficPage = object({ edges: list(edgeCopy), next: optional(string()), sinceMs: float(), lostAtMs: optional(float()) });
export type TrafficPage = schema.Infer<typeof trafficPage>;

/** The edges of this datacenter, in the memory of one server. */
export class TrafficStore {
  /**
   * The time from which the counts are complete: when this server began to observe, or the earlier start of a server whose edges it has
   * copied.
   */
  sinceMs: number;
  /** The latest time for which counts are known to be missing. */
  lostAtMs: number | undefined;
  readonly instances: InstanceCounts;
  readonly #clock: Clock;
  readonly #limits: typeof LIMITS;
  readonly #edges = new OrderedMap<EdgeHistory>();
  /** All edges, and the edges of each destination. Each set is ordered by the last write, oldest first, for eviction. */
  readonly #all = new Set<EdgeHistory>();
  readonly #byDestination = new Map<string, Set<EdgeHistory>>();

  constructor(clock: Clock, limits = LIMITS) {
    this.#clock = clock;
    this.#limits = limits;
    this.sinceMs = clock.now();
    this.instances = new InstanceCounts(this.sinceMs);
  }

  get size(): number {
    return this.#edges.size;
  }

  /** The present edges in the order of their keys. The store may change while they are read. */
  edges(): Iterable<readonly [string, EdgeHistory]> {
    return this.#edges.clone().entries();
  }

  add({ Edges, Truncated }: TrafficReport, atMs: number): void {
    for (const edge of Edges) {
      this.#admit(factsOf(edge, atMs))?.count(edge, atMs);
      this.instances.add(edge, atMs);
    }
    if (!Truncated) return;
    this.#noteLoss(atMs);
    this.instances.noteLoss(atMs);
  }

  page(firstKey: string): TrafficPage {
    const entries = Iterator.from(this.#edges.entries(firstKey))
      .take(PAGE_EDGES + 1)
      .toArray();
    const next = entries[PAGE_EDGES]?.[0];
    const { sinceMs, lostAtMs } = this;
    const edges = entries.slice(0, PAGE_EDGES).map(([, edge]) => edge.copy());
    return { edges, sinceMs, ...(next !== undefined && { next }), ...(lostAtMs !== undefined && { lostAtMs }) };
  }

  merge({ edges, lostAtMs }: TrafficPage): void {
    for (const copy of edges) if (!this.#hasExpired(copy.facts)) this.#admit(copy.facts)?.merge(copy);
    if (lostAtMs !== undefined) this.#noteLoss(lostAtMs);
  }

  #admit(facts: EdgeFacts): EdgeHistory | undefined {
    const key = foldName(edgeKey(facts));
    const destination = foldName(facts.Destination);
    const siblings = this.#byDestination.get(destination) ?? new Set();
    let edge = this.#edges.get(key);
    if (edge === undefined) {
      if (!this.#makeRoom(siblings, this.#limits.edgesPerDestination) || !this.#makeRoom(this.#all, this.#limits.edges)) {
        this.#noteLoss(facts.lastSeenMs);
        return undefined;
      }
      this.#edges.set(key, (edge = new EdgeHistory(facts)));
      this.#byDestination.set(destination, siblings);
    }
    for (const order of [this.#all, siblings]) {
      if (facts.lastSeenMs > edge.facts.lastSeenMs) order.delete(edge);
      order.add(edge);
    }
    edge.learn(facts);
    return edge;
  }

  /**
   * Evicts the oldest edge if it has expired, or if the set is full and the edge has been quiet for an hour. Active edges are never
   * evicted, so a flood of new names cannot hide them. Returns whether there is room for a new edge.
   */
  #makeRoom(order: ReadonlySet<EdgeHistory>, limit: number): boolean {
    const [oldest] = order;
    if (oldest === undefined) return true;
    const isQuiet = this.#clock.now() - oldest.facts.lastSeenMs > HOUR_MS;
    if (this.#hasExpired(oldest.facts) || (order.size >= limit && isQuiet)) this.#remove(oldest);
    return order.size < limit;
  }

  #remove(edge: EdgeHistory): void {
    const destination = foldName(edge.facts.Destination);
    const siblings = this.#byDestination.get(destination);
    siblings?.delete(edge);
    if (siblings?.size === 0) this.#byDestination.delete(destination);
    this.#all.delete(edge);
    this.#edges.delete(foldName(edgeKey(edge.facts)));
    this.#noteLoss(edge.facts.lastSeenMs);
  }

  /** An edge is kept for an hour beyond the retention time, because the longest window is extended to the start of its first hour. */
  #hasExpired({ lastSeenMs }: EdgeFacts): boolean {
    return this.#clock.now() - lastSeenMs > RETENTION_MS + HOUR_MS;
  }

  #noteLoss(atMs: number): void {
    this.lostAtMs = Math.max(this.lostAtMs ?? atMs, atMs);
  }
}
