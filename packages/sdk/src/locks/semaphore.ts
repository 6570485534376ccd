import { Buffer } from 'node:buffer';
import { posix } from 'node:path';
import { messageOf } from '@lictor/base';
import type { KvEntry } from '@lictor/protocol/internal';
import type { LictorClient } from '../client.ts';
import { MONITOR_RETRY_MS, SEMAPHORE_FLAG, SEMAPHORE_KEY, SESSION_TTL_MS } from './constants.ts';
import { acquireWithSession, contend } from './contend.ts';
import type { HeldSession } from './held-session.ts';
import { LockError, withErrorPrefix } from './lock-error.ts';
import { monitor } from './monitor.ts';
import type { LockingOptions, LostSignal } from './options.ts';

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

interface Holding {
  readonly session: HeldSession;
  readonly released: AbortController;
}

/** A semaphore with at most `limit` holders. It works together with the semaphores of Consul's Go client. */
export class Semaphore {
  readonly #client: LictorClient;
  readonly #options: SemaphoreOptions;
  readonly #key: string;
  #holding: Holding | undefined;

  constructor(client: LictorClient, options: SemaphoreOptions) {
    if (options.prefix === '') throw new LockError('failed', 'missing prefix');
    if (!(options.limit > 0)) throw new LockError('failed', 'semaphore limit must be positive');
    this.#client = client;
    this.#options = options;
    this.#key = posix.join(options.prefix, SEMAPHORE_KEY);
  }

  /** Waits for a slot. Returns undefined when `signal` is aborted or, with `tryOnce`, the time has passed. @throws LockError */
  async acquire(signal?: AbortSignal): Promise<LostSignal | undefined> {
    if (this.#holding !== undefined) throw new LockError('held', 'Semaphore already held');
    const { sessionName = 'Consul API Semaphore', sessionTtlMs = SESSION_TTL_MS } = this.#options;
    const definition = { Name: sessionName, Behavior: 'delete' } as const;
    const session = await acquireWithSession(this.#client, definition, sessionTtlMs, (id) => this.#contend(id, signal));
    return session === undefined ? undefined : this.#hold(session);
  }

  /** Releases the slot. @throws LockError */
  async release(): Promise<void> {
    const holding = this.#holding;
    if (holding === undefined) throw new LockError('not-held', 'Semaphore not held');
    this.#holding = undefined;
    holding.released.abort();
    const { kv } = this.#client;
    try {
      for (;;) {
        const { value: entry } = await kv.get(this.#key);
        const slots = decodeSlots(entry, this.#options.limit);
        if (!slots.holders.has(holding.session.id)) break;
        slots.holders.delete(holding.session.id);
        if (await withErrorPrefix('failed to update lock', () => this.#swap(slots, entry))) break;
      }
      await kv.delete(posix.join(this.#options.prefix, holding.session.id));
    } finally {
      await holding.session.end();
    }
  }

  /** Deletes the coordinating entry. @throws LockError with code `in-use` while a slot is held */
  async destroy(): Promise<void> {
    if (this.#holding !== undefined) throw new LockError('held', 'Semaphore already held');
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

  async #contend(sessionId: string, signal: AbortSignal | undefined): Promise<boolean> {
    const { prefix, limit, value = '' } = this.#options;
    const { clock, kv } = this.#client;
    const contender = posix.join(prefix, sessionId);
    const made = await withErrorPrefix('failed to make contender entry', () =>
      kv.put(contender, value, { flags: SEMAPHORE_FLAG, acquire: sessionId }),
    );
    if (!made) throw new LockError('failed', 'failed to make contender entry: the session does not hold it');
    return contend(clock, this.#options, signal, async (query) => {
      const { value: entries, meta } = await withErrorPrefix('failed to read prefix', () => kv.list(prefix, query));
      const entry = this.#find(entries);
      const slots = withoutDeadHolders(decodeSlots(entry, limit), entries);
      if (slots.limit !== limit) {
        throw new LockError('limit-conflict', `semaphore limit conflict (lock: ${slots.limit}, local: ${limit})`);
      }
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

  #hold(session: HeldSession): LostSignal {
    const { prefix, limit, monitorRetries = 0, monitorRetryMs = MONITOR_RETRY_MS } = this.#options;
    const released = new AbortController();
    const lost = new AbortController();
    this.#holding = { session, released };
    const isHeld = (entries: readonly KvEntry[]): boolean =>
      withoutDeadHolders(decodeSlots(this.#find(entries), limit), entries).holders.has(session.id);
    void monitor(this.#client, (query) => this.#client.kv.list(prefix, query), isHeld, {
      retries: monitorRetries,
      retryMs: monitorRetryMs,
      signal: released.signal,
    }).then(() => lost.abort(new LockError('not-held', 'Semaphore slot lost')));
    return lost.signal;
  }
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
