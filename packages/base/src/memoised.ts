/** A map whose entries last only as long as something else holds their values. It shares equal things without a limit or a timer. */
export class WeakValueMap<Key, Value extends object> {
  readonly #references = new Map<Key, WeakRef<Value>>();
  readonly #collected = new FinalizationRegistry<Key>((key) => {
    if (this.get(key) === undefined) this.#references.delete(key);
  });

  get(key: Key): Value | undefined {
    return this.#references.get(key)?.deref();
  }

  set(key: Key, value: Value): void {
    this.#references.set(key, new WeakRef(value));
    this.#collected.register(value, key);
  }
}

/** Caches a function's results by the identity of its argument, which must not change. */
export function memoised<Key extends object, Value extends object | string>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    let value = known.get(key);
    if (value === undefined) known.set(key, (value = compute(key)));
    return value;
  };
}

let objectCount = 0;
const identityOf = memoised((_object: object) => `#${++objectCount}`);

/** Caches results by several inputs, objects by their identity. A result is forgotten when nothing else holds it. */
export class SharedResults<Value extends object> {
  readonly #known = new WeakValueMap<string, Value>();

  get(inputs: readonly (object | string | number | boolean | undefined)[], compute: () => Value): Value {
    const key = inputs.map((input) => (typeof input === 'object' ? identityOf(input) : JSON.stringify(input))).join();
    let value = this.#known.get(key);
    if (value === undefined) this.#known.set(key, (value = compute()));
    return value;
  }
}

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
