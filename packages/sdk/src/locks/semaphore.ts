import { Buffer } from 'node:buffer';
import { posix } from 'node:path';
import { messageOf } from '@lictor/base';
import type { KvEntry } from '@lictor/protocol/internal';
import type { LictorClient } from '../client.ts';
import { SEMAPHORE_FLAG, SEMAPHORE_KEY } from './constants.ts';
import { Contender, type HoldCheck, type LockingOptions, type LostSignal } from './contender.ts';
import { LockError, sessionEnded, withErrorPrefix } from './lock-error.ts';

export interface SemaphoreOptions extends LockingOptions {
  /** The KV prefix under which the coordinating entry and one entry for each contender are stored. */
  readonly prefix: string;
  /** The number of slots, which must be the same for every contender. */
  readonly limit: number;
  /** The value of this contender's own entry. Default: empty. */
  readonly value?: string | Uint8Array;
}

/** The content of a semaphore's coordinating entry. */
interface Slots {
  readonly limit: number;
  /** The IDs of the sessions that hold a slot. */
  readonly holders: Set<string>;
}

/** A semaphore with at most `limit` holders. It works together with the semaphores of Consul's Go client. */
export class Semaphore {
  readonly #client: LictorClient;
  readonly #options: SemaphoreOptions;
  readonly #key: string;
  readonly #contender: Contender;

  constructor(client: LictorClient, options: SemaphoreOptions) {
    if (options.prefix === '') throw new LockError('failed', 'missing prefix');
    if (!(options.limit > 0)) throw new LockError('failed', 'semaphore limit must be positive');
    this.#client = client;
    // The keys are joined as paths, so a read finds them only under the prefix in the same form.
    this.#options = { ...options, prefix: posix.normalize(options.prefix) };
    this.#contender = new Contender('Semaphore', client, options);
    this.#key = posix.join(options.prefix, SEMAPHORE_KEY);
  }

  /** Waits for a slot. Returns undefined when `signal` is aborted or, with `tryOnce`, the time has passed. @throws LockError */
  acquire(signal?: AbortSignal): Promise<LostSignal | undefined> {
    return this.#contender.acquire((id, stop) => this.#contend(id, stop), this.#check, signal);
  }

  /** Releases the slot. @throws LockError */
  release(): Promise<void> {
    const { kv } = this.#client;
    return this.#contender.release(async (sessionId) => {
      for (;;) {
        const { value: entry } = await kv.get(this.#key);
        const slots = decodeSlots(entry, this.#options.limit);
        if (!slots.holders.delete(sessionId)) break;
        if (await withErrorPrefix('failed to update lock', () => this.#swap(slots, entry))) break;
      }
      await kv.delete(posix.join(this.#options.prefix, sessionId));
    });
  }

  /** Deletes the coordinating entry. @throws LockError with code `in-use` while a slot is held */
  async destroy(): Promise<void> {
    this.#contender.assertNotHeld();
    const { value: entries } = await withErrorPrefix('failed to read prefix', () => this.#client.kv.list(this.#options.prefix));
    const entry = this.#find(entries);
    if (entry === undefined) return;
    const slots = withoutDeadHolders(decodeSlots(entry, this.#options.limit), entries);
    if (slots.holders.size > 0) throw new LockError('in-use', 'Semaphore in use');
    const removed = await withErrorPrefix('failed to remove semaphore', () =>
      this.#client.kv.delete(entry.Key, { cas: entry.ModifyIndex }),
    );
    if (!removed) throw new LockError('in-use', 'Semaphore in use');
  }

  async #contend(sessionId: string, signal: AbortSignal): Promise<boolean> {
    const { prefix, limit, value = '' } = this.#options;
    const { kv } = this.#client;
    const contender = posix.join(prefix, sessionId);
    const made = await withErrorPrefix('failed to make contender entry', () =>
      kv.put(contender, value, { flags: SEMAPHORE_FLAG, acquire: sessionId }),
    );
    if (!made) throw new LockError('failed', 'failed to make contender entry: the session does not hold it');
    return this.#contender.repeat(signal, async (query) => {
      const { value: entries, meta } = await withErrorPrefix('failed to read prefix', () => kv.list(prefix, query));
      const entry = this.#find(entries);
      const slots = withoutDeadHolders(decodeSlots(entry, limit), entries);
      if (slots.limit !== limit) {
        throw new LockError('limit-conflict', `semaphore limit conflict (lock: ${slots.limit}, local: ${limit})`);
      }
      // The others do not count a holder without a session, so its slot would exceed the limit.
      if (!entries.some(({ Session }) => Session === sessionId)) throw sessionEnded();
      if (slots.holders.size >= limit) return meta.index;
      slots.holders.add(sessionId);
      return (await withErrorPrefix('failed to update lock', () => this.#swap(slots, entry))) || 0;
    });
  }

  #find(entries: readonly KvEntry[]): KvEntry | undefined {
    const entry = entries.find(({ Key }) => Key === this.#key);
    if (entry !== undefined && BigInt(entry.Flags) !== SEMAPHORE_FLAG) {
      throw new LockError('conflict', 'Existing key does not match semaphore use');
    }
    return entry;
  }

  #swap(slots: Slots, previous: KvEntry | undefined): Promise<boolean> {
    return this.#client.kv.put(this.#key, encodeSlots(slots), { flags: SEMAPHORE_FLAG, cas: previous?.ModifyIndex ?? 0 });
  }

  readonly #check: HoldCheck = async (sessionId, query) => {
    const { value: entries, meta } = await this.#client.kv.list(this.#options.prefix, query);
    return withoutDeadHolders(decodeSlots(this.#find(entries), this.#options.limit), entries).holders.has(sessionId) && meta.index;
  };
}

/** Decodes an entry; one that does not exist has only free slots. @throws LockError */
function decodeSlots(entry: KvEntry | undefined, limit: number): Slots {
  if (entry === undefined || entry.Value.length === 0) return { limit, holders: new Set() };
  try {
    const { Limit, Holders } = JSON.parse(Buffer.from(entry.Value).toString('utf8')) as {
      readonly Limit?: number;
      readonly Holders?: Readonly<Record<string, boolean>> | null;
    };
    return { limit: Number(Limit ?? 0), holders: new Set(Object.keys(Holders ?? {})) };
  } catch (error) {
    throw new LockError('failed', `lock decoding failed: ${messageOf(error)}`, error);
  }
}

function encodeSlots({ limit, holders }: Slots): string {
  return JSON.stringify({ Limit: limit, Holders: Object.fromEntries([...holders].map((id) => [id, true])) });
}

/** Removes the holders whose session does not hold their contender entry any more. */
function withoutDeadHolders(slots: Slots, entries: readonly KvEntry[]): Slots {
  const alive = new Set(entries.map(({ Session }) => Session).filter((session) => session !== ''));
  return { limit: slots.limit, holders: new Set([...slots.holders].filter((id) => alive.has(id))) };
}
