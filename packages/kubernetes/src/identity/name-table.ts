import { foldName } from '@lictor/protocol/internal';
import { SetIndex } from '../common/set-index.ts';
import type { Settings } from '../common/settings.ts';

const SEPARATOR = '--';

/** A name as Kubernetes has it: that of a Service, a Gateway or a workload, in its namespace. */
export interface LocalName {
  readonly namespace: string;
  readonly name: string;
}

/**
 * Translates the names of Kubernetes to those of the mesh, which has no namespaces. Only `sameName: suffix` needs a table for that:
 *
 * 1. The first namespace that uses a name has it unchanged. Every other has `NAME--NAMESPACE`.
 * 2. A namespace keeps what it was given, also when the plain name becomes free.
 * 3. A name with the separator always ends in its own namespace, so that none can take the name of another.
 */
export class NameTable {
  readonly #mode: Settings['connectInject']['sameName'];
  /** The namespace of each folded name of the mesh. */
  readonly #holders = new Map<string, string>();
  readonly #namespacesByName = new SetIndex<string>();
  readonly #listeners: ((changed: LocalName, meshName: string) => void)[] = [];

  constructor({ connectInject }: Settings) {
    this.#mode = connectInject.sameName;
  }

  /** Whether resources and upstreams name the services of their own namespace. In the other modes they have the names of the mesh. */
  get isNamespaced(): boolean {
    return this.#mode === 'suffix';
  }

  get holders(): ReadonlyMap<string, string> {
    return this.#holders;
  }

  /** Returns the name in the mesh that a namespace has for one of its own, or would get now. */
  meshNameOf(namespace: string, name: string): string {
    if (!this.isNamespaced) return this.#mode === 'prefix' ? `${namespace}-${name}` : name;
    const holder = this.#holders.get(foldName(name));
    if (holder === namespace || name.endsWith(suffixOf(namespace))) return name;
    const isFree = holder === undefined && !name.includes(SEPARATOR) && !this.namespacesOf(name).has(namespace);
    return isFree ? name : name + suffixOf(namespace);
  }

  /** Like `meshNameOf`, but undefined while the namespace has no such service. */
  heldNameOf(namespace: string, name: string): string | undefined {
    return this.namespacesOf(name).has(namespace) ? this.meshNameOf(namespace, name) : undefined;
  }

  /** Returns the namespaces that have a service of this name. */
  namespacesOf(name: string): ReadonlySet<string> {
    return this.#namespacesByName.get(foldName(name));
  }

  /** Gives a name of the mesh to a namespace, unless one has it. */
  hold(namespace: string, meshName: string): void {
    if (!this.isNamespaced || this.#holders.has(foldName(meshName))) return;
    this.#holders.set(foldName(meshName), namespace);
    this.#index(namespace, foldName(meshName), 'add');
  }

  release(meshName: string): void {
    const namespace = this.#holders.get(meshName);
    this.#holders.delete(meshName);
    if (namespace !== undefined) this.#index(namespace, meshName, 'delete');
  }

  /** Calls `listener` when a namespace has gained or lost a name. Both names are folded. */
  onChange(listener: (changed: LocalName, meshName: string) => void): void {
    this.#listeners.push(listener);
  }

  #index(namespace: string, meshName: string, change: 'add' | 'delete'): void {
    const name = localNameOf(namespace, meshName);
    this.#namespacesByName[change](name, namespace);
    for (const listener of this.#listeners) listener({ namespace, name }, meshName);
  }
}

/** A namespace may contain the separator but no underscore, so the last separator of a name is always the one before the namespace. */
export function suffixOf(namespace: string): string {
  return SEPARATOR + namespace.replaceAll(SEPARATOR, '__');
}

/** Returns the name that a service of the mesh has in its own namespace. */
export function localNameOf(namespace: string, meshName: string): string {
  const suffix = suffixOf(namespace);
  return meshName.endsWith(suffix) ? meshName.slice(0, -suffix.length) : meshName;
}
