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
