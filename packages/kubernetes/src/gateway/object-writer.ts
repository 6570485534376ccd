import { isDeepStrictEqual } from 'node:util';
import type { Steps } from '@lictor/base';
import type { KubeDeps } from '../api/informer.ts';
import { isConflict, isNotFound, KubeError } from '../api/kube-api.ts';
import { keyOf, type ObjectName } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ServedKinds } from './served-kinds.ts';
import type { Write } from './translate.ts';

/** Makes the writes of the latest plan. One that fails is repeated, and delays no other. */
export class ObjectWriter {
  readonly #kinds: ServedKinds;
  readonly #deps: KubeDeps;
  readonly #onRefusal: () => void;
  readonly #queue: WorkQueue;
  #wanted: ReadonlyMap<string, Write> = new Map();
  /** The last write of each object that has succeeded, with the versions before and after it. */
  readonly #done = new Map<string, { readonly write: Write; readonly versions: readonly (string | undefined)[] }>();
  readonly #refusals = new Map<string, string>();

  /** `onRefusal` is called when the result of `refusalOf` changes. */
  constructor(kinds: ServedKinds, deps: KubeDeps, onRefusal: () => void) {
    this.#kinds = kinds;
    this.#deps = deps;
    this.#onRefusal = onRefusal;
    this.#queue = new WorkQueue((key) => this.#attempt(key), deps);
  }

  *want(writes: readonly Write[]): Steps {
    this.#wanted = new Map(writes.map((write) => [writeKeyOf(write.kind, write.object.metadata), write]));
    for (const known of [this.#done, this.#refusals]) for (const key of known.keys()) if (!this.#wanted.has(key)) known.delete(key);
    for (const [key, write] of this.#wanted) {
      if (!this.#isDone(key, write)) this.#queue.add(key);
      yield;
    }
  }

  refusalOf(kind: string, name: ObjectName): string | undefined {
    return this.#refusals.get(writeKeyOf(kind, name));
  }

  /** An object that is wanted is in every plan. It is written again when the desired state or the stored object has changed. */
  #isDone(key: string, write: Write): boolean {
    const done = this.#done.get(key);
    return done !== undefined && done.versions.includes(this.#versionOf(write)) && isDeepStrictEqual(done.write, write);
  }

  #versionOf({ kind, object }: Write): string | undefined {
    return this.#kinds.objects[kind].get(object.metadata)?.metadata.resourceVersion;
  }

  async #attempt(key: string): Promise<void> {
    const write = this.#wanted.get(key);
    if (write === undefined || this.#isDone(key, write)) return;
    const before = this.#versionOf(write);
    try {
      const after = await this.#send(write);
      // An object that was absent before can be absent again, and must then be written again.
      this.#done.set(key, { write, versions: [before, after].filter((version) => version !== undefined) });
      if (this.#refusals.delete(key)) this.#onRefusal();
    } catch (error) {
      if (error instanceof KubeError && error.statusCode < 500 && !isConflict(error) && this.#refusals.get(key) !== error.message) {
        this.#refusals.set(key, error.message);
        this.#onRefusal();
      }
      if (!(write.action === 'status' && isNotFound(error))) throw error;
    }
  }

  /** Returns the new version of the object. */
  async #send(write: Write): Promise<string | undefined> {
    const { kube } = this.#deps;
    const type = this.#kinds.typeOf(write.kind);
    const { metadata } = write.object;
    if (type === undefined) return undefined;
    if (write.action === 'delete') return kube.delete(type, metadata, metadata.resourceVersion).then(() => undefined);
    const stored = await (write.action === 'status'
      ? kube.patch(type, metadata, { metadata: { resourceVersion: metadata.resourceVersion }, status: write.status }, 'status')
      : kube[write.action](type, write.object));
    return stored.metadata.resourceVersion;
  }
}

function writeKeyOf(kind: string, name: ObjectName): string {
  return `${kind} ${keyOf(name)}`;
}
