import { type Dependencies, KEY_SEPARATOR, type RowChange } from './types.ts';

/** Names that share a slot outdate each other's stamps. With this many, 1,000 writes a second outdate a stamp by mistake twice a minute. */
const SLOTS = 1 << 15;

/** The parameters of the 32-bit hash FNV-1a. */
const FNV_OFFSET = 0x811c_9dc5 | 0;
const FNV_PRIME = 0x0100_0193;

const SLASH = '/'.charCodeAt(0);
const SEPARATOR = KEY_SEPARATOR.charCodeAt(0);

/** What a query has read, and when. */
export interface Stamp {
  readonly slots: readonly number[];
  /** The last batch that the query is known to have seen whole. */
  readonly batch: number;
}

/**
 * Remembers in which batch each part of the state last changed, so that the holder of an answer can ask whether it is still current. In
 * contrast to a wait of the `Notifier`, a stamp is not registered anywhere: it costs a write nothing, and needs no release.
 *
 * Tables, keys and index values are hashed to a fixed number of slots. A stamp can therefore be outdated without cause, but never stays
 * current after a change of what its query has read.
 */
export class ChangeClock {
  #changedIn: Float64Array | undefined;
  #endedBatches = 0;
  #replacedIn = 0;

  /** Notes the changes of an entry. They outdate all stamps of their slots until the batch ends, also those that are taken meanwhile. */
  note(changes: readonly RowChange[]): void {
    const changedIn = (this.#changedIn ??= new Float64Array(SLOTS));
    const batch = this.#endedBatches + 1;
    for (const { table, key, values } of changes) {
      // The slots of the table and of the key's folders are those of the hashes on the way to the key's own.
      let hash = hashOf(table, FNV_OFFSET);
      changedIn[slotOf(hash)] = batch;
      for (let at = 0; at < key.length; at++) {
        const code = key.charCodeAt(at);
        hash = Math.imul(hash ^ code, FNV_PRIME);
        if (endsFolder(code)) changedIn[slotOf(hash)] = batch;
      }
      changedIn[slotOf(hash)] = batch;
      for (const [group, value] of values) changedIn[slotOfName(group, value)] = batch;
    }
  }

  /** Outdates all stamps, because the whole state was replaced. */
  noteReplacement(): void {
    this.#replacedIn = this.#endedBatches + 1;
  }

  endBatch(): void {
    this.#endedBatches++;
  }

  /** Stamps an answer that is current now. */
  stamp({ tables, keys, values, prefixes, peeked }: Dependencies): Stamp {
    const slots = new Set<number>();
    for (const table of [...tables, ...(peeked ?? [])]) slots.add(slotOfName(table, ''));
    for (const [table, names] of keys) for (const key of names) slots.add(slotOfName(table, key));
    for (const [group, names] of values) for (const value of names) slots.add(slotOfName(group, value));
    for (const [table, names] of prefixes) for (const prefix of names) slots.add(slotOfName(table, folderOf(prefix)));
    return { slots: [...slots], batch: this.#endedBatches };
  }

  isCurrent({ slots, batch }: Stamp): boolean {
    if (this.#replacedIn > batch) return false;
    const changedIn = this.#changedIn;
    if (changedIn === undefined) return true;
    for (const slot of slots) if ((changedIn[slot] ?? 0) > batch) return false;
    return true;
  }
}

function endsFolder(code: number): boolean {
  return code === SLASH || code === SEPARATOR;
}

/** The longest folder that contains every key with this prefix. The empty text stands for the whole table. */
function folderOf(prefix: string): string {
  let length = prefix.length;
  while (length > 0 && !endsFolder(prefix.charCodeAt(length - 1))) length--;
  return prefix.slice(0, length);
}

function slotOfName(group: string, name: string): number {
  return slotOf(hashOf(name, hashOf(group, FNV_OFFSET)));
}

function hashOf(text: string, start: number): number {
  let hash = start;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return hash;
}

function slotOf(hash: number): number {
  return (hash ^ (hash >>> 15)) & (SLOTS - 1);
}
