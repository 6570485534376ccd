import { upstreamId, type UpstreamName } from '@lictor/protocol/internal';
import { MeshError } from './mesh-error.ts';

/** The largest number of upstreams that the agent accepts in one snapshot stream. */
export const MAX_UPSTREAMS = 1024;

interface Subscription {
  readonly name: UpstreamName;
  isPinned: boolean;
  lastUse: number;
}

/**
 * The upstreams that a program follows. At the agent's limit the least recently used one is evicted, so that mistyped names cannot fill the
 * list for good. Pinned upstreams and those with calls in progress are never evicted.
 */
export class UpstreamSubscriptions {
  readonly #byId = new Map<string, Subscription>();
  readonly #isBusy: (id: string) => boolean;
  #uses = 0;

  /** @param isBusy Whether calls to an upstream are in progress */
  constructor(isBusy: (id: string) => boolean) {
    this.#isBusy = isBusy;
  }

  names(): UpstreamName[] {
    return Array.from(this.#byId.values(), ({ name }) => name);
  }

  /** Marks an upstream as recently used. Returns false for an upstream that is not followed. */
  touch(id: string): boolean {
    const wanted = this.#byId.get(id);
    if (wanted !== undefined) wanted.lastUse = ++this.#uses;
    return wanted !== undefined;
  }

  /** Follows an upstream, and returns whether it is new. @throws MeshError when the list is full of pinned or busy upstreams */
  add(name: UpstreamName, { isPinned }: { readonly isPinned: boolean }): boolean {
    const id = upstreamId(name);
    const known = this.#byId.get(id);
    if (known === undefined && this.#byId.size >= MAX_UPSTREAMS) this.#makeRoom();
    this.#byId.set(id, { name, isPinned: isPinned || known?.isPinned === true, lastUse: ++this.#uses });
    return known === undefined;
  }

  #makeRoom(): void {
    const oldestFirst = [...this.#byId].sort(([, a], [, b]) => a.lastUse - b.lastUse);
    const unused = oldestFirst.find(([id, { isPinned }]) => !isPinned && !this.#isBusy(id));
    if (unused === undefined) throw new MeshError('invalid', `a program can call at most ${MAX_UPSTREAMS} upstreams at a time`);
    this.#byId.delete(unused[0]);
  }
}
