import type { AgentCache, CacheRequest, CacheType, CacheUpdate, WatchOptions } from '@lictor/api';
import { coalesce } from '@lictor/base';
import { entryKey } from './types.ts';

export interface ReadOptions extends Pick<WatchOptions, 'token' | 'datacenter'> {
  /** For a read that does not block: it is repeated at once when one of these values is another object than in the last run. */
  readonly dependsOn?: readonly unknown[];
}

/** Returns the present state of an entry, with neither a value nor an error until the first answer. */
export type WatchedRead = <T extends CacheType>(type: T, request: CacheRequest<T>, options: ReadOptions) => CacheUpdate<T>;

interface WatchedEntry {
  update: CacheUpdate<CacheType>;
  readonly ended: AbortController;
  readonly dependsOn: readonly unknown[];
  /** The last run of `build` that read the entry. */
  lastRun: number;
}

const NO_ANSWER_YET: CacheUpdate<CacheType> = { value: undefined, error: undefined };

/**
 * Keeps something current that is made from several entries of the cache: runs `build` until `signal` aborts, first soon and then after each
 * change of an entry that it read. Entries that the last run did not read are no longer watched, so that what `build` reads may depend on
 * what it has read.
 *
 * Changes that come together lead to one run, and so do all changes during a run. A `build` that ends with a pause therefore limits how often
 * it runs. It must not throw.
 *
 * @returns a function that requests a run for a reason outside of the cache
 */
export function watchReads(
  cache: Pick<AgentCache, 'watch'>,
  signal: AbortSignal,
  build: (read: WatchedRead) => void | Promise<void>,
): () => void {
  const entries = new Map<string, WatchedEntry>();
  let run = 0;
  const read: WatchedRead = <T extends CacheType>(
    type: T,
    request: CacheRequest<T>,
    { dependsOn = [], ...options }: ReadOptions,
  ): CacheUpdate<T> => {
    const key = entryKey(type, request, options);
    const before = entries.get(key);
    const mustRevalidate = before !== undefined && dependsOn.some((value, at) => value !== before.dependsOn[at]);
    let entry = before;
    if (entry === undefined || mustRevalidate) {
      const started: WatchedEntry = { update: before?.update ?? NO_ANSWER_YET, ended: new AbortController(), dependsOn, lastRun: run };
      entries.set(key, (entry = started));
      cache.watch(type, request, { ...options, mustRevalidate, signal: started.ended.signal }, (update) => {
        started.update = update;
        requestRun();
      });
      before?.ended.abort();
    }
    entry.lastRun = run;
    // The key contains the type, so that the entry's updates are of this type.
    return entry.update as CacheUpdate<T>;
  };
  const endUnread = (): void => {
    for (const [key, entry] of entries) {
      if (entry.lastRun === run && !signal.aborted) continue;
      entries.delete(key);
      entry.ended.abort();
    }
  };
  const requestRun = coalesce(async () => {
    if (signal.aborted) return;
    run += 1;
    await build(read);
    endUnread();
  });
  signal.addEventListener('abort', endUnread, { once: true });
  requestRun();
  return requestRun;
}
