import { backoffMs, type Clock, type Logger, messageOf, type Random, sleep } from '@lictor/base';
import type { JwtKey } from '@lictor/pki/internal';
import { type KeySource, readKeys } from './read-keys.ts';

export interface KeyCacheDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Aborts the downloads in progress. */
  readonly signal: AbortSignal;
}

const DEFAULT_LIFETIME_MS = 300_000;
/** The shortest time between two reads of the keys, so that callers with bad tokens cannot make the proxy flood the keys' source. */
const MIN_INTERVAL_MS = 5000;
const MAX_RETRIES = 5;
const DEFAULT_BACKOFF_MS = 1000;
const MAX_BACKOFF_MS = 10_000;

/** Caches the keys of one JWT provider. While their source fails, the last known keys stay in use. */
export class KeyCache {
  readonly #source: KeySource;
  readonly #deps: KeyCacheDeps;
  #keys: readonly JwtKey[] | undefined;
  #loading: Promise<void> | undefined;
  #triedMs = Number.NEGATIVE_INFINITY;
  #isFailing = false;

  constructor(source: KeySource, deps: KeyCacheDeps) {
    this.#source = source;
    this.#deps = deps;
    if (source.Remote?.FetchAsynchronously !== false) void this.refresh();
  }

  /** Returns the cached keys, or undefined when they are missing or outdated and the request has to wait for `refresh`. */
  current(): readonly JwtKey[] | undefined {
    if (this.#isFailing) {
      void this.refresh();
      return this.#keys;
    }
    const lifetimeMs = this.#source.Remote?.CacheDuration || DEFAULT_LIFETIME_MS;
    return this.#deps.clock.monotonic() - this.#triedMs < lifetimeMs ? this.#keys : undefined;
  }

  /**
   * Reads the keys again, unless that was tried very recently. Resolves with undefined when no read has ever succeeded, and never rejects.
   */
  async refresh(): Promise<readonly JwtKey[] | undefined> {
    if (this.#deps.clock.monotonic() - this.#triedMs >= MIN_INTERVAL_MS) this.#loading ??= this.#load();
    await this.#loading;
    return this.#keys;
  }

  async #load(): Promise<void> {
    const { clock, logger, signal } = this.#deps;
    try {
      this.#keys = await this.#readWithRetries();
      this.#isFailing = false;
      if (this.#keys.length === 0) logger.warn('the key set of a JWT provider has no key that can verify a token');
    } catch (error) {
      this.#isFailing = true;
      if (!signal.aborted) logger.error('failed to read the keys of a JWT provider', { error: messageOf(error) });
    }
    this.#triedMs = clock.monotonic();
    this.#loading = undefined;
  }

  async #readWithRetries(): Promise<readonly JwtKey[]> {
    const { clock, random, signal } = this.#deps;
    const { NumRetries = 0, RetryPolicyBackOff: backOff } = this.#source.Remote?.RetryPolicy ?? {};
    const firstMs = backOff?.BaseInterval || DEFAULT_BACKOFF_MS;
    const maxMs = Math.min(backOff?.MaxInterval || MAX_BACKOFF_MS, MAX_BACKOFF_MS);
    for (let retries = 0; ; retries++) {
      try {
        return await readKeys(this.#source, clock, signal);
      } catch (error) {
        if (retries >= Math.min(NumRetries, MAX_RETRIES)) throw error;
      }
      await sleep(clock, backoffMs({ firstMs, maxMs, jitter: 1 }, retries + 1, random), signal);
    }
  }
}
