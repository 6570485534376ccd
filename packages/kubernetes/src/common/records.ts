import { Buffer } from 'node:buffer';
import { KUBERNETES_RECORDS } from '@lictor/mesh/internal';
import type { ControllerContext } from './context.ts';

/** Texts by name that must outlast the controller. They are in the servers' KV store, in a folder of this cluster. */
export class Records {
  readonly #prefix: string;
  readonly #context: ControllerContext;
  #texts = new Map<string, string>();
  /** The names that were written since the last `refresh` began. Its answer may be older than they are. */
  readonly #written = new Set<string>();

  constructor(folder: string, clusterId: string, context: ControllerContext) {
    this.#prefix = recordPrefixOf(folder, clusterId);
    this.#context = context;
  }

  names(): Iterable<string> {
    return this.#texts.keys();
  }

  /** Returns the empty text for a name without a record. */
  get(name: string): string {
    return this.#texts.get(name) ?? '';
  }

  /** Writes the text unless the servers have it already. The empty text deletes the record. */
  async set(name: string, text: string): Promise<void> {
    if (text === this.get(name)) return;
    const { servers, signal } = this.#context;
    await (text === '' ? servers.kv.delete(this.#prefix + name, { signal }) : servers.kv.put(this.#prefix + name, text, { signal }));
    this.#written.add(name);
    if (text === '') this.#texts.delete(name);
    else this.#texts.set(name, text);
  }

  async refresh(): Promise<void> {
    const { servers, signal } = this.#context;
    this.#written.clear();
    const { value } = await servers.kv.list(this.#prefix, { signal });
    const listed = textsOf(value, this.#prefix);
    const newer = [...this.#texts].filter(([name]) => this.#written.has(name));
    this.#texts = new Map([...listed.filter(([name]) => !this.#written.has(name)), ...newer]);
  }
}

export function recordPrefixOf(folder: string, clusterId: string): string {
  return `${KUBERNETES_RECORDS}${clusterId}/${folder}/`;
}

/** Returns the names and texts of the records among the keys below `prefix`. */
export function textsOf(
  pairs: readonly { readonly Key: string; readonly Value: Uint8Array }[],
  prefix: string,
): (readonly [string, string])[] {
  return pairs.map(({ Key, Value }) => [Key.slice(prefix.length), Buffer.from(Value).toString()]);
}
