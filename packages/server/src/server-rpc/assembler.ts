import { type FrameRecord, invalidFrame } from './record.ts';

/** Limits the memory for values that have arrived in part, over all connections that share it. */
export class PartialValueBudget {
  readonly #maxBytes: number;
  #usedBytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get usedBytes(): number {
    return this.#usedBytes;
  }

  take(bytes: number): boolean {
    if (this.#usedBytes + bytes > this.#maxBytes) return false;
    this.#usedBytes += bytes;
    return true;
  }

  give(bytes: number): void {
    this.#usedBytes -= bytes;
  }
}

interface Unfinished {
  readonly kind: number;
  readonly value: Buffer;
  filledBytes: number;
}

/** The result of adding a record: the whole value, `partial` while parts are missing, or `too-large` when the value is refused. */
export type Assembly = Uint8Array | 'partial' | 'too-large';

/** Assembles long values from their parts. */
export class Assembler {
  readonly #budget: PartialValueBudget;
  readonly #maxUnfinished: number;
  readonly #unfinished = new Map<number, Unfinished>();

  constructor(budget: PartialValueBudget, maxUnfinished: number) {
    this.#budget = budget;
    this.#maxUnfinished = maxUnfinished;
  }

  /**
   * Returns `too-large` once for a value, and ignores its later parts.
   * @param limitBytes The limit for the value that begins with this record.
   * @throws LictorError `invalid-argument` when the record does not continue the parts before it
   */
  add(record: FrameRecord, limitBytes: (beginning: FrameRecord) => number): Assembly {
    const { part, id, body } = record;
    if (part === 'middle' || part === 'last') return this.#continue(record);
    if (this.#unfinished.has(id)) throw invalidFrame('a value begins before the last one with its id has ended');
    if (record.valueBytes > limitBytes(record)) return 'too-large';
    return part === 'whole' ? body : this.#begin(record);
  }

  /** Discards the unfinished value with this id. */
  drop(id: number): void {
    const unfinished = this.#unfinished.get(id);
    if (unfinished === undefined) return;
    this.#unfinished.delete(id);
    this.#budget.give(unfinished.value.length);
  }

  clear(): void {
    for (const id of this.#unfinished.keys()) this.drop(id);
  }

  #begin(record: FrameRecord): Assembly {
    const { id, kind, valueBytes } = record;
    if (this.#unfinished.size >= this.#maxUnfinished || !this.#budget.take(valueBytes)) return 'too-large';
    // The operating system assigns pages only as they are written, so a peer that claims a large size and sends little uses little memory.
    const unfinished = { kind, value: Buffer.allocUnsafeSlow(valueBytes), filledBytes: 0 };
    this.#unfinished.set(id, unfinished);
    this.#fill(unfinished, record);
    return 'partial';
  }

  #continue(record: FrameRecord): Assembly {
    const unfinished = this.#unfinished.get(record.id);
    // The value was refused, or its call was cancelled.
    if (unfinished === undefined) return 'partial';
    this.#fill(unfinished, record);
    if (record.part === 'middle') return 'partial';
    if (unfinished.filledBytes !== unfinished.value.length) throw invalidFrame('a value is shorter than its stated length');
    this.drop(record.id);
    return unfinished.value;
  }

  #fill(unfinished: Unfinished, { kind, body }: FrameRecord): void {
    if (kind !== unfinished.kind) throw invalidFrame('a value has parts of different kinds');
    if (unfinished.filledBytes + body.length > unfinished.value.length) throw invalidFrame('a value is longer than its stated length');
    unfinished.value.set(body, unfinished.filledBytes);
    unfinished.filledBytes += body.length;
  }
}
