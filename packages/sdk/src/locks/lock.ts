import { sleep } from '@lictor/base';
import type { KvEntry } from '@lictor/protocol/internal';
import type { LictorClient } from '../client.ts';
import { LOCK_FLAG, RETRY_MS } from './constants.ts';
import { Contender, type HoldCheck, type LockingOptions, type LostSignal } from './contender.ts';
import { LockError, withErrorPrefix } from './lock-error.ts';

export interface LockOptions extends LockingOptions {
  /** The KV key of the lock, which must be the same for every contender. */
  readonly key: string;
  /** The value that the holder stores under the key. Default: empty. */
  readonly value?: string | Uint8Array;
}

/** A mutual-exclusion lock: a KV entry that is held by a session. It works together with the locks of Consul's Go client. */
export class Lock {
  readonly #client: LictorClient;
  readonly #options: LockOptions;
  readonly #contender: Contender;

  constructor(client: LictorClient, options: LockOptions) {
    if (options.key === '') throw new LockError('failed', 'missing key');
    this.#client = client;
    this.#options = options;
    this.#contender = new Contender('Lock', client, options);
  }

  /** Waits for the lock. Returns undefined when `signal` is aborted or, with `tryOnce`, the time has passed. @throws LockError */
  acquire(signal?: AbortSignal): Promise<LostSignal | undefined> {
    return this.#contender.acquire((id, stop) => this.#contend(id, stop), this.#check, signal);
  }

  /** Releases the lock. @throws LockError */
  release(): Promise<void> {
    const { key, value = '' } = this.#options;
    return this.#contender.release((id) =>
      withErrorPrefix('failed to release lock', () => this.#client.kv.put(key, value, { flags: LOCK_FLAG, release: id })),
    );
  }

  /** Deletes the entry. @throws LockError with code `in-use` when the lock is held */
  async destroy(): Promise<void> {
    this.#contender.assertNotHeld();
    const { value: entry } = await withErrorPrefix('failed to read lock', () => this.#client.kv.get(this.#options.key));
    if (entry === undefined) return;
    checkFlag(entry);
    if (entry.Session !== '') throw new LockError('in-use', 'Lock in use');
    const removed = await withErrorPrefix('failed to remove lock', () => this.#client.kv.delete(entry.Key, { cas: entry.ModifyIndex }));
    if (!removed) throw new LockError('in-use', 'Lock in use');
  }

  #contend(sessionId: string, signal: AbortSignal): Promise<boolean> {
    const { key, value = '' } = this.#options;
    const { kv } = this.#client;
    return this.#contender.repeat(signal, async (query) => {
      const read = await withErrorPrefix('failed to read lock', () => kv.get(key, query));
      if (read.value !== undefined) checkFlag(read.value);
      if (read.value?.Session === sessionId) return true;
      if (read.value !== undefined && read.value.Session !== '') return read.meta.index;
      const acquired = await withErrorPrefix('failed to acquire lock', () => kv.put(key, value, { flags: LOCK_FLAG, acquire: sessionId }));
      return acquired || this.#afterRefusal(signal);
    });
  }

  /**
   * Returns the index to block on when another client holds the lock. A refusal without a holder means that a lock-delay is in force, whose
   * end changes no index, so this method then sleeps and returns 0.
   */
  async #afterRefusal(signal: AbortSignal): Promise<number> {
    const { value, meta } = await this.#client.kv.get(this.#options.key, { signal });
    if (value !== undefined && value.Session !== '') return meta.index;
    await sleep(this.#client.clock, RETRY_MS, signal);
    return 0;
  }

  readonly #check: HoldCheck = async (sessionId, query) => {
    const { value: entry, meta } = await this.#client.kv.get(this.#options.key, query);
    return entry?.Session === sessionId && meta.index;
  };
}

function checkFlag(entry: KvEntry): void {
  if (BigInt(entry.Flags) !== LOCK_FLAG) throw new LockError('conflict', 'Existing key does not match lock use');
}
