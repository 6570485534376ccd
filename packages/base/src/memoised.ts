import { WeakValueMap } from './weak-value-map.ts';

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
