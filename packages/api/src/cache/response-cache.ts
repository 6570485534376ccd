import { hashText } from '@lictor/base';
import type { Validity } from '@lictor/protocol/internal';
import { LRUCache } from 'lru-cache';

/** The limits of one cache (docs/reference/http.md). Sizes are estimates of the memory that entries hold. */
const MAX_BYTES = 16 * 1024 * 1024;
const MAX_ENTRY_BYTES = 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 1024;
const MAX_KEY_LENGTH = 2048;
/** About this many different requests are remembered in order to recognise the next one of their kind. */
const RECENT_REQUESTS = 1 << 13;
/** A full cache takes one in this many repeated requests. Replacing an answer costs more than one use of it saves. */
const ADMITTED_WHEN_FULL = 16;

/**
 * An answer that is sent counts as a query. One that the main thread revalidates for the requests of a worker thread
 * is counted when the worker has sent it.
 */
export type CacheUse = 'send' | { readonly workerRequests: number };

export interface CachedResponse {
  readonly validity: Validity;
}

/** Holds a limited amount of answers, and drops the least recently used ones. */
export class ResponseLru<Answer extends object> {
  readonly #answers = new LRUCache<string, Answer>({ maxSize: MAX_BYTES, maxEntrySize: MAX_ENTRY_BYTES });

  get isFull(): boolean {
    return this.#answers.calculatedSize > MAX_BYTES - MAX_ENTRY_BYTES;
  }

  get(key: string): Answer | undefined {
    return this.#answers.get(key);
  }

  set(key: string, answer: Answer, sizeBytes: number): void {
    this.#answers.set(key, answer, { size: ENTRY_OVERHEAD_BYTES + key.length + sizeBytes });
  }

  /** Drops the answer of a key. With `answer`, it does so only when that has not been replaced. */
  delete(key: string, answer?: Answer): void {
    if (answer === undefined || this.#answers.peek(key) === answer) this.#answers.delete(key);
  }

  clear(): void {
    this.#answers.clear();
  }
}

/**
 * Caches encoded answers for as long as their validity holds. A key has to contain the caller's token, unless the cache is cleared when that
 * changes.
 */
export class ResponseCache<Answer extends CachedResponse> {
  readonly #answers = new ResponseLru<Answer>();
  readonly #recentHashes = new Uint32Array(RECENT_REQUESTS);
  #repeatsWhileFull = 0;

  /**
   * Returns the answer that may be sent now, and drops one that is outdated.
   * @param fits tells whether the answer suits the request in ways that the key does not cover
   */
  use(key: string, purpose: CacheUse, fits?: (answer: Answer) => boolean): Answer | undefined {
    const answer = this.#answers.get(key);
    if (answer === undefined || fits?.(answer) === false) return undefined;
    if (purpose === 'send' ? answer.validity.holds() : answer.validity.holds(false, purpose.workerRequests)) return answer;
    if (answer.validity.needsConfirmation !== true) this.#answers.delete(key);
    return undefined;
  }

  /** Like `use`, for an answer that a quorum or the leader has to confirm first. Returns undefined at once when there is none. */
  useConfirmed(key: string, fits: (answer: Answer) => boolean): Promise<Answer | undefined> | undefined {
    const answer = this.#answers.get(key);
    if (answer?.validity.needsConfirmation !== true || !fits(answer)) return undefined;
    return answer.validity.confirm?.().then((holds) => {
      if (holds) return answer;
      this.#answers.delete(key, answer);
      return undefined;
    });
  }

  /**
   * Notes a request without a cached answer, and tells whether its answer should be cached. Only a request that has come before is admitted,
   * so that a scan of many keys neither pays for the cache nor empties it.
   */
  admits(key: string): boolean {
    if (key.length > MAX_KEY_LENGTH) return false;
    const hash = hashText(key);
    const slot = hash % RECENT_REQUESTS;
    if (this.#recentHashes[slot] !== hash) {
      this.#recentHashes[slot] = hash;
      return false;
    }
    return !this.#answers.isFull || ++this.#repeatsWhileFull % ADMITTED_WHEN_FULL === 0;
  }

  store(key: string, answer: Answer, sizeBytes: number): void {
    this.#answers.set(key, answer, sizeBytes);
  }

  clear(): void {
    this.#answers.clear();
  }
}
