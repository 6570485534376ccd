import { isDeepStrictEqual } from 'node:util';
import { type BlockingQuery, type Clock, followQuery, type Logger, sleep, type Timer } from '@lictor/base';
import {
  type AclSettings,
  type CallOptions,
  LictorError,
  type ReadReply,
  type ResolvedToken,
  type Secret,
  type Subscription,
} from '@lictor/protocol/internal';
import { LRUCache } from 'lru-cache';
import { aclOutage, tokenNotFound } from './denial.ts';
import { globalRules } from './templates.ts';

export interface RemoteTokensConfig extends Pick<AclSettings, 'downPolicy' | 'tokenTtlMs'> {
  /** How many tokens are cached in addition to those that have a listener. Each cached token has a blocking query. */
  readonly maxTokens: number;
}

export interface RemoteTokensDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Calls `ACL.ResolveToken` on the servers that know the tokens. */
  resolve(options: CallOptions): Promise<Reply>;
}

/** The reply to `ACL.ResolveToken`. Its value is null while the servers have ACLs disabled. */
type Reply = ReadReply<ResolvedToken | null>;

const MIN_TTL_MS = 2000;
/** A subscription to a server that has fallen silent, or has lost its leader, ends within this time. */
const SILENCE_NOTICED_MS = 30_000;
const FETCH_TIMEOUT_MS = 10_000;
const RETRY_MS = 1000;
/** A token is dropped this long after its last use, like the entries of the agent's cache. */
const IDLE_MS = 72 * 3_600_000;
const IDLE_CHECK_MS = 3_600_000;

/** The token that `down_policy = "allow"` substitutes for every token. Like a default policy, it never allows `acl`. */
const ALLOWED_WHILE_DOWN: ResolvedToken = {
  accessorId: 'acl-down-policy',
  expiresAtMs: 0,
  sources: [globalRules('write'), 'acl = "deny"'].map((rules) => ({ origin: 'acl.down_policy', rules })),
  isLearning: false,
  recordedSince: 0,
};

class Entry {
  readonly token: Secret;
  readonly listeners = new Set<() => void>();
  readonly dropped = new AbortController();
  /** Undefined when the servers have never answered. */
  value: ResolvedToken | null | undefined;
  index = 0;
  /** The servers have not confirmed the value for `token_ttl`. */
  isStale = true;
  /** The last call failed. */
  isDown = false;
  /** Lookups set this flag instead of reading the clock. The end of each query turns it into `usedAtMs`. */
  wasUsed = true;
  usedAtMs = 0;
  timers: Timer[] = [];
  /** Present while a subscription keeps the value current. */
  unsubscribe: (() => void) | undefined;

  constructor(token: Secret) {
    this.token = token;
  }
}

/**
 * A cache of tokens that other servers store: an agent caches those of its servers, and a secondary datacenter those of the primary.
 *
 * 1. A subscription or a blocking query keeps each token current, so a change or a deletion arrives at once and not after a TTL.
 * 2. The absence of a token is never cached, so a new token works at once.
 * 3. When the servers cannot be reached, a token stays valid until `token_ttl` after their last answer. Then `down_policy` decides.
 * 4. A token ends at its expiration time, even while the servers cannot be reached.
 */
export class RemoteTokens {
  readonly #downPolicy: AclSettings['downPolicy'];
  readonly #ttlMs: number;
  readonly #deps: RemoteTokensDeps;
  readonly #entries = new Map<string, Entry>();
  /** The entries without listeners. */
  readonly #evictable: LRUCache<string, Entry>;
  #isStopped = false;

  constructor({ downPolicy, tokenTtlMs, maxTokens }: RemoteTokensConfig, deps: RemoteTokensDeps) {
    this.#downPolicy = downPolicy;
    this.#ttlMs = Math.max(MIN_TTL_MS, tokenTtlMs);
    this.#deps = deps;
    this.#evictable = new LRUCache({
      max: maxTokens,
      disposeAfter: (entry, _secret, reason) => (reason === 'evict' ? this.#drop(entry) : undefined),
    });
  }

  /** Returns the cached token, or undefined when `refresh` has to be called first. @throws LictorError `permission-denied` */
  peek(token: Secret): ResolvedToken | null | undefined {
    const secret = token.reveal();
    const entry = this.#evictable.get(secret) ?? this.#entries.get(secret);
    if (entry === undefined || (entry.isStale && !entry.isDown && this.#downPolicy !== 'async-cache')) return undefined;
    return this.#valueOf(entry);
  }

  /**
   * Returns the token even if it is stale, for callers that cannot wait, or undefined when it is not cached.
   * @throws LictorError `permission-denied`
   */
  last(token: Secret): ResolvedToken | null | undefined {
    const entry = this.#entries.get(token.reveal());
    return entry === undefined ? undefined : this.#valueOf(entry);
  }

  /**
   * Asks the servers, unless they are known to be down. Calls are not shared: one that is under way may have begun before the token was written.
   * @throws LictorError `permission-denied`, or the failure of the call when nothing is known about the token
   */
  async refresh(token: Secret): Promise<ResolvedToken | null> {
    const known = this.#entries.get(token.reveal());
    if (known?.isDown === true) return this.#valueOf(known);
    const outcome = await this.#call(token).catch((thrown: unknown) => LictorError.from(thrown));
    if (this.#isStopped) throw new LictorError('unavailable', 'agent is shutting down');
    const existing = this.#entries.get(token.reveal());
    // An outage must not look like a denial, because callers discard their cached data after a denial.
    if (outcome instanceof LictorError && existing === undefined && (this.#extendsCache || !isOutage(outcome))) throw outcome;
    const entry = existing ?? this.#add(token);
    if (outcome instanceof LictorError) this.#fail(entry, outcome);
    else if (outcome.meta.index >= entry.index || entry.isStale) this.#accept(entry, outcome);
    if (existing === undefined) void this.#follow(entry);
    if (outcome instanceof LictorError && outcome.code === 'permission-denied') throw outcome;
    return this.#valueOf(entry);
  }

  /**
   * Calls `listener` whenever the permissions of a cached token may have changed, and a last time when the token is dropped.
   * @returns a function that removes the listener
   */
  watch(token: Secret, listener: () => void): () => void {
    const secret = token.reveal();
    const entry = this.#entries.get(secret);
    if (entry === undefined) return () => undefined;
    entry.listeners.add(listener);
    this.#evictable.delete(secret);
    return () => {
      if (entry.listeners.delete(listener) && entry.listeners.size === 0 && !entry.dropped.signal.aborted)
        this.#evictable.set(secret, entry);
    };
  }

  forget(token: Secret): void {
    const entry = this.#entries.get(token.reveal());
    if (entry !== undefined) this.#drop(entry);
  }

  stop(): void {
    this.#isStopped = true;
    for (const entry of this.#entries.values()) {
      entry.listeners.clear();
      this.#drop(entry);
    }
  }

  get #extendsCache(): boolean {
    return this.#downPolicy === 'extend-cache' || this.#downPolicy === 'async-cache';
  }

  #valueOf(entry: Entry): ResolvedToken | null {
    const { value } = entry;
    entry.wasUsed = true;
    if (value !== undefined && value !== null && isExpired(value, this.#deps.clock)) throw tokenNotFound();
    if (value !== undefined && (!entry.isStale || !entry.isDown || this.#extendsCache)) return value;
    if (this.#downPolicy === 'allow') return ALLOWED_WHILE_DOWN;
    throw aclOutage();
  }

  #add(token: Secret): Entry {
    const entry = new Entry(token);
    this.#entries.set(token.reveal(), entry);
    this.#evictable.set(token.reveal(), entry);
    return entry;
  }

  /** Keeps the entry current until it is dropped. */
  async #follow(entry: Entry): Promise<void> {
    const { clock } = this.#deps;
    const { signal } = entry.dropped;
    const query: BlockingQuery<Reply> = {
      initialCursor: entry.index,
      ask: (cursor) => this.#call(entry.token, Number(cursor ?? 0), signal),
      cursorOf: ({ meta }) => meta.index,
      onFailure: (error) => {
        this.#fail(entry, LictorError.from(error));
        this.#dropIfIdle(entry);
        return RETRY_MS;
      },
      // A pause between two queries would delay the revocation of a token.
      idleIntervalMs: 0,
    };
    if (entry.isDown) await sleep(clock, RETRY_MS, signal).catch(() => undefined);
    for await (const { answer } of followQuery(query, clock, signal)) {
      if (signal.aborted) return answer.updates?.cancel();
      this.#accept(entry, answer);
      if (answer.updates !== undefined) await this.#followUpdates(entry, answer.updates);
      this.#dropIfIdle(entry);
    }
  }

  /** Resolves when the subscription has ended, which it also does when it is time to look whether the token is idle. */
  async #followUpdates(entry: Entry, updates: Subscription): Promise<void> {
    if (entry.dropped.signal.aborted) return updates.cancel();
    const { promise, resolve: onEnd } = Promise.withResolvers<void>();
    const timer = this.#deps.clock.setTimer(IDLE_CHECK_MS, onEnd);
    entry.unsubscribe = onEnd;
    updates.follow({ onUpdate: (reply) => this.#accept(entry, reply as Reply), onEnd });
    await promise;
    timer.cancel();
    updates.cancel();
    entry.unsubscribe = undefined;
  }

  /** Asks the servers once. A blocking query ends well before `token_ttl`, so that a silent server is noticed in time. */
  async #call(token: Secret, minIndex = 0, dropped?: AbortSignal): Promise<Reply> {
    const maxWaitMs = minIndex === 0 ? 0 : this.#ttlMs / 2;
    const ended = new AbortController();
    const end = (): void => ended.abort();
    const timer = this.#deps.clock.setTimer(2 * maxWaitMs + FETCH_TIMEOUT_MS, end);
    dropped?.addEventListener('abort', end);
    try {
      // A policy that does not extend the cache has to know the time of the last contact exactly.
      const wantsUpdates = dropped !== undefined && this.#extendsCache && this.#ttlMs >= SILENCE_NOTICED_MS;
      return await this.#deps.resolve({ token, query: { minIndex, maxWaitMs }, signal: ended.signal, wantsUpdates });
    } catch (thrown) {
      throw ended.signal.aborted ? new LictorError('deadline-exceeded', 'timed out resolving the ACL token') : thrown;
    } finally {
      timer.cancel();
      dropped?.removeEventListener('abort', end);
    }
  }

  #accept(entry: Entry, { value, meta }: Reply): void {
    const { clock } = this.#deps;
    const isSame = isDeepStrictEqual(entry.value, value);
    const wasStale = entry.isStale;
    // An unchanged token stays the same object, because callers cache its authorizer by identity.
    if (!isSame) entry.value = value;
    entry.index = meta.index;
    entry.isStale = false;
    entry.isDown = false;
    for (const timer of entry.timers) timer.cancel();
    const turnStale = (): void => {
      if (entry.unsubscribe !== undefined) return;
      entry.isStale = true;
      notify(entry);
    };
    entry.timers = [clock.setTimer(this.#ttlMs, turnStale)];
    if (value !== null && value.expiresAtMs > 0) entry.timers.push(atExpiry(value, clock, () => notify(entry)));
    if (!isSame || wasStale) notify(entry);
  }

  #fail(entry: Entry, error: LictorError): void {
    if (error.code === 'permission-denied') return this.#drop(entry);
    if (entry.isDown || !isOutage(error)) return;
    entry.isDown = true;
    this.#deps.logger.debug('ACL token cannot be refreshed', { accessorID: entry.value?.accessorId, error: error.message });
    if (entry.isStale) notify(entry);
  }

  #dropIfIdle(entry: Entry): void {
    const nowMs = this.#deps.clock.monotonic();
    if (entry.wasUsed || entry.listeners.size > 0) entry.usedAtMs = nowMs;
    entry.wasUsed = false;
    if (nowMs - entry.usedAtMs >= IDLE_MS) this.#drop(entry);
  }

  #drop(entry: Entry): void {
    if (entry.dropped.signal.aborted) return;
    this.#entries.delete(entry.token.reveal());
    this.#evictable.delete(entry.token.reveal());
    entry.dropped.abort();
    entry.unsubscribe?.();
    for (const timer of entry.timers) timer.cancel();
    notify(entry);
  }
}

export function isExpired({ expiresAtMs }: ResolvedToken, clock: Clock): boolean {
  return expiresAtMs > 0 && clock.now() >= expiresAtMs;
}

/** Calls back when the token has expired. Timers use the monotonic clock and expiry uses the wall clock, so each timer checks again. */
export function atExpiry(token: ResolvedToken, clock: Clock, callback: () => void): Timer {
  const start = (): Timer =>
    clock.setTimer(Math.max(0, token.expiresAtMs - clock.now()), () => {
      if (isExpired(token, clock)) callback();
      else timer = start();
    });
  let timer = start();
  return { cancel: () => timer.cancel() };
}

/** Errors that a caller can bring about, by a huge token or by many requests, must not switch the down policy on. */
function isOutage({ code }: LictorError): boolean {
  return code !== 'permission-denied' && code !== 'too-large' && code !== 'rate-limited' && code !== 'invalid-argument';
}

function notify({ listeners }: Entry): void {
  for (const listener of Array.from(listeners)) listener();
}
