/** A part of a snapshot. It is pending while the cache lacks an answer that the part is made from. */
export type ReadResult<T> = { readonly state: 'ready'; readonly value: T } | { readonly state: 'pending' };

export const PENDING: ReadResult<never> = { state: 'pending' };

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
