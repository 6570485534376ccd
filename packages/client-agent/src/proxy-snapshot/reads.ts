import type { SnapshotOptions } from '@lictor/api/internal';
import type { RuntimeConfig } from '@lictor/config/internal';
import { isAclOutage, isTokenNotFound } from '@lictor/mesh/internal';
import type { ConfigEntry, ErrorCode, LictorError, ProxySnapshot } from '@lictor/protocol/internal';
import type { Reuse, WatchedRead } from '../cache/index.ts';
import type { Omissions } from './omissions.ts';

/** A part of a snapshot. It is pending while the cache lacks an answer that the part is made from. */
export type ReadResult<T> = { readonly state: 'ready'; readonly value: T } | { readonly state: 'pending' };

export const PENDING: ReadResult<never> = { state: 'pending' };

/** The access to the cache and the settings with which one build of a snapshot reads its parts. */
export interface SnapshotReads extends Pick<SnapshotOptions, 'token' | 'mayRepresent' | 'isEnvoy'> {
  readonly read: WatchedRead;
  readonly reuse: Reuse;
  readonly config: RuntimeConfig;
  /** The snapshot that was last sent to the proxy. Absent for the first build. */
  readonly last?: ProxySnapshot | undefined;
  /** Collects what a gateway leaves out. Absent for a sidecar. */
  readonly omissions?: Omissions | undefined;
}

/** The state of a cache entry, or of a value that is derived from entries. It has neither a value nor an error until the servers answer. */
export interface Outcome<T> {
  readonly value: T | undefined;
  readonly error?: LictorError | undefined;
  /** The servers have left out rows that the token may not read. */
  readonly isFiltered?: boolean | undefined;
}

/** Errors that the servers will repeat for the same request, so that waiting brings no value. */
const FINAL_CODES: ReadonlySet<ErrorCode> = new Set<ErrorCode>(['permission-denied', 'not-found', 'invalid-argument']);

/**
 * For an entry that no snapshot can do without. It is pending until the first answer, and while the servers limit the rate.
 * @throws LictorError the entry's error, when the entry has no value for any other reason
 */
export function readyOrThrow<T>({ value, error }: Outcome<T>): ReadResult<T> {
  if (value !== undefined) return ready(value);
  if (error === undefined || error.code === 'rate-limited') return PENDING;
  throw error;
}

/** Like `readyOrThrow`, but ready with `fallback` when the token may not read the entry, or the servers are too old to know its method. */
export function readyOrFallback<T>(outcome: Outcome<T>, fallback: T): ReadResult<T> {
  const code = outcome.error?.code;
  const isUnreadable = code === 'permission-denied' || (code === 'invalid-argument' && outcome.value === undefined);
  return isUnreadable ? ready(fallback) : readyOrThrow(outcome);
}

export function isUnanswered({ value, error }: Outcome<unknown>): boolean {
  return value === undefined && error === undefined;
}

/**
 * Calls `onMissing` for each read whose value is missing and may still come. A read throws when the token is deleted or `acl.down_policy`
 * refuses it: the entries learn of that one by one, and the proxy's last snapshot must not be one that has lost upstreams or intentions.
 */
export function trackMissing(reads: SnapshotReads, onMissing: () => void): SnapshotReads {
  const read: WatchedRead = (type, request, options) => {
    const update = reads.read(type, request, options);
    const isLocal = !options.datacenter || options.datacenter === reads.config.datacenter;
    const localError = isLocal ? update.error : undefined;
    if (localError !== undefined && (isTokenNotFound(localError) || isAclOutage(localError))) throw localError;
    const isFinal = localError !== undefined && FINAL_CODES.has(localError.code);
    if (update.value === undefined && !isFinal) onMissing();
    return update;
  };
  return { ...reads, read };
}

/** The value is null when there is no such config entry, as in the API. */
export function readEntry(kind: string, name: string, { read, token, config }: SnapshotReads): ReadResult<ConfigEntry | null> {
  return readyOrThrow(read('ConfigEntry.Get', { kind, name }, { token, datacenter: config.datacenter }));
}

/** Whether a setting of a proxy's `config` is on. HCL and annotations may have written it as text. */
export function isSet(config: Readonly<Record<string, unknown>> | null | undefined, key: string): boolean {
  return config?.[key] === true || config?.[key] === 'true';
}

export function ready<T>(value: T): ReadResult<T> {
  return { state: 'ready', value };
}

export function mapReady<T, U>(result: ReadResult<T>, transform: (value: T) => U): ReadResult<U> {
  return result.state === 'ready' ? ready(transform(result.value)) : result;
}

/** Combines named results into one, which is pending while any of them is. All their reads have begun by then, so the calls run in parallel. */
export function allReady<T extends object>(results: { readonly [Name in keyof T]: ReadResult<T[Name]> }): ReadResult<T> {
  const values: Partial<T> = {};
  for (const name in results) {
    const result: ReadResult<T[typeof name]> = results[name];
    if (result.state === 'pending') return PENDING;
    values[name] = result.value;
  }
  return ready(values as T);
}

/** The value of a result, or `fallback` while it is pending. */
export function valueOr<T, Fallback>(result: ReadResult<T>, fallback: Fallback): T | Fallback {
  return result.state === 'ready' ? result.value : fallback;
}
