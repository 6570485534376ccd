/**
 * Returns a function that creates a value at its first call and keeps it, so that a start pays only for the values that it uses. A pattern
 * with a Unicode class such as `\p{L}` takes half a millisecond to create.
 */
export function lazyValue<T extends object>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

/** Like `lazyValue`, but a failure is not kept: code that cannot be loaded at the limit of open files can be loaded later. */
export function lazyPromise<T>(load: () => Promise<T>): () => Promise<T> {
  let loading: Promise<T> | undefined;
  return () =>
    (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      throw error;
    }));
}
