import type { CacheRequest, CacheType, CacheUpdate, WatchOptions } from '@lictor/api/internal';
import { coalesce } from '@lictor/base';
import type { Cache } from './cache.ts';
import { entryKey } from './types.ts';

export interface ReadOptions extends Pick<WatchOptions, 'token' | 'datacenter'> {
  /** For a read that does not block: it is repeated at once when one of these values is another object than in the last run. */
  readonly dependsOn?: readonly unknown[];
}

/** Returns the present state of an entry, with neither a value nor an error until the first answer. */
export type WatchedRead = <T extends CacheType>(type: T, request: CacheRequest<T>, options: ReadOptions) => CacheUpdate<T>;

/**
 * Returns the result that `compute` had under this name in the last run, while `inputs` are the same objects and no entry that it read has
 * changed. Otherwise it runs `compute`, which must not reuse anything itself.
 */
export type Reuse = <T>(name: string, inputs: readonly unknown[], compute: () => T) => T;

interface Part {
  readonly value: unknown;
  readonly inputs: readonly unknown[];
  readonly entries: readonly WatchedEntry[];
  /** The number of updates that had arrived when the value was computed. */
  readonly version: number;
  lastRun: number;
}

interface WatchedEntry {
  update: CacheUpdate<CacheType>;
  /** The number of updates that had arrived with this one. */
  version: number;
  /** Ends the watch. It is undefined while the watch begins. */
  end: (() => void) | undefined;
  readonly dependsOn: readonly unknown[];
  /** The last run of `build` that read the entry. */
  lastRun: number;
}

const NOTHING: readonly unknown[] = [];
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
  cache: Pick<Cache, 'listen'>,
  signal: AbortSignal,
  build: (read: WatchedRead, reuse: Reuse) => void | Promise<void>,
): () => void {
  const entries = new Map<string, WatchedEntry>();
  const parts = new Map<string, Part>();
  let run = 0;
  let version = 0;
  /** The entries that the running `compute` has read. */
  let recorded: WatchedEntry[] | undefined;
  const read: WatchedRead = <T extends CacheType>(
    type: T,
    request: CacheRequest<T>,
    { dependsOn = NOTHING, ...options }: ReadOptions,
  ): CacheUpdate<T> => {
    // Sorting the keys would cost more than the read. Two orders of one request are two watches of the same entry.
    const key = entryKey(type, JSON.stringify(request), options);
    const before = entries.get(key);
    const mustRevalidate = before !== undefined && dependsOn.some((value, at) => value !== before.dependsOn[at]);
    let entry = before;
    if (entry === undefined || mustRevalidate) {
      const started: WatchedEntry = {
        update: before?.update ?? NO_ANSWER_YET,
        version,
        end: undefined,
        dependsOn,
        lastRun: run,
      };
      entries.set(key, (entry = started));
      started.end = cache.listen(type, request, { ...options, mustRevalidate }, (update) => {
        started.update = update;
        started.version = ++version;
        // A run that has not read the entry yet will see this update, or will end the watch.
        if (started.end !== undefined && started.lastRun === run) requestRun();
      });
      if (before !== undefined) before.version = Infinity;
      before?.end?.();
    }
    entry.lastRun = run;
    recorded?.push(entry);
    // The key contains the type, so that the entry's updates are of this type.
    return entry.update as CacheUpdate<T>;
  };
  const reuse: Reuse = <T>(name: string, inputs: readonly unknown[], compute: () => T): T => {
    let part = parts.get(name);
    if (part === undefined || !isCurrent(part, inputs)) {
      recorded = [];
      parts.set(name, (part = { value: compute(), inputs, entries: recorded.slice(), version, lastRun: run }));
      recorded = undefined;
    }
    part.lastRun = run;
    for (const entry of part.entries) entry.lastRun = run;
    return part.value as T;
  };
  const endUnread = (): void => {
    for (const [name, part] of parts) if (part.lastRun !== run) parts.delete(name);
    for (const [key, entry] of entries) {
      if (entry.lastRun === run && !signal.aborted) continue;
      entries.delete(key);
      entry.end?.();
    }
  };
  const requestRun = coalesce(async () => {
    if (signal.aborted) return;
    run += 1;
    await build(read, reuse);
    endUnread();
  });
  signal.addEventListener('abort', endUnread, { once: true });
  requestRun();
  return requestRun;
}

/** A part that lacks a value is computed in each run, so that `build` sees what is missing. */
function isCurrent(part: Part, inputs: readonly unknown[]): boolean {
  const isUnchanged = ({ version, update }: WatchedEntry): boolean => version <= part.version && update.value !== undefined;
  return part.entries.every(isUnchanged) && inputs.every((input, at) => input === part.inputs[at]);
}
