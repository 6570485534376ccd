import type {
  AgentCache,
  CacheOptions,
  CacheRequest,
  CacheResult,
  CacheType,
  CacheUpdate,
  CacheValue,
  LeafRequest,
  TokenPermissions,
  WatchOptions,
} from '@lictor/api/internal';
import {
  atMostAtATime,
  type BucketRate,
  canonicalJson,
  type Clock,
  coalesce,
  memoised,
  type Metrics,
  type Random,
  sleep,
  type Timer,
  TokenBucket,
} from '@lictor/base';
import type { Authorizer } from '@lictor/mesh/internal';
import {
  LictorError,
  type ReadMethod,
  type ReadReply,
  type RpcRequest,
  type RpcValue,
  type ServerRpc,
  type Subscription,
} from '@lictor/protocol/internal';
import { EntryListeners } from './entry-listeners.ts';
import { CacheEntry, type EntryEffects, POLL_MS, QUERY_POLL_MS } from './entry.ts';
import { entryKey, isBackgroundType, permissionsKey } from './types.ts';

/** How long a background query blocks, as in Consul. */
const REFRESH_WAIT_MS = 600_000;
/** How long an entry stays current after its last use, as in Consul. A refresh on the next use would come too late in an outage. */
export const IDLE_TTL_MS = 72 * 3_600_000;
/** The subscriptions that are opened again at a time, because all of them end together when a server fails. */
const MAX_RESUBSCRIBING = 256;
/** How long a query blocks that tests whether the servers can be reached again. */
const PROBE_WAIT_MS = 1_000;
/** The pause between two entries that are refreshed when servers are found. */
const RETRY_SPREAD_MS = 1;
const SWEEP_INTERVAL_MS = 60_000;
/**
 * The cache evicts idle entries while more than this number have no watch (CVE-2020-13250: Consul's cache had no limit). Each entry may have a
 * blocking query, and a stream to a server takes 10,000 calls at a time, so that room remains for the agent's own calls.
 */
const MAX_ENTRIES = 8_000;
const DEFAULT_WAIT_MS = 300_000;
/**
 * The agent is not notified when a token's permissions change in another datacenter. With ACLs, results of non-blocking reads from there
 * are therefore fetched again at this age.
 */
const REMOTE_MAX_AGE_MS = 1_000;

/**
 * The frequent requests, such as those of an authorisation, are the same object each time. Watches do not use this, because each of their
 * thousands of requests would keep its text, and an entry in a weak map.
 */
const jsonOf = memoised<object, string>(canonicalJson);

export type OnUpdate<T extends CacheType> = (update: CacheUpdate<T>) => void;
export type ListenOptions = Omit<WatchOptions, 'signal'>;

/** Issues leaf certificates on this agent. The cache serves them together with the cached reads. */
export interface LeafSource {
  get(request: LeafRequest, options: CacheOptions): Promise<CacheResult<'ConnectCA.Leaf'>>;
  listen(request: LeafRequest, options: ListenOptions, onUpdate: OnUpdate<'ConnectCA.Leaf'>): () => void;
  readonly entryCount: number;
  stop(): void;
}

export interface CacheDeps {
  readonly server: ServerRpc;
  readonly clock: Clock;
  readonly random: Random;
  readonly metrics: Metrics;
  /** Resolves tokens in the agent's own datacenter. Undefined while ACLs are disabled. */
  readonly acl?: { readonly permissions: TokenPermissions; readonly datacenter: string } | undefined;
  readonly maxEntries?: number;
  /** Returns how often each entry may be fetched, which a reload can change. Default: without a limit. */
  readonly fetchRate?: () => BucketRate | undefined;
}

type EntryOptions = Pick<CacheOptions, 'token' | 'datacenter'>;

interface Slot {
  readonly key: string;
  readonly type: ReadMethod;
  readonly request: unknown;
  readonly options: EntryOptions;
  readonly machine: CacheEntry;
  readonly listeners: EntryListeners;
  /** Ends the running fetch. */
  fetching: AbortController | undefined;
  /** The subscription that the last reply has opened. It may have ended. */
  updates: Subscription | undefined;
  /** Undefined until the entry is fetched under a limit. */
  fetches: { readonly rate: BucketRate; readonly bucket: TokenBucket } | undefined;
  timer: Timer | undefined;
  lastUsedMs: number;
}

/** The agent's cache: drives the state machines of its entries and calls the servers. */
export class Cache implements AgentCache {
  readonly #deps: CacheDeps;
  readonly #slots = new Map<string, Slot>();
  /** The entries without a watch. */
  readonly #unwatched = new Set<Slot>();
  readonly #resubscribing = atMostAtATime(MAX_RESUBSCRIBING);
  readonly #maxEntries: number;
  #leaves: LeafSource | undefined;
  #sweep: Timer | undefined;
  #isStopped = false;

  constructor(deps: CacheDeps) {
    this.#deps = deps;
    this.#maxEntries = deps.maxEntries ?? MAX_ENTRIES;
  }

  /** Sets the source of leaves, which itself reads roots through this cache and is therefore created later. */
  serveLeaves(source: LeafSource): void {
    this.#leaves = source;
  }

  get entryCount(): number {
    return this.#slots.size + (this.#leaves?.entryCount ?? 0);
  }

  get<T extends CacheType>(type: T, request: CacheRequest<T>, options: CacheOptions): Promise<CacheResult<T>> {
    if (type === 'ConnectCA.Leaf') {
      if (this.#leaves === undefined) return Promise.reject(connectDisabled());
      return this.#leaves.get(request as LeafRequest, options) as Promise<CacheResult<CacheType>> as Promise<CacheResult<T>>;
    }
    return this.#get(type as ReadMethod, request as RpcRequest<ReadMethod>, options) as Promise<CacheResult<T>>;
  }

  watch<T extends CacheType>(
    type: T,
    request: CacheRequest<T>,
    options: WatchOptions,
    onUpdate: (update: CacheUpdate<T>) => void | Promise<void>,
  ): void {
    const { signal } = options;
    if (signal.aborted) return;
    let latest: CacheUpdate<T>;
    const deliver = coalesce(() => (signal.aborted ? undefined : onUpdate(latest)));
    const end = this.listen(type, request, options, (update) => {
      latest = update;
      deliver();
    });
    signal.addEventListener('abort', end, { once: true });
  }

  /**
   * Like `watch`, but calls back at once, possibly before it returns. A signal and a queue would take more memory than the entry itself.
   * @returns the function that ends the watch
   */
  listen<T extends CacheType>(type: T, request: CacheRequest<T>, options: ListenOptions, onUpdate: OnUpdate<T>): () => void {
    if (this.#isStopped) return () => undefined;
    if (type === 'ConnectCA.Leaf') {
      if (this.#leaves === undefined) onUpdate({ value: undefined, error: connectDisabled() });
      return this.#leaves?.listen(request as LeafRequest, options, onUpdate as OnUpdate<CacheType>) ?? (() => undefined);
    }
    const slot = this.#slot(type as ReadMethod, request, canonicalJson(request), options);
    const watch = slot.listeners.watch(() => {
      const { known, lastError: error } = slot.machine;
      if (known === undefined && error === undefined) return;
      const value = known?.value as CacheValue<T> | undefined;
      onUpdate({ value, error, ...(known?.meta.resultsFilteredByAcls === true && { isFiltered: true }) });
    });
    this.#unwatched.delete(slot);
    this.#apply(slot, slot.machine.watch(slot.lastUsedMs));
    if (options.mustRevalidate === true) this.#apply(slot, slot.machine.revalidate(slot.lastUsedMs));
    watch.wake();
    return () => {
      slot.listeners.endWatch(watch);
      slot.lastUsedMs = this.#deps.clock.monotonic();
      if (slot.listeners.isWatched) return;
      slot.machine.endWatch();
      this.#unwatched.add(slot);
    };
  }

  /** Retries the failed fetches without waiting for their backoff, because new servers were found. */
  serversFound(): void {
    const { clock } = this.#deps;
    let delayMs = 0;
    for (const slot of this.#slots.values()) {
      if (!slot.machine.isDelayed) continue;
      slot.timer?.cancel();
      slot.timer = clock.setTimer(delayMs, () => this.#apply(slot, slot.machine.retryNow(clock.monotonic())));
      delayMs += RETRY_SPREAD_MS;
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#leaves?.stop();
    for (const slot of this.#slots.values()) this.#drop(slot);
    this.#sweep?.cancel();
  }

  async #get(method: ReadMethod, request: RpcRequest<ReadMethod>, options: CacheOptions): Promise<CacheResult<ReadMethod>> {
    const { clock, metrics, acl } = this.#deps;
    // The CA roots are public, so reading them needs no token.
    const permissions = method === 'ConnectCA.Roots' ? undefined : acl?.permissions;
    const deadlineMs = clock.monotonic() + (options.maxWaitMs ?? DEFAULT_WAIT_MS);
    const minIndex = options.minIndex ?? 0;
    let hasWaited = false;
    // oxlint-disable-next-line lictor/one-blocking-query-loop -- This loop answers a blocking query, and sends none.
    for (;;) {
      // The token is checked before every answer, because it can expire while the servers are unreachable.
      const authorizer = permissions && (permissions.peek(options.token) ?? (await permissions.resolve(options.token)));
      if (this.#isStopped) throw new LictorError('unavailable', 'agent is shutting down');
      const slot = this.#slot(method, request, jsonOf(request), options, authorizer);
      const nowMs = clock.monotonic();
      const isStale = !hasWaited && isTooOld(slot.machine, options, nowMs, acl);
      const joinsFetch = !hasWaited && slot.machine.state.kind === 'fetching';
      this.#apply(slot, slot.machine.request(nowMs, isStale));
      const { known } = slot.machine;
      const isAsked = known !== undefined && (minIndex === 0 || known.meta.index !== minIndex);
      if (known !== undefined && !isStale && (isAsked || nowMs >= deadlineMs)) {
        metrics.incrCounter(`cache.${hasWaited ? 'miss' : 'hit'}`, 1);
        return { value: known.value as RpcValue<ReadMethod>, meta: known.meta, hit: !hasWaited, ageMs: slot.machine.ageMs(nowMs) };
      }
      if (known === undefined && nowMs >= deadlineMs) throw new LictorError('deadline-exceeded', 'timed out waiting for the servers');
      hasWaited = true;
      await this.#wait(slot, isStale ? 0 : minIndex, known !== undefined, deadlineMs - nowMs, options).catch((error: unknown) => {
        // A fetch that began before this request may have been denied a permission that the token has by now, so it is repeated.
        if (!joinsFetch || LictorError.from(error).code !== 'permission-denied') throw error;
      });
    }
  }

  async #wait(slot: Slot, minIndex: number, hasValue: boolean, waitMs: number, options: CacheOptions): Promise<void> {
    try {
      await slot.listeners.wait(this.#deps.clock, hasValue ? minIndex : 0, Math.max(0, waitMs), options.signal);
    } catch (thrown) {
      const error = LictorError.from(thrown);
      // `stale-if-error` of Cache-Control allows the old value.
      const known = slot.machine.known;
      const mayServe = known !== undefined && error.code !== 'cancelled' && options.staleIfErrorMs !== undefined;
      if (!mayServe || this.#deps.clock.monotonic() - known.receivedAtMs > (options.staleIfErrorMs ?? 0)) throw error;
    }
  }

  #slot(type: ReadMethod, request: unknown, json: string, options: EntryOptions, authorizer?: Authorizer): Slot {
    const key = permissionsKey(type, authorizer) + entryKey(type, json, options);
    const nowMs = this.#deps.clock.monotonic();
    let slot = this.#slots.get(key);
    if (slot === undefined) {
      slot = {
        key,
        type,
        request,
        options: { token: options.token, ...(Boolean(options.datacenter) && { datacenter: options.datacenter }) },
        machine: new CacheEntry(isBackgroundType(type), this.#deps.random, type === 'PreparedQuery.Execute' ? QUERY_POLL_MS : POLL_MS),
        listeners: new EntryListeners(),
        fetching: undefined,
        updates: undefined,
        fetches: undefined,
        timer: undefined,
        lastUsedMs: nowMs,
      };
      this.#makeRoom();
      this.#slots.set(key, slot);
      this.#unwatched.add(slot);
      this.#scheduleSweep();
    }
    slot.lastUsedMs = nowMs;
    return slot;
  }

  #apply(slot: Slot, effects: EntryEffects): void {
    if (effects.fetchMinIndex !== undefined) this.#fetch(slot, effects.fetchMinIndex, effects.isProbe === true);
    if (effects.wakeAtMs !== undefined) {
      const { clock } = this.#deps;
      slot.timer?.cancel();
      slot.timer = clock.setTimer(Math.max(0, effects.wakeAtMs - clock.monotonic()), () =>
        this.#apply(slot, slot.machine.retryDue(clock.monotonic())),
      );
    }
    if (effects.hasChanged) slot.listeners.notifyChange();
    if (effects.failure === undefined) return;
    if (effects.failure.code === 'permission-denied') slot.listeners.failAll(effects.failure);
    else slot.listeners.fail(effects.failure);
  }

  #fetch(slot: Slot, minIndex: number, isProbe: boolean): void {
    const { server, clock, metrics } = this.#deps;
    const query = minIndex > 0 ? { minIndex, maxWaitMs: isProbe ? PROBE_WAIT_MS : REFRESH_WAIT_MS } : {};
    const { signal } = (slot.fetching = new AbortController());
    // Updates would arrive faster than `cache.entry_fetch_rate` allows.
    const wantsUpdates = slot.machine.isBackground && (this.#deps.fetchRate?.()?.perSecond ?? Infinity) === Infinity;
    const send = () => server.call(slot.type, slot.request as RpcRequest<ReadMethod>, { ...slot.options, query, signal, wantsUpdates });
    const ask = slot.updates === undefined ? send : () => this.#resubscribing(send);
    const pauseMs = this.#reserveFetch(slot);
    const call = pauseMs === 0 ? ask() : sleep(clock, pauseMs, signal).then(ask);
    void call.then(
      (reply) => (signal.aborted ? reply.updates?.cancel() : this.#fetched(slot, reply)),
      (thrown: unknown) => {
        if (signal.aborted) return;
        metrics.incrCounter('cache.fetch_error', 1);
        this.#finish(slot, () => slot.machine.error(clock.monotonic(), LictorError.from(thrown)));
      },
    );
  }

  #fetched(slot: Slot, first: ReadReply<unknown>): void {
    slot.fetching = undefined;
    slot.updates = first.updates;
    this.#take(slot, first);
    first.updates?.follow({
      onUpdate: (reply) => this.#take(slot, reply),
      onEnd: () => this.#apply(slot, slot.machine.unsubscribed(this.#deps.clock.monotonic())),
    });
  }

  #take(slot: Slot, { value, meta }: ReadReply<unknown>): void {
    const { clock, metrics } = this.#deps;
    metrics.incrCounter('cache.fetch_success', 1);
    this.#finish(slot, () => slot.machine.reply(clock.monotonic(), value, meta, slot.updates !== undefined));
  }

  /** Returns the time in ms for which the next fetch of the entry has to wait. */
  #reserveFetch(slot: Slot): number {
    const rate = this.#deps.fetchRate?.();
    if (rate === undefined || rate.perSecond === Infinity) return 0;
    if (slot.fetches?.rate !== rate) slot.fetches = { rate, bucket: new TokenBucket(rate) };
    return slot.fetches.bucket.reserve(this.#deps.clock.monotonic());
  }

  /** Handles the end of a fetch, and notifies the watches when the value or the error has changed. */
  #finish(slot: Slot, step: () => EntryEffects): void {
    const { machine, listeners } = slot;
    const { known, lastError } = machine;
    this.#apply(slot, step());
    const isSameAnswer =
      machine.known?.value === known?.value && machine.known?.meta.resultsFilteredByAcls === known?.meta.resultsFilteredByAcls;
    if (!isSameAnswer || machine.lastError !== lastError) listeners.notifyWatches();
  }

  /** Drops the least recently used idle entries, a few at a time, so that a flood of keys costs little for each. */
  #makeRoom(): void {
    const excess = this.#unwatched.size + 1 - this.#maxEntries;
    if (excess <= 0) return;
    const idle = [...this.#unwatched].filter((slot) => slot.listeners.isEmpty).sort((a, b) => a.lastUsedMs - b.lastUsedMs);
    for (const slot of idle.slice(0, excess + Math.ceil(this.#maxEntries / 20))) this.#drop(slot);
  }

  #scheduleSweep(): void {
    this.#sweep ??= this.#deps.clock.setTimer(SWEEP_INTERVAL_MS, () => {
      this.#sweep = undefined;
      const nowMs = this.#deps.clock.monotonic();
      for (const slot of this.#unwatched) {
        if (!slot.listeners.isEmpty) continue;
        const idleMs = nowMs - slot.lastUsedMs;
        // An entry whose token was refused has no value to keep, and most such tokens were deleted with their service.
        const ttlMs = slot.machine.state.kind === 'denied' ? SWEEP_INTERVAL_MS : IDLE_TTL_MS;
        if (idleMs < ttlMs) continue;
        this.#deps.metrics.incrCounter('cache.evict_expired', 1);
        this.#drop(slot);
      }
      this.#deps.metrics.setGauge('cache.entries_count', this.entryCount);
      if (this.#slots.size > 0) this.#scheduleSweep();
    });
  }

  #drop(slot: Slot): void {
    this.#slots.delete(slot.key);
    slot.machine.expire();
    this.#unwatched.delete(slot);
    slot.timer?.cancel();
    slot.fetching?.abort();
    slot.updates?.cancel();
    if (!slot.listeners.isEmpty) slot.listeners.failAll(new LictorError('unavailable', 'cache entry dropped'));
  }
}

/** True when a value is older than the caller's Cache-Control allows. Types with a background refresh are always current. */
function isTooOld(machine: CacheEntry, options: CacheOptions, nowMs: number, acl: CacheDeps['acl']): boolean {
  const known = machine.known;
  if (machine.isBackground || known === undefined) return false;
  if (options.mustRevalidate === true) return true;
  const hasRemotePermissions = acl !== undefined && (options.datacenter || acl.datacenter) !== acl.datacenter;
  if (hasRemotePermissions && nowMs - known.receivedAtMs > REMOTE_MAX_AGE_MS) return true;
  return options.maxAgeMs !== undefined && nowMs - known.receivedAtMs > options.maxAgeMs;
}

function connectDisabled(): LictorError {
  return new LictorError('rejected', 'Connect must be enabled in order to use this endpoint');
}
